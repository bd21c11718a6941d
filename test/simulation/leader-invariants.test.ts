import { expect } from 'chai';

import type { View } from '../../src/common/view.ts';
import { LeaderInvariants } from './leader-invariants.ts';

/** With these epochs, one for each partition. */
const viewOf = (...epochs: readonly number[]): View =>
  ({ configurations: epochs.map((epoch) => ({ epoch })) }) as unknown as View; // Nothing else is looked at.

describe('the invariants about leaders', () => {
  it('hold for one after the other, also if the first speaks late', () => {
    const invariants = new LeaderInvariants();
    invariants.begins('C', 1, viewOf(1, 2));
    invariants.announces(1, viewOf(3, 2));
    invariants.begins('C2', 2, viewOf(3, 4));
    invariants.announces(2, viewOf(5, 4));
    invariants.announces(1, viewOf(3, 4));
  });

  it('notice two leaders of one term', () => {
    const invariants = new LeaderInvariants();
    invariants.begins('C', 1, viewOf(1));
    expect(() => invariants.begins('C2', 1, viewOf(1))).to.throw('C and C2 both lead under term 1');
  });

  it('notice a leader that does not know what was announced before, or is announced under an older term', () => {
    const invariants = new LeaderInvariants();
    invariants.begins('C', 1, viewOf(1));
    invariants.announces(1, viewOf(3));
    expect(() => invariants.begins('C2', 2, viewOf(2))).to.throw('C has announced 3 under term 1');
    invariants.begins('C3', 3, viewOf(3));
    expect(() => invariants.announces(1, viewOf(4))).to.throw('C has announced 4 under term 1');
  });

  it('notice a step back', () => {
    const invariants = new LeaderInvariants();
    invariants.begins('C', 1, viewOf(2));
    expect(() => invariants.announces(1, viewOf(1))).to.throw('went back from epoch 2 to 1');
  });
});
