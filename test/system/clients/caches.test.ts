/** Clients that keep what they read: never what was there before their own write, and nothing old for good. */
import { expect } from 'chai';
import { Redis } from 'ioredis';

import { below, prng } from '../../../src/common/util/prng.ts';
import { CachingClient } from '../../support/clients/caching-client.ts';
import { type ClusterProcesses, HOST } from '../../support/processes/cluster-processes.ts';
import { until } from '../../support/processes/program.ts';
import { sharedCluster } from '../../support/processes/shared-cluster.ts';

const ROUNDS = 100;

const GET = "return redis.call('GET', KEYS[1])";
const SET = `redis.call('SET', KEYS[1], ARGV[1]) ${GET}`;

describe('caches at clients', () => {
  let cluster: ClusterProcesses;
  const ends: (() => void)[] = [];

  before(async () => {
    cluster = await sharedCluster();
  });

  afterEach(() => {
    for (const end of ends.splice(0)) end();
  });

  async function keeping(port: number): Promise<CachingClient> {
    const client = new CachingClient(port);
    ends.push(() => client.end());
    await client.say('HELLO', '3');
    await client.say('CLIENT', 'TRACKING', 'ON');
    return client;
  }

  function connect(port: number): Redis {
    const client = new Redis({ host: HOST, port });
    ends.push(() => client.disconnect());
    return client;
  }

  const ownerPort = async (): Promise<number> => (await cluster.where('{t}')).owner.port;

  const doors: readonly (readonly [string, () => Promise<number>])[] = [
    ['the gateway', () => Promise.resolve(cluster.ports.port)],
    ['the owner', ownerPort],
  ];

  for (const [name, portOf] of doors) {
    it(`hold nothing from before an own write, once ${name} has answered it`, async () => {
      const client = await keeping(await portOf());
      for (let round = 0; round < ROUNDS; round += 1) {
        await client.say('SET', '{t}own', `${round}`);
        expect(client.kept.get('{t}own'), `round ${round}`).to.equal(undefined);
        await client.say('GET', '{t}own');
      }
    });

    it(`lose what a script has read, when ${name} hears that it has changed`, async () => {
      const [client, writer] = [await keeping(await portOf()), connect(await portOf())];
      const read = async (name: string): Promise<boolean> => {
        await client.say(name, GET, '1', '{t}script');
        return client.kept.has('{t}script');
      };
      // A slave has a client forget everything soon after it has begun, so the first round proves nothing.
      for (const name of ['EVAL_RO', 'EVAL', 'EVAL_RO', 'EVAL']) {
        await writer.set('{t}script', 'old');
        // It may be told of the last write once more. At the gateway, only what surely reads is kept.
        if (name === 'EVAL') await read(name);
        else await until('it is kept', () => read(name));
        await writer.set('{t}script', 'new');
        await until('it is told', () => !client.kept.has('{t}script'));
      }
    });

    it(`are emptied by way of another connection before ${name} answers the write`, async () => {
      const [listener, client] = [await keeping(await portOf()), connect(await portOf())];
      await client.client('TRACKING', 'ON', 'REDIRECT', Number(await listener.say('CLIENT', 'ID')));
      for (let round = 0; round < ROUNDS; round += 1) {
        // What is told to be forgotten while it is on its way is not kept: such clients look after that themselves.
        listener.kept.set('{t}other', 'on its way');
        const value = String(await client.get('{t}other'));
        if (listener.kept.has('{t}other')) listener.kept.set('{t}other', value);
        await client.set('{t}other', round);
        // Both may have come in one turn, in which sockets are read in any order.
        await new Promise(setImmediate);
        expect(listener.kept.get('{t}other'), `round ${round}`).to.equal(undefined);
      }
    });

    it(`keep nothing old at ${name}, however much is read and written at a time`, async () => {
      const client = await keeping(await portOf());
      const random = prng(20_260_101);
      const keyOf = (): string => `{t}${below(random, 6)}`;
      const writers = [connect(cluster.ports.port), connect(await ownerPort())];
      let isOver = false;
      const writing = writers.map(async (writer, number) => {
        for (let count = 0; !isOver; count += 1) await writer.set(keyOf(), `${number} ${count}`);
      });
      for (let round = 0; round < ROUNDS; round += 1) {
        const saying = Array.from({ length: 1 + below(random, 12) }, (_, place) => {
          const [key, value] = [keyOf(), `own ${round} ${place}`];
          const read = below(random, 2) === 0 ? ['GET', key] : ['EVAL', GET, '1', key];
          const write = below(random, 2) === 0 ? ['SET', key, value] : ['EVAL', SET, '1', key, value];
          return client.say(...(below(random, 10) < 7 ? read : write));
        });
        await Promise.all(saying);
      }
      isOver = true;
      await Promise.all(writing);
      const reader = connect(cluster.ports.port);
      const isTrue = async (): Promise<boolean> => {
        const now = await Promise.all(
          [...client.kept].map(async ([key, value]) => (await reader.get(key)) === value),
        );
        return now.every((isSame) => isSame);
      };
      await until('nothing old is kept', isTrue, { now: () => [...client.kept].join(' ') });
    });
  }
});
