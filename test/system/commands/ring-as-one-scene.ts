/** Three machines with a ring, a client at each of two gateways, and races between those: for both `ring-as-one-redis.test.ts`. */
import { expect } from 'chai';
import { Redis } from 'ioredis';

import { type PiazzaServer, removeAll, startPiazzaServers } from '../../support/processes/piazza-servers.ts';

/** A race is run so often. Each of these showed its fault within a few dozen runs. */
export const RACES = 150;

export const range = (count: number): number[] => Array.from({ length: count }, (_, at) => at);
export const named = (prefix: string, count: number): string[] => range(count).map((at) => `${prefix}${at}`);

export let servers: readonly PiazzaServer[] = [];
export let here: Redis;
export let there: Redis;
const clients: Redis[] = [];

export function connect(place: number): Redis {
  const { host, port } = servers[place];
  const client = new Redis({
    host,
    port,
    protocol: 2,
    maxRetriesPerRequest: null,
    retryStrategy: () => null,
  });
  clients.push(client);
  return client;
}

/** Sends all commands in one write, and returns their replies. */
export async function pipeline(client: Redis, commands: readonly (readonly unknown[])[]): Promise<unknown[]> {
  const results = await client.pipeline(commands.map((command) => ['call', ...command])).exec();
  return results.map(([error, reply]) => {
    if (error !== null) throw error;
    return reply;
  });
}

export async function repeat(count: number, work: (at: number) => Promise<unknown>): Promise<void> {
  for (const at of range(count)) await work(at);
}

/** Repeats `change` for as long as `look` is repeated. */
export async function beside(
  change: () => Promise<unknown>,
  look: () => Promise<unknown>,
  races = RACES,
): Promise<void> {
  let isOver = false;
  const changing = async (): Promise<void> => {
    do await change();
    while (!isOver);
  };
  await Promise.all([changing(), repeat(races, look).finally(() => (isOver = true))]);
}

/** A worker gets a key as its job, and must find the value `data` that `writesOf` has written there before. */
export const expectWrittenBeforeJobs = (writesOf: (key: string) => unknown[][]): Promise<void> =>
  repeat(RACES / 3, async (at) => {
    const data = there.brpop('jobs', 0).then(([, key]) => there.get(key));
    await pipeline(here, [...writesOf(`job:${at}`), ['LPUSH', 'jobs', `job:${at}`]]);
    expect(await data).to.equal('data');
  });

export function expectAllOrNoneDeleted(name: 'DEL' | 'UNLINK', races = RACES): Promise<void> {
  const keys = named('k', 6);
  const setAll = (): Promise<unknown> => here.mset(keys.flatMap((key) => [key, 1]));
  return beside(setAll, async () => expect(await there.call(name, keys)).to.be.oneOf([0, 6]), races);
}

type Start = () => Promise<readonly PiazzaServer[]>;

/** To be called in a `describe`. Each test finds the ring empty, and has new clients. `around` runs the start of the servers. */
export function withRing(around = (start: Start) => start()): void {
  before(async () => {
    servers = await around(() => startPiazzaServers(3, ['--partitions', '16']));
  });

  beforeEach(async () => {
    [here, there] = [connect(0), connect(1)];
    await here.flushall();
  });

  afterEach(() => clients.splice(0).forEach((client) => client.disconnect()));

  after(() => removeAll(servers));
}
