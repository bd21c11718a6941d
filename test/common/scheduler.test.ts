import { expect } from 'chai';

import { sliceTimer, TimeShare } from '../../src/common/scheduler.ts';

describe('long work', () => {
  it('ends its slice by the clock, or after so many checks if the clock stands still', () => {
    const [timed, counted] = [Infinity, 1].map((checksMax) => sliceTimer(() => 0, 4, checksMax));
    expect([timed(3), timed(4), counted(), counted()]).to.deep.equal([false, true, false, true]);
  });

  it('runs until its credit is spent, and pays for an overdraft in full', () => {
    const share = new TimeShare('inlineBuild');
    share.charge(0, 400);
    expect(share.pauseMs(400)).to.equal(0);
    share.charge(400, 700);
    expect([share.pauseMs(700), share.pauseMs(2_700)]).to.deep.equal([2_000, 0]);
  });

  it('saves up no more than its credit', () => {
    const share = new TimeShare('inlineBuild');
    share.charge(0, 1);
    share.charge(1e6, 1e6 + 600);
    expect(share.pauseMs(1e6 + 600)).to.equal(1_000);
  });

  it('owes only for its last slice if it has no credit', () => {
    const share = new TimeShare('backup');
    share.charge(0, 100);
    share.charge(100, 101);
    expect(share.pauseMs(101)).to.equal(12);
  });
});
