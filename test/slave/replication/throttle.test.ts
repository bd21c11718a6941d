import { expect } from 'chai';

import { instant } from '../../../src/common/time.ts';
import { WriteThrottle } from '../../../src/slave/replication/throttle.ts';

const MEGABYTE = 1 << 20;

/** A learner that is so far behind, beside writers. Rates are in bytes for each millisecond. */
function race(behind: number, learnerRate: number, writersRate: number) {
  const throttle = new WriteThrottle();
  const seen = { ms: 0, heldMs: 0, longestHoldMs: 0 };
  for (let [left, holdMs] = [behind, 0]; left > 0 && seen.ms < 600_000; seen.ms += 1) {
    throttle.noteTaken(learnerRate);
    throttle.release(instant(seen.ms));
    holdMs = throttle.isHolding ? holdMs + 1 : 0;
    if (holdMs === 0) throttle.noteWritten(writersRate, instant(seen.ms));
    left += (holdMs === 0 ? writersRate : 0) - learnerRate;
    seen.heldMs += Math.sign(holdMs);
    seen.longestHoldMs = Math.max(seen.longestHoldMs, holdMs);
  }
  return seen;
}

describe('the writers beside a learner', () => {
  it('are slowed until it has caught up, if they are five times as fast', () => {
    expect(race(100 * MEGABYTE, 2_000, 10_000).ms).to.be.below(200_000);
  });

  it('are left alone while it gains on them', () => {
    expect(race(100 * MEGABYTE, 2_000, 1_400)).to.include({ heldMs: 0 });
  });

  it('are left alone if they write little, even if it is stalled', () => {
    expect(race(MEGABYTE, 0, 50)).to.include({ heldMs: 0 });
  });

  it('never wait for long at a time', () => {
    expect(race(MEGABYTE, 0, 10_000).longestHoldMs).to.be.within(250, 300);
  });
});
