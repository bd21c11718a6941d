/** An application's errors pass through real servers, and none of them takes one for its own. */
import { expect } from 'chai';
import { Redis } from 'ioredis';

import { PiazzaClient } from '../../../../src/client/index.ts';
import { fault, shortage } from '../../../../src/common/fault.ts';
import { ClusterProcesses, HOST } from '../../../support/processes/cluster-processes.ts';
import { removeAll, startPiazzaServers } from '../../../support/processes/piazza-servers.ts';

const COUNTING = "redis.call('incr', KEYS[1]) return {err = ARGV[1]}";

const AS_IN_REDIS = [
  'LIMIT exceeded for this customer',
  fault('LIMIT').text,
  shortage('größe').text,
  fault('DAMAGED').text,
  'NOSPACE left',
  'NOSCRIPT No matching script. Please use EVAL.',
  "CROSSSLOT Keys in request don't hash to the same slot",
];

/** Gateways and clients act on these codes, so a script's error gets `ERR` in front of them (L3). */
const RESERVED = ['TRYAGAIN x', 'MOVED 1 127.0.0.1:1', 'CLUSTERDOWN x', 'UNCERTAIN x', 'NOREPLICAS x'];

const messageOf = (error: unknown): string => (error as Error).message;

/** Each script runs once, and its error arrives whole: alone, and as a read behind a write. */
async function expectPassedOn(redis: Redis): Promise<void> {
  await redis.del('n');
  for (const said of [...AS_IN_REDIS, ...RESERVED]) {
    const expected = RESERVED.includes(said) ? `ERR ${said}` : said;
    const replies = [
      redis.eval(COUNTING, 1, 'n', said),
      redis.eval_ro("redis.call('get', KEYS[1]) return {err = ARGV[1]}", 1, 'n', said),
    ];
    expect(await Promise.all(replies.map((reply) => reply.catch(messageOf)))).to.eql([expected, expected]);
  }
  expect(await redis.get('n')).to.equal(`${AS_IN_REDIS.length + RESERVED.length}`);
}

async function expectNotOurs(address: string, metrics: () => Promise<string>): Promise<void> {
  const redis = new Redis(address);
  const client = await PiazzaClient.connect({ addresses: [address] });
  try {
    await redis.config('RESETSTAT');
    await expectPassedOn(redis);
    const replies = await redis.multi().incr('m').eval(COUNTING, 1, 'm', 'LIMIT exceeded').exec();
    expect(replies?.map(([error, reply]) => error?.message ?? reply)).to.eql([1, 'LIMIT exceeded']);
    for (const said of ['NOTONCE x', 'TRYAGAIN\tx', 'UNCERTAIN', 'NOREPLICAS Not enough good replicas'])
      expect(await client.command(['EVAL', COUNTING, '1', 'm', said]).catch(messageOf)).to.equal(said);
    expect(await redis.getdel('m')).to.equal('6');
    expect((await redis.info('errorstats')).match(/^errorstat_DAMAGED.*/m)?.[0]).to.equal(
      'errorstat_DAMAGED:count=2',
    );
    expect(await redis.info('commandstats')).to.match(/cmdstat_eval:.*rejected_calls=0/);
    const counted = (await metrics()).match(/^piazza_errors_total.* [1-9]\d*$/gm) ?? [];
    expect(counted.filter((line) => !/code="(ERR|OTHER)"/.test(line))).to.eql([]);
  } finally {
    redis.disconnect();
    await client.close();
  }
}

describe("a script's own errors", () => {
  for (const count of [1, 3])
    it(`are not taken for those of ${count === 1 ? 'one Redis' : 'any of three machines'}`, async () => {
      const servers = await startPiazzaServers(count);
      try {
        for (const server of servers)
          await expectNotOurs(
            `${server.host}:${server.port}`,
            async () => (await server.get('/metrics')).text,
          );
      } finally {
        await removeAll(servers);
      }
    });
});

describe("a script's own errors in a ring", () => {
  let cluster: ClusterProcesses;

  before(async () => {
    cluster = await ClusterProcesses.start({
      slaves: 1,
      coordination: ['--partitions', '4', '--replicas', '1'],
    });
  });

  after(() => cluster.end());

  it('are not taken for those of the ring', async () => {
    const metrics = async (): Promise<string> =>
      (await fetch(`http://${HOST}:${cluster.ports.httpPort}/metrics`)).text();
    await expectNotOurs(`${HOST}:${cluster.ports.port}`, metrics);
    expect(await metrics()).to.match(/^piazza_errors_total\{code="OTHER".* [1-9]/m);
  });
});
