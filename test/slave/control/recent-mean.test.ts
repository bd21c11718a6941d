import { expect } from 'chai';

import { emptyHistogram, observe } from '../../../src/common/histogram.ts';
import { instant } from '../../../src/common/time.ts';
import { RecentMean } from '../../../src/slave/control/recent-mean.ts';

describe('a recent mean', () => {
  it('is of the last minute, and undefined if that was idle', () => {
    const [mean, histogram] = [new RecentMean(instant(0)), emptyHistogram()];
    const at = (seconds: number): number | undefined => mean.of(histogram, instant(seconds * 1_000));
    expect(at(1)).to.equal(undefined);
    observe(histogram, 100);
    expect(at(2)).to.equal(100);
    observe(histogram, 2);
    expect([at(30), at(62), at(90)]).to.deep.equal([51, 2, undefined]);
  });
});
