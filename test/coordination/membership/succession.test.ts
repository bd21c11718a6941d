import { expect } from 'chai';

import { obey, running } from '../../support/fakes/coordinator-bench.ts';
import { summaryOf } from '../../support/fakes/index-summaries.ts';
import { SETTINGS } from '../../support/fakes/slave-bench.ts';
import { report } from '../../support/fakes/slave-reports.ts';
import { NO_FOLLOWER, orderTransfer } from '../../../src/coordination/membership/transfer.ts';

function cluster() {
  const policy = { rejoinGraceMs: 60_000, handBackGraceMs: 10_000 };
  const bench = running('abc', { settings: { ...SETTINGS, partitions: 1, replicas: 3 }, policy });
  const names = [...bench.members];
  /** Reports the state of one index at each of the first members, and returns the owner's place among them. */
  const ownerAfter = (...states): number => {
    states.forEach((state, at) => report(bench, names[at], { indexes: summaryOf({ name: 'i', state }) }));
    obey(bench, 3_500);
    return names.indexOf(bench.members[0]);
  };
  return { bench, names, ownerAfter };
}

describe('a follower that has a search index loaded', () => {
  for (const other of ['over-limit', 'building'])
    it(`is preferred in a failover to one where it is ${other}`, () => {
      const { bench, names, ownerAfter } = cluster();
      expect(ownerAfter('ready', other, 'ready')).to.equal(0);
      // An owner that is cut off is replaced by the target as it stands.
      expect(bench.state.target[0][1]).to.equal(names[2]);
      bench.kill(names[0]);
      expect(ownerAfter()).to.equal(2);
    });

  it('is needed for a transfer from an owner that has it', () => {
    const { bench, ownerAfter } = cluster();
    ownerAfter('ready', 'over-limit', 'failed');
    expect(orderTransfer(bench.state)).to.equal(NO_FOLLOWER);
  });

  it('replaces an owner without it only by order', () => {
    const { bench, ownerAfter } = cluster();
    expect(ownerAfter('over-limit', 'over-limit', 'ready')).to.equal(0);
    bench.feed({ kind: 'order', request: 1, order: { kind: 'transfer' } });
    expect(ownerAfter()).to.equal(2);
  });
});
