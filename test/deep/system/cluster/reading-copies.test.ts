/** Client libraries read from copies with their own options alone, and go on when a slave dies. */
import { expect } from 'chai';
import { Cluster, Redis } from 'ioredis';
import { createCluster } from 'redis';

import { ClusterProcesses, HOST } from '../../../support/processes/cluster-processes.ts';
import { STATUS_POLL_MS, until } from '../../../support/processes/program.ts';

const KEYS = Array.from({ length: 200 }, (_, number) => `copied:${number}`);

/** What the tests want of a library. */
interface Reader {
  get(key: string): Promise<string | null>;
  set(key: string, value: string): Promise<unknown>;
  end(): void;
}

function ioredis(port: number, scaleReads: 'slave' | 'all'): Reader {
  const client = new Cluster([{ host: HOST, port }], { scaleReads });
  client.on('error', () => undefined);
  return {
    get: (key) => client.get(key),
    set: (key, value) => client.set(key, value),
    end: () => client.disconnect(),
  };
}

async function nodeRedis(port: number): Promise<Reader> {
  const client = createCluster({ rootNodes: [{ url: `redis://${HOST}:${port}` }], useReplicas: true });
  client.on('error', () => undefined);
  await client.connect();
  return {
    get: (key) => client.get(key),
    set: (key, value) => client.set(key, value),
    end: () => client.destroy(),
  };
}

const LIBRARIES: readonly (readonly [string, (port: number) => Reader | Promise<Reader>])[] = [
  ['ioredis with scaleReads: slave', (port) => ioredis(port, 'slave')],
  ['ioredis with scaleReads: all', (port) => ioredis(port, 'all')],
  ['node-redis with useReplicas', nodeRedis],
];

describe('reads from copies', () => {
  let cluster: ClusterProcesses;
  const ends: (() => void)[] = [];

  before(async () => {
    cluster = await ClusterProcesses.start({
      slaves: 4,
      coordination: ['--partitions', '64'],
      slave: ['--durability', 'os'],
    });
    const writer = single(cluster.ports.port);
    await Promise.all(KEYS.map((key) => writer.set(key, key)));
    const readers = cluster.ids.map((id) => single(cluster.location(id).readPort));
    const isAtBoth = async (key: string): Promise<boolean> => {
      const replies = await Promise.all(readers.map((reader) => reader.get(key).catch(String)));
      return replies.filter((reply) => reply === key).length === 2;
    };
    const areCopied = async (): Promise<boolean> => (await Promise.all(KEYS.map(isAtBoth))).every(Boolean);
    await until('every key is read at its owner and its copy', areCopied, { pollMs: STATUS_POLL_MS });
  });

  afterEach(() => {
    for (const end of ends.splice(0)) end();
  });

  after(() => cluster?.end());

  function single(port: number): Redis {
    const client = new Redis(port, HOST);
    ends.push(() => client.disconnect());
    return client;
  }

  const readsAsFollower = (): Promise<readonly number[]> =>
    Promise.all(cluster.ids.map((id) => cluster.readsAsFollower(id)));

  it('happen at the port for reads without a word, and no write', async () => {
    const [name = ''] = KEYS;
    const { owner, copies } = await cluster.where(name);
    const moved = new RegExp(`MOVED \\d+ ${HOST}:${owner.port}$`);
    const stranger = cluster.ids.find((id) => id !== owner.id && id !== copies[0]?.id) ?? '';
    for (const location of [owner, ...copies, cluster.location(stranger)]) {
      const client = single(location.readPort);
      const read = await client.get(name).catch(String);
      if (location.id === stranger) expect(read).to.match(moved);
      else expect(read).to.equal(name);
      expect(await client.set(name, 'other').catch(String), location.id).to.match(moved);
      const scripted = await client.eval("return redis.call('GET', KEYS[1])", 1, name).catch(String);
      expect(scripted, location.id).to.equal(read);
      expect(await client.eval("redis.pcall('DEL', KEYS[1])", 1, name).catch(String), location.id).to.match(
        moved,
      );
      const transaction = client.multi().set(name, 'other').exec();
      expect(await transaction.catch(String), location.id).to.match(/EXECABORT/);
    }
    const copy = single(copies[0]?.readPort ?? 0);
    await copy.readwrite();
    expect(await copy.get(name).catch(String)).to.match(moved);
    await copy.reset();
    expect(await copy.get(name)).to.equal(name);
  });

  for (const [title, connect] of LIBRARIES) {
    it(`happen with ${title}, at every slave`, async () => {
      // The successor of a slave that has just returned follows nobody.
      await cluster.reach('even', ({ slaves }) =>
        slaves.every(({ own, previous }) => own.partitions === 16 && previous.partitions === 16),
      );
      const reader = await connect(cluster.ports.port);
      ends.push(() => reader.end());
      const before = await readsAsFollower();
      for (let round = 0; round < 3; round += 1)
        expect(await Promise.all(KEYS.map((key) => reader.get(key)))).to.deep.equal(KEYS);
      const after = await readsAsFollower();
      const answered = after.map((count, index) => count - (before[index] ?? 0));
      expect(Math.min(...answered), `by slave: ${answered.join()}`).to.be.above(0);
      // A third of them, with `all`, if chance were fair.
      expect(answered.reduce((sum, count) => sum + count)).to.be.above((3 * KEYS.length) / 5);
      await reader.set('written', title);
      expect(await single(cluster.ports.port).get('written')).to.equal(title);
    });

    it(`go on with ${title} when a slave is killed`, async () => {
      const reader = await connect(cluster.ports.port);
      ends.push(() => reader.end());
      const wrong: string[] = [];
      const isWhole = async (): Promise<boolean> => {
        const found = await Promise.allSettled(KEYS.map((key) => reader.get(key)));
        for (const [index, read] of found.entries())
          if (read.status === 'fulfilled' && read.value !== KEYS[index]) wrong.push(KEYS[index]);
        return found.every(({ status }) => status === 'fulfilled');
      };
      expect(await isWhole()).to.equal(true);
      await cluster.kill('s2');
      const now = (): string => cluster.story;
      await until('every key is read without it', isWhole, { now });
      await cluster.startAll();
      await until('every key is read, though copies have moved again', isWhole, { now });
      expect(wrong, 'keys that were read with a wrong value').to.deep.equal([]);
    });
  }
});
