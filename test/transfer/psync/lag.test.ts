import { expect } from 'chai';

import { Lag } from '../../../src/transfer/psync/lag.ts';

describe('the lag behind a source', () => {
  it('is the age of the last sample that is committed, and grows while none comes', () => {
    const lag = new Lag(0);
    for (const atMs of [100, 200, 300]) lag.add(atMs, 10 * atMs);
    expect([lag.at(350, 2_999), lag.at(360, 3_000), lag.at(9_300, 3_000)]).to.deep.equal([150, 60, 9_000]);
  });

  it('is a second at least before any sample is committed', () => {
    const lag = new Lag(5_000);
    lag.add(5_000, 1);
    expect(lag.at(5_000, 0)).to.equal(1_000);
  });

  it('is never too small after samples were dropped', () => {
    const lag = new Lag(0);
    for (let atMs = 1; atMs <= 10_000; atMs += 1) lag.add(atMs, atMs);
    expect(lag.at(10_000, 9_001)).to.be.within(999, 1_002);
  });
});
