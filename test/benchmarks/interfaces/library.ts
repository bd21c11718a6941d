/** The built library beside ioredis, both at the same Piazza. */
import { resolve } from 'node:path';

import { Redis } from 'ioredis';

import type * as Library from '../../../src/client/index.ts';
import { times } from '../../comparison/dice.ts';
import { PRESENT_BUILD } from '../../support/processes/earlier-builds.ts';
import { valueOf } from './data.ts';
import type { Scene, Times, Work } from './scene.ts';
import { addressOf, type Piazza } from './stores.ts';

interface Client {
  put(key: string, value: string): Promise<unknown>;
  getString(key: string): Promise<string | undefined>;
  close(): unknown;
}

const KEYS = 1_000;
const VALUE = valueOf('library');

async function library(piazza: Piazza): Promise<Client> {
  const { PiazzaClient }: typeof Library = await import(resolve(PRESENT_BUILD, 'client/index.js'));
  return PiazzaClient.connect({ addresses: [addressOf(piazza)], timeoutMs: 60_000 });
}

function ioredis({ host, port }: Piazza): Promise<Client> {
  const redis = new Redis(port, host);
  return Promise.resolve({
    put: (key, value) => redis.set(key, value, 'GET'),
    getString: (key) => redis.get(key),
    close: () => redis.disconnect(),
  });
}

type Call = (client: Client, key: string) => Promise<unknown>;

const put: Call = (client, key) => client.put(key, VALUE);

const get: Call = async (client, key) => {
  if ((await client.getString(key)) !== VALUE) throw new Error(`${key} has another value`);
};

async function repeat(client: Client, call: Call, count: number, atOnce: number): Promise<void> {
  let next = 0;
  const caller = async (): Promise<void> => {
    while (next < count) await call(client, `library:${next++ % KEYS}`);
  };
  await Promise.all(times(atOnce, caller));
}

/** `share`: the number of calls for each key of the size. */
function workOf(name: string, call: Call, atOnce: number, share: number): Work {
  const runWith =
    (connect: (piazza: Piazza) => Promise<Client>) =>
    async (scene: Scene): Promise<Times> => {
      const client = await connect(scene.piazza);
      try {
        await repeat(client, put, KEYS, 50);
        await repeat(client, call, 100 * atOnce, atOnce);
        return await scene.time(() => repeat(client, call, share * scene.source.keys, atOnce));
      } finally {
        await client.close();
      }
    };
  return {
    name: `library: ${name}`,
    run: runWith(library),
    peer: { name: 'ioredis', run: runWith(ioredis) },
  };
}

export const LIBRARY: readonly Work[] = [
  workOf('put, 50 at a time', put, 50, 0.2),
  workOf('get, 50 at a time', get, 50, 0.5),
  workOf('get, one at a time', get, 1, 0.05),
];
