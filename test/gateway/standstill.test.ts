import { expect } from 'chai';

import { Standstill } from '../../src/gateway/standstill.ts';

describe('the time after a long turn', () => {
  let [nowMs, idleMs] = [0, 0];
  let standstill: Standstill;

  /** Whether it lasts after so many turns of 100 ms. */
  function lastsAfter(turns: number, isIdle: boolean): boolean {
    for (let turn = 0; turn < turns; turn += 1) {
      nowMs += 100;
      if (isIdle) idleMs += 100;
      standstill.sample();
    }
    return standstill.isAfterLongTurn;
  }

  beforeEach(() => {
    const now = (): number => nowMs;
    const clocks = { monotonic: now, wall: now, uptime: now, idleMs: () => idleMs, work: [] };
    standstill = new Standstill(clocks, 8_000, () => expect.fail('this is no standstill'));
    expect(lastsAfter(1, false)).to.equal(false);
    nowMs += 1_000;
    standstill.check();
  });

  it('ends when the thread has waited for input', () => {
    expect([lastsAfter(2, true), lastsAfter(1, true)]).to.deep.equal([true, false]);
  });

  it('lasts while the thread catches up, but not for ever', () => {
    expect([lastsAfter(29, false), lastsAfter(1, false)]).to.deep.equal([true, false]);
  });
});
