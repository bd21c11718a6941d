/** When older data that was set aside may be deleted (I15). */
import { expect } from 'chai';

import { epoch, slaveId, type StoreId } from '../../../../src/common/ids.ts';
import type { Configuration, Member, View } from '../../../../src/common/view.ts';
import { isReplaced } from '../../../../src/slave/io/store/set-aside-data.ts';

const member = (slave: string, store: string): Member => ({ slave: slaveId(slave), store: store as StoreId });
const [self, former, other] = [member('s1', 'new'), member('s1', 'old'), member('s2', 'sound')];

function viewOf(...configurations: readonly Partial<Configuration>[]): View {
  const slaves = new Map([self, other].map(({ slave, store }) => [slave, { store, stage: 'alive' }]));
  return { slaves, configurations } as unknown as View; // What is asked of it.
}

describe('data that was set aside', () => {
  it('is replaced when the new store is a member, and every partition has a live one', () => {
    expect(isReplaced(viewOf({ members: [other, self] }, { members: [other] }), self)).to.equal(true);
  });

  it('is kept while the new store is no member', () => {
    expect(isReplaced(viewOf({ members: [other] }), self)).to.equal(false);
  });

  it('is kept while a former store is the only member of a partition', () => {
    expect(isReplaced(viewOf({ members: [self] }, { members: [former] }), self)).to.equal(false);
  });

  it('is kept after a forfeit', () => {
    expect(isReplaced(viewOf({ members: [self], since: epoch(7) }), self)).to.equal(false);
  });
});
