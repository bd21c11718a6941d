import { expect } from 'chai';

import { historyOf, isAheadOfForced, supersedes } from '../../../src/common/metadata-log/forced-quorum.ts';

const forced = { last: 120, lost: [{ after: 4, before: 100 }] };

describe('a metadata log beside that of a forced quorum', () => {
  it('gives way only to one that has changed a partition', () => {
    const withEpoch = (epoch) => supersedes(historyOf(120, forced.lost, [{ epoch }]), { last: 5, lost: [] });
    expect([withEpoch(3), withEpoch(101)]).to.deep.equal([false, true]);
  });

  for (const [what, history, isAhead] of [
    ['that ends where the survivor did', { last: 4, lost: [] }, false],
    ['that went on', { last: 5, lost: [] }, true],
    ['that went on, and was forced later', { last: 200, lost: [{ after: 5, before: 200 }] }, true],
    ['of a follower of that quorum', { ...forced, last: 100 }, false],
    ['that was forced again', { last: 200, lost: [...forced.lost, { after: 120, before: 200 }] }, false],
  ] as const)
    it(`${what} is ${isAhead ? '' : 'not '}ahead`, () => {
      expect(isAheadOfForced(history, forced)).to.equal(isAhead);
    });
});
