import { expect } from 'chai';

import { countDifference, type Counts } from '../../../src/transfer/compare/counts.ts';

const agree = (target: number, more: Partial<Counts> = {}): boolean =>
  countDifference({ database: 0, before: 10, after: 8, target, missingMax: 0, surplusMax: 0, ...more }) ===
  undefined;

describe('the numbers of keys at a cut-over', () => {
  it('agree if the source had that of the target at some moment', () => {
    expect([7, 8, 10, 11].map((target) => agree(target))).to.deep.equal([false, true, true, false]);
  });

  it('may be as far apart as expired keys explain', () => {
    const slack = { missingMax: 2, surplusMax: 1 };
    expect([5, 6, 11, 12].map((target) => agree(target, slack))).to.deep.equal([false, true, true, false]);
  });
});
