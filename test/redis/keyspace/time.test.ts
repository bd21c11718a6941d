import { expect } from 'chai';

import { stamp } from '../../../src/common/time.ts';
import { timeOf } from '../../../src/redis/keyspace/time.ts';

describe('the time of a command', () => {
  it("knows how far the partition's clock is ahead of the wall clock, unless that is little (W4)", () => {
    const aheadAt = (now: number): number => timeOf(stamp(now), stamp(10_000)).aheadMs;
    expect([9_000, 10_099, 10_100, 70_000].map(aheadAt)).to.deep.equal([0, 0, 100, 60_000]);
  });
});
