/** The leader shows what a process has reported only while that is fresh. */
import { expect } from 'chai';

import { USAGE_AGE_MS_MAX } from '../../../src/common/message/usage.ts';
import { instant, stamp } from '../../../src/common/time.ts';
import { Usages } from '../../../src/coordination/reporting/usages.ts';
import { USAGE } from '../../support/fakes/usage.ts';

describe('the usage of a process', () => {
  let usages: Usages;
  const hear = (wallMs: number, at: number): void =>
    usages.heard(1, { usage: USAGE, wallMs }, { now: instant(at), wall: stamp(at) });
  beforeEach(() => (usages = new Usages()));

  it('is shown until it is too old', () => {
    hear(0, 0);
    expect(usages.of(1, instant(USAGE_AGE_MS_MAX))).to.deep.equal({ ...USAGE, clockOffsetMs: 0 });
    expect(usages.of(1, instant(USAGE_AGE_MS_MAX + 1))).to.equal(undefined);
  });

  it('goes with its link', () => {
    hear(0, 0);
    usages.closed(1);
    expect(usages.of(1, instant(0))).to.equal(undefined);
  });

  it('has an offset of the clock that a late report does not change', () => {
    hear(10_000, 13_001);
    hear(12_000, 19_000);
    expect(usages.of(1, instant(19_000))?.clockOffsetMs).to.equal(-3_001);
  });

  it('has the new offset soon after a clock was set back', () => {
    hear(60_000, 0);
    for (let at = 2_000; at <= 10_000; at += 2_000) hear(at, at);
    expect(usages.of(1, instant(10_000))?.clockOffsetMs).to.equal(0);
  });
});
