/** ioredis and node-redis, with default options, single and as cluster clients, against a cluster of real processes. */
import { randomBytes } from 'node:crypto';

import { expect } from 'chai';
import { Cluster, Redis } from 'ioredis';
import { createClient, createCluster } from 'redis';

import { slotOf } from '../../../../src/common/slot.ts';
import { type ClusterProcesses, HOST } from '../../../support/processes/cluster-processes.ts';
import { until } from '../../../support/processes/program.ts';
import { sharedCluster } from '../../../support/processes/shared-cluster.ts';

const MIB = 1_048_576;

describe('with default options', () => {
  let cluster: ClusterProcesses;
  let port: number;
  const ends: (() => void)[] = [];

  before(async () => {
    cluster = await sharedCluster();
    ({ port } = cluster.ports);
  });

  afterEach(() => {
    for (const end of ends.splice(0)) end();
  });

  function single(at = port): Redis {
    const client = new Redis(at, HOST);
    ends.push(() => client.disconnect());
    return client;
  }

  function clustered(options = {}, at = port): Cluster {
    const client = new Cluster([{ host: HOST, port: at }], options);
    ends.push(() => client.disconnect());
    return client;
  }

  /** Another client's view of it. */
  const seen = (key: string): Promise<string | null> => single().get(key);

  for (const [title, make] of [
    ['ioredis at the gateway', (): Redis | Cluster => single()],
    ['ioredis.Cluster by way of the gateway', (): Redis | Cluster => clustered()],
    ['ioredis.Cluster by way of a slave', (): Redis | Cluster => clustered({}, cluster.location('s2').port)],
  ] as const) {
    describe(title, () => {
      it('writes, reads, counts and deletes', async () => {
        const client = make();
        const keys = Array.from({ length: 50 }, (_, number) => `${title}:${number}`);
        await Promise.all(keys.map((key) => client.set(key, `value of ${key}`)));
        expect(await Promise.all(keys.map((key) => client.get(key)))).to.deep.equal(
          keys.map((key) => `value of ${key}`),
        );
        const [first = ''] = keys;
        expect(await client.del(first)).to.equal(1);
        expect(await client.get(first)).to.equal(null);
        expect(await client.incrby(first, 41)).to.equal(41);
        expect(await client.incr(first)).to.equal(42);
        expect(await seen(first)).to.equal('42');
      });

      it('sees keys expire', async () => {
        const client = make();
        const key = `${title}:expires`;
        await client.set(key, 'soon', 'EX', 1_000);
        expect(await client.ttl(key)).to.be.within(800, 1_000);
        expect(await client.pexpire(key, 500_000)).to.equal(1);
        expect(await client.pttl(key)).to.be.within(300_000, 500_000);
        expect(await client.pexpire(key, 300)).to.equal(1);
        await until('expired', async () => (await client.get(key)) === null);
        expect(await client.exists(key)).to.equal(0);
        expect(await client.ttl(key)).to.equal(-2);
      });

      it('keeps bytes as they are, in keys and values', async () => {
        const client = make();
        const bytes = Buffer.from(Array.from({ length: 256 }, (_, byte) => byte));
        const key = Buffer.concat([Buffer.from(title), bytes]);
        await client.set(key, bytes);
        expect((await client.getBuffer(key))?.equals(bytes)).to.equal(true);
        await client.set(`${title}:empty`, '');
        expect(await client.get(`${title}:empty`)).to.equal('');
      });

      it('takes a value of 18 MiB', async () => {
        const client = make();
        const value = randomBytes(18 * MIB);
        expect(await client.set(`${title}:large`, value)).to.equal('OK');
        expect((await client.getBuffer(`${title}:large`))?.equals(value)).to.equal(true);
        expect(await client.strlen(`${title}:large`)).to.equal(18 * MIB);
        expect(await client.del(`${title}:large`)).to.equal(1);
      });

      it('sends pipelines of 10,000', async () => {
        const client = make();
        // ioredis fails a pipeline, unlike a command, if its first look at the slots takes a second by its own clock.
        await client.ping();
        const writes = client.pipeline();
        // A cluster client sends a pipeline to one slave: the keys share a slot.
        for (let number = 0; number < 10_000; number += 1) writes.set(`{${title}}:${number}`, number);
        const written = (await writes.exec()) ?? [];
        expect(written.filter(([error, reply]) => error !== null || reply !== 'OK')).to.deep.equal([]);
        const reads = client.pipeline();
        for (let number = 0; number < 10_000; number += 1) reads.get(`{${title}}:${number}`);
        const replies = (await reads.exec()) ?? [];
        expect(replies.map(([, reply]) => reply)).to.deep.equal(
          Array.from({ length: 10_000 }, (_, at) => `${at}`),
        );
      });
    });
  }

  describe('ioredis at the gateway, beyond one slot,', () => {
    it('sends pipelines of 10,000 to all slaves, and gets the replies in order', async () => {
      const client = single();
      const pipeline = client.pipeline();
      for (let number = 0; number < 5_000; number += 1)
        pipeline.set(`wide:${number}`, number).get(`wide:${number}`);
      const replies = (await pipeline.exec()) ?? [];
      const wanted = Array.from({ length: 5_000 }, (_, number) => ['OK', `${number}`]).flat();
      expect(replies.map(([error, reply]) => error ?? reply)).to.deep.equal(wanted);
    });

    it('reads and deletes many keys of many slots at once', async () => {
      const client = single();
      const keys = Array.from({ length: 300 }, (_, number) => `many:${number}`);
      await Promise.all(keys.map((key) => client.set(key, key)));
      expect(await client.mget(...keys, 'many:none')).to.deep.equal([...keys, null]);
      expect(await client.exists(...keys)).to.equal(300);
      expect(await client.del(...keys, 'many:none')).to.equal(300);
      expect(await client.mget(...keys)).to.deep.equal(keys.map(() => null));
    });
  });

  it('ioredis is told CROSSSLOT by a slave', async () => {
    const { owner } = await cluster.where('a');
    const refusal = await single(owner.port).mget('a', 'b').catch(String);
    expect(refusal).to.match(/CROSSSLOT /);
  });

  it('READONLY has a copy answer, and READWRITE sends to the owner again', async () => {
    await single().set('turned', 'value');
    const { owner, copies } = await cluster.where('turned');
    const copy = single(copies[0]?.port);
    const moved = new RegExp(`MOVED \\d+ ${HOST}:${owner.port}`);
    expect(await copy.get('turned').catch(String)).to.match(moved);
    expect(await copy.readonly()).to.equal('OK');
    await until('the copy has it', async () => (await copy.get('turned')) === 'value');
    expect(await copy.set('turned', 'other').catch(String)).to.match(moved);
    expect(await copy.readwrite()).to.equal('OK');
    expect(await copy.get('turned').catch(String)).to.match(moved);
  });

  it('node-redis createClient works at the gateway', async () => {
    const client = createClient({ url: `redis://${HOST}:${port}` });
    client.on('error', () => undefined);
    ends.push(() => client.destroy());
    await client.connect();
    expect(await client.set('node-redis', 'one', { expiration: { type: 'EX', value: 1_000 } })).to.equal(
      'OK',
    );
    expect(await client.get('node-redis')).to.equal('one');
    expect(await client.ttl('node-redis')).to.be.within(800, 1_000);
    expect(await Promise.all([client.incr('node-redis:n'), client.incr('node-redis:n')])).to.deep.equal([
      1, 2,
    ]);
    expect(await client.mGet(['node-redis', 'none'])).to.deep.equal(['one', null]);
    expect(await client.del(['node-redis', 'node-redis:n'])).to.equal(2);
  });

  it('node-redis createCluster works', async () => {
    const client = createCluster({ rootNodes: [{ url: `redis://${HOST}:${port}` }] });
    client.on('error', () => undefined);
    ends.push(() => client.destroy());
    await client.connect();
    const keys = Array.from({ length: 100 }, (_, number) => `createCluster:${number}`);
    await Promise.all(keys.map((key) => client.set(key, key)));
    expect(await Promise.all(keys.map((key) => client.get(key)))).to.deep.equal(keys);
    expect(await seen(keys[7] ?? '')).to.equal(keys[7]);
  });

  describe('CLUSTER', () => {
    const doors = (): readonly number[] => [
      port,
      ...cluster.ids.flatMap((id) => [cluster.location(id).port, cluster.location(id).readPort]),
    ];

    it('SLOTS names owner and copies of every slot, alike at every door and as the status says', async () => {
      const replies = await Promise.all(doors().map((at) => single(at).cluster('SLOTS')));
      const plain = replies.map((ranges) =>
        ranges.map(([first, last, ...nodes]) => [first, last, ...nodes.map(([, nodePort]) => nodePort)]),
      );
      for (const other of plain.slice(1)) expect(other).to.deep.equal(plain[0]);
      const ranges = plain[0] ?? [];
      expect(ranges.reduce((sum, [first = 0, last = 0]) => sum + last - first + 1, 0)).to.equal(16_384);
      const { slaves, partitions } = await cluster.status();
      for (const { id, own, previous } of slaves) {
        const location = cluster.location(id);
        const slotsOf = (place: number, nodePort: number): number =>
          ranges
            .filter((range) => range[place] === nodePort)
            .reduce((sum, [first = 0, last = 0]) => sum + last - first + 1, 0);
        const [owned, copied] = [own, previous].map((held) => (held.partitions * 16_384) / partitions);
        expect(slotsOf(2, location.port), `${id} owns`).to.equal(owned);
        expect(slotsOf(3, location.readPort), `${id} copies`).to.equal(copied);
        expect(slotsOf(4, location.readPort), `${id} is read for what it owns`).to.equal(owned);
      }
      const { owner } = await cluster.where('hello');
      const slot = slotOf('hello');
      expect(ranges.find(([first = 0, last = 0]) => first <= slot && slot <= last)?.[2]).to.equal(owner.port);
    });

    it('SHARDS covers all slots with an owner each', async () => {
      for (const at of doors()) {
        const shards = (await single(at).cluster('SHARDS')) as readonly Readonly<Record<string, unknown>>[];
        const fieldOf = (shard: unknown, name: string): unknown => {
          if (!Array.isArray(shard)) return (shard as Record<string, unknown>)[name];
          return shard[shard.indexOf(name) + 1] as unknown;
        };
        const slots = shards.flatMap((shard) => {
          const flat = fieldOf(shard, 'slots') as readonly number[];
          return flat.flatMap((first, place) =>
            place % 2 === 0 ? [(flat[place + 1] ?? 0) - first + 1] : [],
          );
        });
        expect(slots.reduce((sum, count) => sum + count, 0)).to.equal(16_384);
        for (const shard of shards) {
          const nodes = fieldOf(shard, 'nodes') as readonly unknown[];
          expect(fieldOf(nodes[0], 'role')).to.equal('master');
        }
      }
    });

    it('NODES has a master and a replica line for each slave, and myself right at each door', async () => {
      const { slaves, partitions } = await cluster.status();
      for (const { id, address, own } of slaves) {
        const lines = String(await single(cluster.location(id).port).cluster('NODES'))
          .trim()
          .split('\n');
        expect(lines).to.have.length(2 * slaves.length);
        const atReads = String(await single(cluster.location(id).readPort).cluster('NODES'));
        expect(atReads).to.match(new RegExp(`:${cluster.location(id).readPort}@\\d+ myself,slave `));
        const mine = lines.find((line) => line.includes('myself')) ?? '';
        expect(mine).to.match(new RegExp(`^[0-9a-f]{40} ${address}@\\d+ myself,master - `));
        const slots = mine
          .split(' ')
          .slice(8)
          .map((range) => range.split('-').map(Number));
        const count = slots.reduce((sum, [first = 0, last = first]) => sum + last - first + 1, 0);
        expect(count).to.equal((own.partitions * 16_384) / partitions);
      }
      const atGateway = String(await single().cluster('NODES'))
        .trim()
        .split('\n');
      expect(atGateway).to.have.length(2 * slaves.length);
      expect(atGateway.find((line) => line.includes('myself'))).to.include(' myself,slave ');
      expect(atGateway.join()).to.not.include(`:${port}@`);
    });

    it('INFO is ok everywhere', async () => {
      for (const at of doors()) {
        const info = await single(at).cluster('INFO');
        expect(info).to.include('cluster_state:ok').and.include('cluster_slots_assigned:16384');
        expect(info).to.match(/cluster_size:3\r/);
      }
    });
  });
});
