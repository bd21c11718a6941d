import { expect } from 'chai';

import { markText, timesIn, topOf } from '../../src/dashboard/axes.ts';

describe('the axes of a chart', () => {
  it('end at the next round number', () => {
    const tops = [2, 2.1, 10, 81, 444, 31_000, 1_000_001].map((highest) => markText(topOf(highest)));
    expect(tops).to.deep.equal(['2', '4', '10', '100', '600', '40K', '2M']);
  });

  it('mark round times', () => {
    expect(timesIn(10_000, 130_000)).to.deep.equal([30_000, 60_000, 90_000, 120_000]);
    expect(timesIn(1, 900_001)).to.have.length(5);
  });
});
