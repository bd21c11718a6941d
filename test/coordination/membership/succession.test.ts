import { expect } from 'chai';

import { NO_WRITES } from '../../../src/common/message/trace.ts';
import { obey, running } from '../../support/fakes/coordinator-bench.ts';
import { summaryOf } from '../../support/fakes/index-summaries.ts';
import { SETTINGS } from '../../support/fakes/slave-bench.ts';

const COUNTS = {
  ownKeys: 0,
  previousKeys: 0,
  ownPartitions: 0,
  previousPartitions: 0,
  commands: 0,
  copiedBytes: 0,
};

function cluster() {
  const policy = { rejoinGraceMs: 60_000, handBackGraceMs: 10_000 };
  const bench = running('abc', { settings: { ...SETTINGS, partitions: 1, replicas: 3 }, policy });
  const names = [...bench.members];
  /** Reports the state of one index at each of the first members, and returns the owner's place among them. */
  const ownerAfter = (...states): number => {
    states.forEach((state, at) => {
      const indexes = summaryOf({ name: 'i', state });
      bench.says(names[at], {
        kind: 'report',
        isLowOnSpace: false,
        writeTimes: NO_WRITES,
        ...COUNTS,
        indexes,
      });
    });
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

  it('replaces an owner without it only by order', () => {
    const { bench, ownerAfter } = cluster();
    expect(ownerAfter('over-limit', 'over-limit', 'ready')).to.equal(0);
    bench.feed({ kind: 'order', request: 1, order: { kind: 'transfer' } });
    expect(ownerAfter()).to.equal(2);
  });
});
