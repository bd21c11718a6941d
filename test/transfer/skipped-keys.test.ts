import { expect } from 'chai';

import { indexPattern, partPattern, resumedPatterns } from '../../src/transfer/skipped-keys.ts';

describe('what a resumed move leaves out', () => {
  const recorded = ['secret:*', indexPattern('old'), partPattern('functions')];

  it('is what it left out before, and the parts that are named now', () => {
    expect(resumedPatterns(recorded)).to.deep.equal(recorded);
    expect(resumedPatterns(recorded, [partPattern('unlisted')])).to.eql([
      ...recorded,
      partPattern('unlisted'),
    ]);
  });

  it('has other keys only if patterns are given', () => {
    expect(resumedPatterns(recorded, ['tmp:*'])).to.deep.equal([partPattern('functions'), 'tmp:*']);
  });
});
