/** Queries by labels and compaction rules, which give the same replies with any number of partitions. */
import { expect } from 'chai';
import { Redis } from 'ioredis';

import { ClusterProcesses, HOST } from '../../support/processes/cluster-processes.ts';
import { removeAll, startPiazzaServers } from '../../support/processes/piazza-servers.ts';

async function cluster(partitions: number) {
  const processes = await ClusterProcesses.start({
    slaves: 2,
    coordination: ['--partitions', `${partitions}`],
  });
  return { host: HOST, port: processes.ports.port, end: () => processes.end() };
}

async function oneRedis() {
  const servers = await startPiazzaServers(1);
  return { host: servers[0].host, port: servers[0].port, end: () => removeAll(servers) };
}

const say = (redis: Redis, line: string): Promise<unknown> => {
  const [name, ...args] = line.split(' ');
  return redis.call(name, ...args).catch((error: Error) => error.message);
};

for (const [where, start] of [
  ['one Redis', oneRedis],
  ['a cluster of one partition', () => cluster(1)],
  ['a ring', () => cluster(16)],
] as const)
  describe(`time series at ${where}`, () => {
    let server: Awaited<ReturnType<typeof start>>;
    const clients: Redis[] = [];
    const connect = (options = {}): Redis =>
      clients[clients.push(new Redis({ host: server.host, port: server.port, protocol: 2, ...options })) - 1];

    before(async () => (server = await start()));

    after(async () => {
      for (const redis of clients) redis.disconnect();
      await server?.end();
    });

    it('are found in the order of a pipeline, with the buckets of their rules', async () => {
      const redis = connect({ db: 2 });
      const replies = await Promise.all(
        [
          'TS.CREATE raw',
          'TS.CREATE 60m LABELS x 1',
          'TS.CREATERULE raw 60m AGGREGATION sum 10',
          'TS.MADD raw 1 1 raw 2 2 raw 11 4',
          'TS.MRANGE - + LATEST FILTER x=1',
          'DEL 60m',
        ].map((line) => say(redis, line)),
      );
      expect(JSON.stringify(replies.at(-2))).to.equal('[["60m",[],[[0,"3"],[10,"4"]]]]');
      expect(await say(redis, 'TS.QUERYINDEX x=1')).to.deep.equal([]);
    });

    it('are hidden from a user who may not read them', async () => {
      const redis = connect();
      for (const line of [
        'TS.CREATE own LABELS y 1',
        'TS.CREATE secret LABELS y 1',
        'ACL SETUSER u on >p ~own +@all',
      ])
        expect(await say(redis, line)).to.equal('OK');
      const user = connect({ username: 'u', password: 'p', protocol: 3 });
      expect(await say(user, 'TS.QUERYINDEX y=1')).to.deep.equal(['own']);
      expect(await say(user, 'TS.MGET FILTER y=1')).to.match(/^NOPERM/);
    });
  });
