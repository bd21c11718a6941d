/** What a cluster client finds when it asks all nodes and adds their replies up: as in Valkey Cluster, everything once. */
import { expect } from 'chai';
import { Cluster, Redis } from 'ioredis';
import { createCluster } from 'redis';

import type { Address } from '../../../src/common/address.ts';
import { until } from '../processes/program.ts';
import { hasTool, toolOutput } from '../processes/tools.ts';

const KEYS = Array.from({ length: 100 }, (_, at) => `counted:${at}`);
const EXPIRED = '__keyevent@0__:expired';

const sumOf = (counts: readonly unknown[]): number =>
  counts.map(Number).reduce((sum, count) => sum + count, 0);

/** To be called in a `describe`, after the hook that starts a ring. `gatewayOf` gives the address at which clients begin. */
export function itCountsEverythingOnce(gatewayOf: () => Address): void {
  let cluster: Cluster;
  let gateway: Redis;
  const others: Redis[] = [];

  function connectTo({ options: { host, port } }: Redis): Redis {
    const client = new Redis({ host, port });
    others.push(client);
    return client;
  }

  before(async () => {
    const { host, port } = gatewayOf();
    gateway = new Redis({ host, port });
    cluster = new Cluster([{ host, port }]);
    await gateway.flushall();
    await Promise.all(KEYS.map((key) => cluster.set(key, 'x')));
  });

  after(() => [gateway, cluster, ...others].forEach((client) => client.disconnect()));

  it('gives each key once to ioredis at all masters, and all keys at the gateway', async () => {
    const masters = cluster.nodes('master');
    const scanned = await Promise.all(masters.map((node) => node.scanStream().toArray()));
    expect(scanned.flat(2)).to.have.members(KEYS);
    expect((await Promise.all(masters.map((node) => node.keys('*')))).flat()).to.have.members(KEYS);
    expect(sumOf(await Promise.all(masters.map((node) => node.dbsize())))).to.equal(KEYS.length);
    expect(await gateway.dbsize()).to.equal(KEYS.length);
  });

  it('gives each key and shard subscriber once to node-redis at all masters', async () => {
    const { host, port } = gatewayOf();
    const client = await createCluster({ rootNodes: [{ socket: { host, port } }] }).connect();
    try {
      await client.sSubscribe('shard', () => undefined);
      const nodes = await Promise.all(client.masters.map(async (master) => client.nodeClient(master)));
      expect(sumOf(await Promise.all(nodes.map((node) => node.dbSize())))).to.equal(KEYS.length);
      const counts = await Promise.all(nodes.map((node) => node.pubSubShardNumSub('shard')));
      expect(sumOf(counts.map(({ shard }) => shard))).to.equal(1);
    } finally {
      client.destroy();
    }
  });

  it('gives each key once to redis-cli --cluster at the gateway', async function () {
    if (!hasTool('redis-cli')) this.skip();
    const { host, port } = gatewayOf();
    expect(await toolOutput('redis-cli', ['--cluster', 'check', `${host}:${port}`]))
      .to.include(`${KEYS.length} keys in ${cluster.nodes('master').length} masters`)
      .and.include('All 16384 slots covered');
  });

  it('tells of an expiry once at all masters', async () => {
    const listeners = cluster.nodes('master').map(connectTo);
    const heard: string[] = [];
    for (const listener of listeners) listener.on('message', (_, key: string) => heard.push(key));
    await Promise.all(listeners.map((listener) => listener.subscribe(EXPIRED)));
    for (const key of ['first', 'second']) {
      await cluster.set(key, 'x', 'PX', 1);
      await until(`${key} has expired`, () => heard.includes(key));
    }
    await Promise.all(listeners.map((listener) => listener.ping()));
    expect(heard).to.deep.equal(['first', 'second']);
  });

  it('counts a subscriber only at its own node', async () => {
    const nodes = cluster.nodes('all');
    expect(nodes).to.have.length(2 * cluster.nodes('master').length);
    for (const [at, own] of nodes.entries()) {
      await connectTo(own).subscribe(`channel ${at}`);
      const counts = await Promise.all(nodes.map((node) => node.pubsub('NUMSUB', `channel ${at}`)));
      expect(counts.map(([, count]) => count)).to.deep.equal(nodes.map((node) => Number(node === own)));
    }
  });
}
