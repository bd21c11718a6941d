/** A ring on a small disk, a server in the least memory, and counts that only the memory bounds. */
import { mkdtempSync, readFileSync, rmSync, statfsSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';

import { expect } from 'chai';
import { Redis } from 'ioredis';

import { spaceOf } from '../../../../src/common/disk-space.ts';
import { anonymousBytesIn } from '../../../../src/common/io/resources.ts';
import { ClusterProcesses, HOST } from '../../../support/processes/cluster-processes.ts';
import { filled, FILLING_VALUE, isTaken } from '../../../support/processes/filling.ts';
import { type PiazzaServer, piazzaServers } from '../../../support/processes/piazza-servers.ts';
import { until } from '../../../support/processes/program.ts';
import { SmallDisk } from '../../../support/processes/small-disk.ts';
import { smallMachine } from '../../../support/processes/small-machine.ts';

const MIB = 1 << 20;

describe('a ring on a disk of 100 MiB', () => {
  let dir: string;
  let disk: SmallDisk;
  let cluster: ClusterProcesses;
  let redis: Redis;

  beforeEach(async function () {
    dir = mkdtempSync(join(tmpdir(), 'piazza-disk-'));
    disk = SmallDisk.mount(join(dir, 'data'), 100) ?? this.skip();
    cluster = await ClusterProcesses.start({ slaves: 3, dir: disk.dir });
    redis = new Redis(cluster.ports.port, HOST).on('error', () => undefined);
  });

  afterEach(async () => {
    redis?.disconnect();
    await cluster?.end();
    disk?.unmount();
    rmSync(dir, { recursive: true, force: true });
  });

  it('takes writes until it is full, and again when it is emptied', async () => {
    expect((await filled(redis, 'old')).length * FILLING_VALUE.length).to.be.above(10 * MIB);
    await redis.flushall();
    await until('the space is back', () => spaceOf(statfsSync(disk.dir)).freeBytes > 60 * MIB);
    await until('a write is taken', () => isTaken(redis, 'new'));
  });

  it('starts when another program has filled it, and serves reads', async () => {
    await redis.set('a', '1');
    await cluster.killAll();
    disk.fill();
    await Promise.all([cluster.startCoordination(), ...cluster.ids.map((id) => cluster.startSlave(id))]);
    await until('it is read', async () => (await redis.get('a').catch(String)) === '1');
  });
});

describe('piazza-server on the smallest disk', () => {
  let server: PiazzaServer;
  let disk: SmallDisk | undefined;
  let redis: Redis | undefined;

  afterEach(async () => {
    redis?.disconnect();
    await server.kill();
    disk?.unmount();
    await server.remove();
  });

  it('takes deletes when short keys have filled it, though each dirties a page', async function () {
    [server] = piazzaServers(1) as [PiazzaServer];
    disk = SmallDisk.mount(join(server.dir, 'piazza-server'), 50) ?? this.skip();
    await server.start();
    const client = (redis = new Redis(server.port, server.host));
    const keysOf = (round: number): string[] => Array.from({ length: 1_000 }, (_, at) => `${at}.${round}`);
    const set = (key: string): Promise<string> => client.set(key, Buffer.alloc(300)).catch(String);
    let refusal: string | undefined;
    for (let round = 0; refusal === undefined; round += 1)
      refusal = (await Promise.all(keysOf(round).map(set))).find((reply) => reply !== 'OK');
    expect(refusal).to.include('NOSPACE');
    for (let round = 0; round < 8; round += 1) await Promise.all(keysOf(round).map((key) => client.del(key)));
    await client.flushall();
    await until('a write is taken', () => isTaken(client, 'new'));
  });
});

describe('piazza-server in 192 MiB', () => {
  let server: PiazzaServer;
  let redis: Redis | undefined;

  afterEach(async () => {
    redis?.disconnect();
    await server.remove();
  });

  it('stays within them while a cache of 134 MiB is filled', async () => {
    [server] = piazzaServers(1, ['--maxmemory', '134mb', '--maxmemory-policy', 'allkeys-lru']) as [
      PiazzaServer,
    ];
    server.prefix = smallMachine(192);
    await server.start();
    const client = (redis = new Redis(server.port, server.host));
    const value = Buffer.alloc(2_000, 'v');
    let peakBytes = 0;
    for (let from = 0; from < 80_000; from += 200) {
      await Promise.all(Array.from({ length: 200 }, (_, at) => client.set(`k${from + at}`, value)));
      const status = readFileSync(`/proc/${server.program.pid}/status`, 'latin1');
      peakBytes = Math.max(peakBytes, anonymousBytesIn(status) ?? Infinity);
    }
    expect(peakBytes).to.be.below(192 * MIB);
  });
});

describe('counts that Redis does not limit', () => {
  let cluster: ClusterProcesses;
  let redis: Redis;

  const numbers = (count: number): string[] => Array.from({ length: count }, (_, number) => `${number}`);

  before(async () => {
    cluster = await ClusterProcesses.start({ slaves: 2 });
    redis = new Redis(cluster.ports.port, HOST);
  });

  after(async () => {
    redis.disconnect();
    await cluster.end();
  });

  it('are the channels of a connection', async () => {
    const listener = redis.duplicate();
    const heard: string[] = [];
    listener.on('message', (channel: string) => heard.push(channel));
    const channels = numbers(100_000).map((number) => `__keyspace@0__:item${number}`);
    for (let from = 0; from < channels.length; from += 10_000)
      await listener.subscribe(...channels.slice(from, from + 10_000));
    await redis.set('item99999', 'x');
    await until('the event comes', () => heard.length > 0).finally(() => listener.disconnect());
    expect(heard).to.deep.equal([channels.at(-1)]);
  });

  it('are the new entries that XREADGROUP gives', async () => {
    for (let round = 0; round < 15; round += 1)
      await redis.eval("for n = 1, 10000 do redis.call('XADD', KEYS[1], '*', 'f', n) end", 1, 'ev');
    await redis.xgroup('CREATE', 'ev', 'g', '0');
    expect(await redis.xreadgroup('GROUP', 'g', 'a', 'STREAMS', 'ev', '>')).to.have.nested.property(
      '[0][1].length',
      150_000,
    );
  });

  it('are the keys that CLUSTER GETKEYSINSLOT lists', async () => {
    for (let round = 0; round < 11; round += 1)
      await redis.mset(numbers(10_000).flatMap((number) => [`{t}${round}.${number}`, '']));
    const slave = new Redis(cluster.location('s1').port, HOST);
    const slot = await slave.cluster('KEYSLOT', 't');
    const keys = await slave.cluster('GETKEYSINSLOT', slot, 200_000).finally(() => slave.disconnect());
    expect(keys).to.have.length(110_000);
  });
});
