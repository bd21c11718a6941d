import { expect } from 'chai';

import { bugs } from './bugs.ts';
import { type Outcome, sampleOf, summaryOf } from './sample.ts';

const summary = (outcomes: Record<string, Outcome>) => summaryOf(new Map(Object.entries(outcomes)));

describe('a sample of the mutations', () => {
  it('has only mutations that name a test, or only others, whatever their order', () => {
    expect(sampleOf(bugs, false).filter(({ test }) => test !== undefined)).to.have.length(10);
    expect(sampleOf(bugs, true).filter(({ test }) => test === undefined)).to.have.length(4);
    expect(sampleOf(bugs.toReversed(), false)).to.deep.equal(sampleOf(bugs, false));
  });

  it('names an undecided mutation, and does not count it', () => {
    expect(summary({ a: 'found', b: 'undecided' })).to.deep.equal({
      lines: ['Undecided, and not counted: b', '1 passed, 0 failed'],
      hasFailed: false,
    });
  });

  it('fails if a mutation survives, or if none is decided', () => {
    expect(summary({ a: 'found', b: 'not found' }).hasFailed).to.equal(true);
    expect(summary({ a: 'undecided' }).hasFailed).to.equal(true);
  });
});
