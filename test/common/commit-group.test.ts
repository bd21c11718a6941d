/**
 * What clients that write again at once cost a new ring, and how long they wait. The gateway and the slaves are the real
 * ones. Links, disks and clients take seeded, simulated times, so the counts are the same on every machine.
 */
import { expect } from 'chai';

import { PARTITIONS_PRESET } from '../../src/common/partition-count.ts';
import { below, prng } from '../../src/common/util/prng.ts';
import { encodeCommand } from '../../src/redis/resp/writer.ts';
import { CountedRing } from '../support/costs/counted-ring.ts';

const VALUE = 'x'.repeat(64);

interface Load {
  readonly slaves?: number;
  readonly clients?: number;
  /** The usual time of a slave's flush. */
  readonly flushMsOf?: (slave: string) => number;
  /** Whether a client writes to this slave. */
  readonly uses?: (client: number, slave: string) => boolean;
  readonly ms?: number;
}

/** Counts are for each `SET`. They leave out the first half of the time, in which the clients find each other. */
function run({ slaves = 3, clients = 50, flushMsOf = () => 0.3, uses = () => true, ms = 200 }: Load) {
  const [ring, random] = [new CountedRing(slaves, PARTITIONS_PRESET), prng(1)];
  const about = (mean: number): number => mean * (0.75 + below(random, 1_000) / 2_000);
  const next = (client: number): Buffer => {
    const key = `key:${below(random, 100_000)}`;
    return uses(client, ring.ownerOf(key)) ? encodeCommand(['SET', key, VALUE]) : next(client);
  };
  const replies = [];
  let before;
  const answered = (one): void => {
    expect(`${one.reply}`).to.equal('+OK\r\n');
    if (one.at < ms / 2) return;
    before ??= { ...ring.sums };
    replies.push(one);
  };
  const delays = {
    link: () => about(0.2),
    flush: (slave) => about(flushMsOf(slave)),
    client: () => below(random, 1_000) / 1_000,
  };
  ring.loop({ clients, ms, delays, next, answered });
  const each = (name: string): number => (ring.sums[name] - before[name]) / replies.length;
  const p99Of = (isCounted: (client: number) => boolean): number => {
    const times = replies.filter(({ client }) => isCounted(client)).map(({ tookMs }) => tookMs);
    return times.sort((a, b) => a - b)[Math.floor(0.99 * times.length)];
  };
  return { entries: each('entries'), frames: each('appends'), flushes: each('flushes'), p99Of };
}

describe('50 clients that write to a new ring', () => {
  for (const [flushMs, ms] of [
    [0.3, 200],
    [1, 300],
    [10, 1_500],
  ])
    it(`share their entries, frames and flushes, with flushes of ${flushMs} ms`, () => {
      const { entries, frames, flushes } = run({ flushMsOf: () => flushMs, ms });
      expect(entries, 'entries').to.be.within(0.2, 0.35);
      expect(frames, 'frames').to.be.within(0.05, 0.08);
      expect(flushes, 'flushes').to.be.within(0.05, 0.08);
    });

  it('cost no more frames at twelve slaves, with as many clients for each', () => {
    const frames = (load: Load): number => Number(run(load).frames.toFixed(3));
    expect(frames({ slaves: 12, clients: 200, ms: 100 })).to.be.at.most(frames({}));
  });

  it('do not pass the pace of a slow slave on to the clients of others', () => {
    const isBystander = (client: number): boolean => client < 10;
    const { p99Of } = run({
      slaves: 4,
      uses: (client, slave) => !isBystander(client) || slave === 'a',
      flushMsOf: (slave) => (slave === 'c' ? 8 : 0.3),
      ms: 600,
    });
    expect(p99Of((client) => !isBystander(client))).to.be.above(8);
    expect(p99Of(isBystander)).to.be.below(3.5);
  });
});
