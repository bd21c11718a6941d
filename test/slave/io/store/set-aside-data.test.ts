/** When older data that was set aside may be deleted (I15). */
import { expect } from 'chai';

import { epoch, slaveId, type StoreId } from '../../../../src/common/ids.ts';
import type { Configuration, Member, View } from '../../../../src/common/view.ts';
import { keptBy } from '../../../../src/slave/io/store/set-aside-data.ts';

const member = (slave: string, store: string): Member => ({ slave: slaveId(slave), store: store as StoreId });
const [self, former, other] = [member('s1', 'new'), member('s1', 'old'), member('s2', 'sound')];

function viewOf(...configurations: readonly Partial<Configuration>[]): View {
  const slaves = new Map([self, other].map(({ slave, store }) => [slave, { store, stage: 'alive' }]));
  return { slaves, configurations } as unknown as View; // What is asked of it.
}

describe('data that was set aside', () => {
  it('is replaced when the new store is a member, and every partition has a live one', () => {
    expect(keptBy(viewOf({ members: [other, self] }, { members: [other] }), self, false)).to.equal(1);
  });

  it('is kept while the new store is no member', () => {
    expect(keptBy(viewOf({ members: [other] }), self, false)).to.equal(Infinity);
  });

  it('is kept while a former store is the only member of a partition', () => {
    expect(keptBy(viewOf({ members: [self] }, { members: [former] }), self, false)).to.equal(Infinity);
  });

  it('makes room for the rebuild, unless it may be the last copy', () => {
    const kept = [other, former].map((one) => keptBy(viewOf({ members: [one] }), self, true));
    expect(kept).to.deep.equal([0, Infinity]);
  });

  it('is kept after a forfeit', () => {
    expect(keptBy(viewOf({ members: [self], since: epoch(7) }), self, false)).to.equal(Infinity);
  });
});
