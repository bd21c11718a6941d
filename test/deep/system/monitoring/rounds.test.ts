/** What operators see of rounds, in a ring whose slaves may pause without a failover. The cases build on each other. */
import { expect } from 'chai';
import { Redis } from 'ioredis';

import { sha1 } from '../../../../src/common/util/sha1.ts';
import { roundsText } from '../../../../src/status/text/rounds-text.ts';
import { ClusterProcesses, HOST } from '../../../support/processes/cluster-processes.ts';
import { STATUS_POLL_MS, until } from '../../../support/processes/program.ts';

const NO_FAILOVER = ['--window', '20000', '--promise', '15000', '--request-timeout', '40000'];
const SLOW = `redis.call('incr', KEYS[1]) redis.call('incr', KEYS[2])
  for i = 1, tonumber(ARGV[1]) do redis.call('get', KEYS[1]) end`;

describe('rounds, as operators see them', () => {
  let cluster: ClusterProcesses;
  let redis: Redis;
  /** Keys in the order of their partitions. */
  let places: { key: string; partition: number; owner: string; copies: string[] }[];
  /** A key at each slave. The first slave is the conductor. */
  let owned: readonly (readonly [slave: string, key: string])[];

  before(async () => {
    cluster = await ClusterProcesses.start({
      slaves: 3,
      coordination: ['--partitions', '8', ...NO_FAILOVER],
      slave: ['--durability', 'os'],
    });
    redis = new Redis(cluster.ports.port, HOST);
    places = await Promise.all(
      Array.from({ length: 64 }, (_, at) => `k${at}`).map(async (key) => ({
        key,
        ...JSON.parse(`${await redis.call('PIAZZA', 'WHERE', key)}`),
      })),
    );
    owned = [
      ...new Map(places.sort((a, b) => a.partition - b.partition).map(({ owner, key }) => [owner, key])),
    ];
    expect([places[0].partition, owned.length]).to.deep.equal([0, 3]);
  });

  after(async () => {
    redis.disconnect();
    await cluster.end();
  });

  const metrics = async (): Promise<string> =>
    (await fetch(`http://${HOST}:${cluster.ports.httpPort}/metrics`)).text();

  async function untilStatusHas(pattern: RegExp): Promise<void> {
    let text = '';
    const holds = async (): Promise<boolean> =>
      pattern.test((text = roundsText(await cluster.status()) ?? ''));
    await until(`a status with ${pattern}`, holds, { pollMs: STATUS_POLL_MS, now: () => text });
  }

  async function traced(
    ...command: readonly (string | number)[]
  ): Promise<{ by: string; tookMs: number; marks: { what: string }[] }[]> {
    const [, spans] = (await redis.call('PIAZZA', 'TRACE', ...command)) as string[];
    return JSON.parse(spans);
  }

  it('are counted in the status, the metrics and INFO', async () => {
    const [[conductor, a], [, b]] = owned;
    const spans = await traced('MSET', a, 1, b, 1);
    expect(spans.map(({ by }) => by).slice(-2)).to.deep.equal(['round', conductor]);
    await untilStatusHas(/^rounds: 1 with 1 job/);
    await until('a metric with the round', async () =>
      (await metrics()).includes(`piazza_rounds_total{slave="${conductor}"} 1\n`),
    );
    await until('INFO has the round', async () =>
      (await redis.info('piazza')).includes('piazza_rounds:1\r\n'),
    );
  });

  it('name a slave that holds them up', async () => {
    const [[, a], [slave, b]] = owned;
    cluster.pause(slave);
    const named = untilStatusHas(new RegExp(`held up by slaves? (\\S+, )*${slave}`));
    await Promise.all([redis.mset(a, 2, b, 2), named.finally(() => cluster.resume(slave))]);
  });

  it('name a script that holds them up', async () => {
    const [[, a], [, b]] = owned;
    const cause = `script ${sha1(Buffer.from(SLOW))}`;
    let [calls, text] = [10_000, ''];
    let span = { tookMs: 0, marks: [] };
    // The status keeps only the slowest round, so the script grows until it has outlasted the earlier ones.
    const isSlowest = async (): Promise<boolean> => {
      const status = await cluster.status();
      text = roundsText(status) ?? '';
      if (span.tookMs >= 700 && new RegExp(`the slowest [^;]*held up by ${cause}`).test(text)) return true;
      const slowestMs = Math.max(700, ...status.slaves.map(({ usage }) => usage?.rounds?.slowest?.ms ?? 0));
      if (span.tookMs < 1.1 * slowestMs) span = (await traced('EVAL', SLOW, 2, a, b, (calls *= 2))).at(-1);
      return false;
    };
    await until(`a status with ${cause}`, isSlowest, { pollMs: STATUS_POLL_MS, now: () => text });
    expect(span.marks.at(-1).what).to.equal(`ran all jobs, held up by ${cause}`);
    await until('a metric with the cause', async () => (await metrics()).includes(`cause="${cause}"`));
  });

  it('leave an old seal while their decision cannot be committed', async () => {
    // The decision is written to partition 0, so it waits for that one's copy. The sealed partitions do without that slave.
    const [silent] = places[0].copies;
    const spared = places.filter(({ owner, copies }) => ![owner, ...copies].includes(silent));
    const [first, last] = [spared[0], spared.at(-1)];
    expect(first.partition).to.be.below(last.partition);
    cluster.pause(silent);
    const seen = untilStatusHas(/\d old seals?, of up to/);
    await Promise.all([redis.mset(first.key, 3, last.key, 3), seen.finally(() => cluster.resume(silent))]);
    await until('the seals have ended', async () =>
      (await redis.info('piazza')).includes('piazza_old_locks:0\r\n'),
    );
  });

  it("count each of a pipeline's commands at its slave", async () => {
    const counted = async (): Promise<number> =>
      (await cluster.status()).slaves.reduce((sum, { commands = 0 }) => sum + commands, 0);
    const before = await counted();
    await redis.pipeline(Array.from({ length: 3_000 }, (_, at) => ['set', `counted:${at}`, 'v'])).exec();
    await until('counted', async () => (await counted()) >= before + 3_000, { pollMs: STATUS_POLL_MS });
  });
});
