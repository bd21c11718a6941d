import { expect } from 'chai';

import { markTexts, topOf, unitOf } from '../../src/dashboard/axes.ts';

describe('the axes of a chart', () => {
  it('end at the next round number', () => {
    const tops = markTexts([2, 2.1, 10, 81, 444, 31_000, 1_000_001].map(topOf));
    expect(tops).to.deep.equal(['2', '4', '10', '100', '600', '40K', '2M']);
  });

  it('have labels that round no value', () => {
    expect(markTexts([1e6, 1_000_500])).to.deep.equal(['1,000,000', '1,000,500']);
    expect(markTexts([-0, 0.1 + 0.2, 0.30001])).to.deep.equal(['0', '0.3', '0.30001']);
    expect(markTexts([0, 1e300, 1.5e300])).to.deep.equal(['0', '1E300', '1.5E300']);
  });

  it('count extreme values in a unit of their size', () => {
    expect([0, 5e9, 3e200, 2e-9, 5e-324].map(unitOf)).to.deep.equal([1, 1, 1e200, 1e-9, 1e-300]);
  });
});
