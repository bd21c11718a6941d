import { expect } from 'chai';

import { RateEstimator } from '../../src/transfer/rate-estimator.ts';

describe('a pace', () => {
  it('is not known before something was seen to go', () => {
    const rate = new RateEstimator();
    expect([rate.perSecond, rate.leftMs]).to.deep.equal([undefined, undefined]);
    rate.add(0, 10);
    rate.add(1_000, 10);
    expect([rate.perSecond, rate.leftMs]).to.deep.equal([undefined, undefined]);
  });

  it('says when nothing will be left', () => {
    const rate = new RateEstimator();
    rate.add(0, 100);
    rate.add(2_000, 80);
    expect([rate.perSecond, rate.leftMs]).to.deep.equal([10, 8_000]);
  });

  it('is that of the last moments, and begins anew when there is more to do', () => {
    const rate = new RateEstimator();
    rate.add(0, 1_000);
    rate.add(10_000, 100);
    rate.add(20_000, 90);
    expect(rate.perSecond).to.equal(1);
    rate.add(21_000, 500);
    expect(rate.perSecond).to.equal(undefined);
  });
});
