/** When a slave says that its disk hangs. */
import { expect } from 'chai';

import { instant } from '../../../src/common/time.ts';
import {
  BYTES_PER_MS_MIN,
  bytesOf,
  CommitWatch,
  costOf,
} from '../../../src/slave/persistence/commit-watch.ts';

const FAILURE_TIMEOUT_MS = 600;
const MIB = 1 << 20;

const isHungAt = (watch: CommitWatch, ms: number): boolean => watch.isHung(instant(ms), FAILURE_TIMEOUT_MS);

describe('the watch over commits', () => {
  it('waits for a checkpoint that deletes a million keys, but not for ever', () => {
    const watch = new CommitWatch();
    const deletion = { kind: 'delete', key: Buffer.from('k') } as const;
    expect(costOf(Array(8_192).fill(deletion)), 'a usual fill').to.equal(0);
    watch.begun('tables', costOf(Array(1_000_000).fill(deletion)), instant(0));
    expect(watch.isHeldUp, 'nobody waits').to.equal(false);
    watch.begun('log', 100, instant(0));
    expect(watch.isHeldUp).to.equal(true);
    expect([30_000, 90_000].map((ms) => watch.isHung(instant(ms), 600))).to.deep.equal([false, true]);
  });

  it('does not hold against a commit of the log how long it has waited for a very large fill', () => {
    const watch = new CommitWatch();
    watch.begun('tables', 256 * MIB, instant(0));
    watch.begun('log', 0, instant(0));
    watch.done('tables', 256 * MIB, instant(10_000));
    expect([
      isHungAt(watch, 10_000 + FAILURE_TIMEOUT_MS),
      isHungAt(watch, 10_001 + FAILURE_TIMEOUT_MS),
    ]).to.deep.equal([false, true]);
  });

  it('does not hold against the disk how long a very large fill took to make', () => {
    const watch = new CommitWatch(() => 512 * MIB);
    watch.begun('log', 0, instant(0));
    watch.begun('tables', 512 * MIB, instant(20_000));
    expect([isHungAt(watch, 50_000), isHungAt(watch, 55_000)]).to.deep.equal([false, true]);
  });

  it('allows a large commit of the log the time that it takes on the slowest disk', () => {
    const watch = new CommitWatch();
    watch.begun('log', 16 << 20, instant(0));
    watch.begun('tables', 256 << 20, instant(0));
    expect(watch.largeUntil).to.be.below(0);
    watch.begun('log', 256 << 20, instant(1_000));
    expect(watch.largeUntil).to.equal(17_384);
  });

  it('calls the disk hung when somebody has waited for a window', () => {
    const watch = new CommitWatch();
    expect(isHungAt(watch, 10_000)).to.equal(false);
    watch.begun('log', 0, instant(0));
    watch.begun('log', 0, instant(500));
    expect([isHungAt(watch, FAILURE_TIMEOUT_MS), isHungAt(watch, FAILURE_TIMEOUT_MS + 1)]).to.deep.equal([
      false,
      true,
    ]);
    watch.done('log', 0, instant(0));
    expect(isHungAt(watch, FAILURE_TIMEOUT_MS + 1)).to.equal(false);
  });

  it('gives it time for all that it has to write, to the tables too', () => {
    const watch = new CommitWatch();
    watch.begun('tables', 16 * MIB, instant(0));
    watch.begun('log', 16 * MIB, instant(0));
    const end = FAILURE_TIMEOUT_MS + (32 * MIB) / BYTES_PER_MS_MIN;
    expect([isHungAt(watch, end), isHungAt(watch, end + 1)]).to.deep.equal([false, true]);
    watch.done('tables', 16 * MIB, instant(0));
    expect(isHungAt(watch, end)).to.equal(true);
  });

  it('waits in a stall while the checkpoint makes progress, for a minute at most', () => {
    const [stalled, other] = [new CommitWatch(() => 128 * MIB), new CommitWatch()];
    for (const watch of [stalled, other]) {
      watch.begun('log', 0, instant(0));
      for (const ms of [30_000, 35_000]) watch.noteProgress(1, instant(ms));
    }
    expect([38_000, 39_000].map((ms) => isHungAt(stalled, ms))).to.deep.equal([false, true]);
    expect(isHungAt(other, 30_000), 'its commit waits for the disk alone').to.equal(true);
    stalled.noteProgress(2, instant(68_000));
    expect([68_000, 69_000].map((ms) => isHungAt(stalled, ms))).to.deep.equal([false, true]);
  });

  it('gives no second minute to the next checkpoint that the same commit waits for', () => {
    const watch = new CommitWatch(() => 128 * MIB);
    watch.begun('log', 0, instant(0));
    watch.done('tables', 0, instant(59_000));
    watch.noteProgress(1, instant(69_000));
    expect(isHungAt(watch, 69_000)).to.equal(true);
  });

  it('gives the disk a whole window after a stall that ends without a checkpoint', () => {
    let stallBytes = 128 * MIB;
    const watch = new CommitWatch(() => stallBytes);
    watch.begun('log', 0, instant(0));
    watch.noteProgress(undefined, instant(4_000));
    stallBytes = 0;
    for (const ms of [5_000, 5_500]) watch.noteProgress(undefined, instant(ms));
    expect([5_600, 5_601].map((ms) => isHungAt(watch, ms))).to.deep.equal([false, true]);
  });

  it('waits for no table', () => {
    const watch = new CommitWatch();
    watch.begun('tables', 0, instant(0));
    expect(isHungAt(watch, 10_000)).to.equal(false);
  });

  it('counts the values of a commit', () => {
    const key = Buffer.from('k');
    const put = { kind: 'put', key, value: Buffer.alloc(10) } as const;
    expect(bytesOf([put, { kind: 'delete', key }, put])).to.equal(20);
  });

  it('counts a large checkpoint that is still being made, since commits wait for it', () => {
    const watches = [new CommitWatch(() => 512 * MIB), new CommitWatch()];
    for (const one of watches) one.begun('log', 100, instant(0));
    expect(watches.map((one) => one.isHeldUp)).to.deep.equal([true, false]);
    expect(watches.map((one) => one.isHung(instant(30_000), 1_000))).to.deep.equal([false, true]);
    expect(watches[0]?.isHung(instant(40_000), 1_000)).to.equal(true);
  });
});
