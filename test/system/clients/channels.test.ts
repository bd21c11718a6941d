/** Channels and MONITOR over real servers: who listens anywhere hears what is published anywhere. */
import { connect as dial } from 'node:net';

import { expect } from 'chai';
import { Cluster, Redis } from 'ioredis';
import { createClient } from 'redis';

import { type ClusterProcesses, HOST } from '../../support/processes/cluster-processes.ts';
import { PATIENCE_MS, until } from '../../support/processes/program.ts';
import { sharedCluster } from '../../support/processes/shared-cluster.ts';

describe('channels', () => {
  let cluster: ClusterProcesses;
  const ends: (() => unknown)[] = [];

  before(async () => {
    cluster = await sharedCluster();
  });

  afterEach(async () => {
    for (const end of ends.splice(0)) await end();
  });

  function connect(port: number): Redis {
    const client = new Redis({ host: HOST, port });
    ends.push(() => client.disconnect());
    return client;
  }

  /** What the client hears from now on. */
  function hearing(client: Redis): string[] {
    const heard: string[] = [];
    client.on('message', (channel, message) => heard.push(`${channel}: ${message}`));
    client.on('pmessage', (pattern, channel, message) => heard.push(`${pattern} ${channel}: ${message}`));
    return heard;
  }

  const doors = (): readonly (readonly [string, number])[] => [
    ['the gateway', cluster.ports.port],
    ['s1', cluster.location('s1').port],
    ['s2', cluster.location('s2').port],
  ];

  it('reach from each server to all, in their order, and once', async () => {
    const listeners = await Promise.all(
      doors().map(async ([, port]) => {
        const client = connect(port);
        const heard = hearing(client);
        await client.subscribe('news');
        return heard;
      }),
    );
    for (const [name, port] of doors()) {
      const client = connect(port);
      const texts = Array.from({ length: 100 }, (_, index) => `${name} ${index}`);
      const counts = await Promise.all(texts.map((text) => client.publish('news', text)));
      expect(new Set(counts)).to.deep.equal(new Set([listeners.length]));
      await until('the last has come', () => listeners.every((heard) => heard.includes(`news: ${name} 99`)));
      for (const heard of listeners.map((all) => all.splice(0)))
        expect(heard).to.deep.equal(texts.map((text) => `news: ${text}`));
    }
  });

  it('are for ioredis.Cluster and node-redis, too', async () => {
    const clustered = new Cluster([{ host: HOST, port: cluster.location('s1').port }], {
      slotsRefreshTimeout: PATIENCE_MS,
    });
    ends.push(() => clustered.disconnect());
    const heard: string[] = [];
    clustered.on('message', (channel: string, message: string) => heard.push(`${channel}: ${message}`));
    await clustered.subscribe('colours');
    const redis = createClient({ socket: { host: HOST, port: cluster.ports.port }, RESP: 3 });
    ends.push(() => redis.destroy());
    await redis.connect();
    await redis.pSubscribe('col*', (message, channel) => heard.push(`by pattern ${channel}: ${message}`));
    // In RESP3 who listens may ask, too.
    await redis.set('colour', 'ochre');
    await until('both have heard', async () => {
      await redis.publish('colours', 'ochre');
      return new Set(heard).size === 2;
    });
    expect([...new Set(heard)].sort()).to.deep.equal(['by pattern colours: ochre', 'colours: ochre']);
  });

  it('leave commands alone: MONITOR shows them', async () => {
    const client = connect(cluster.ports.port);
    const monitor = await connect(cluster.ports.port).monitor();
    ends.push(() => monitor.disconnect());
    const seen: string[] = [];
    monitor.on('monitor', (_: string, args: string[]) => seen.push(args.join(' ')));
    await client.set('colour', 'ochre');
    await until('the command is seen', () => seen.includes('set colour ochre'));
  });

  it('do not come with replies that a client does not want', async () => {
    const socket = dial({ host: HOST, port: cluster.ports.port });
    ends.push(() => socket.destroy());
    let replies = '';
    socket.on('data', (chunk) => {
      replies += chunk.toString();
    });
    socket.write('CLIENT REPLY OFF\r\nSET n 1\r\nGET n\r\nPING\r\nCLIENT REPLY ON\r\n');
    socket.write('CLIENT REPLY SKIP\r\nINCR n\r\nGET n\r\n');
    await until('the last is answered', () => replies.endsWith('$1\r\n2\r\n'));
    expect(replies).to.equal('+OK\r\n$1\r\n2\r\n');
  });
});
