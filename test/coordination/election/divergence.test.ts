import { expect } from 'chai';

import {
  ownHistoryOf,
  ServerHistories,
  withoutDivergedVoter,
} from '../../../src/coordination/election/divergence.ts';

const SHARED = { last: 10, lost: [] };
const ABANDONED = { last: 11, lost: [] };
const FORCED = { last: 1_000, lost: [{ after: 10, before: 1_000 }] };

describe('a forced quorum', () => {
  it('is in the history of its leader before it is stored', () => {
    const elected = { lastNumber: FORCED.last, lostEpochs: FORCED.lost };
    expect(ownHistoryOf(SHARED, elected, [{ epoch: 10 }])).to.deep.equal({ ...FORCED, isIdle: true });
    expect(ownHistoryOf({ ...FORCED, last: 1_001 }, elected, []).last).to.equal(1_001);
    expect(ownHistoryOf(FORCED, undefined, [])).to.deep.include(FORCED);
  });

  it('does not see the voter of a slave that knows a skipped epoch', () => {
    const voterAt = (epoch: number) => withoutDivergedVoter({ epoch, voter: 'voter' }, FORCED).voter;
    expect([10, 11, 1_000].map(voterAt)).to.deep.equal(['voter', undefined, 'voter']);
  });

  it('disconnects the servers that were already connected with a skipped epoch', () => {
    let ours = SHARED;
    const histories = new ServerHistories(() => ours);
    [SHARED, ABANDONED, ABANDONED, undefined].forEach((theirs, link) => histories.heard(link, theirs));
    histories.closed(2);
    expect(histories.linksAhead).to.deep.equal([]);
    ours = FORCED;
    expect(histories.linksAhead).to.deep.equal([1]);
  });

  it('is refused only by a server that has a skipped epoch', () => {
    const refuses = (ours?: object) => new ServerHistories(() => ours).isAheadOf(FORCED);
    expect([ABANDONED, SHARED, FORCED, undefined].map(refuses)).to.deep.equal([true, false, false, false]);
  });
});
