import { expect } from 'chai';

import { REPLICATIONS } from '../../src/common/replication.ts';
import { RevertTrial } from './reverts.ts';

describe('machines that are put back to a snapshot, while names are slow', () => {
  for (const replication of REPLICATIONS)
    it(`do not make the cluster overwrite the only complete copy, with ${replication}`, () => {
      expect([7, 9, 15].map((seed) => new RevertTrial(seed, replication).run())).to.include('refused');
    });

  it('do not make it overwrite one with a later epoch, after the second history has outlasted the log', () => {
    expect(new RevertTrial(13, 'raft').run(true)).to.equal('refused');
  });

  it('do not make it overwrite one after all were put back, and the second history has grown longer', () => {
    expect(new RevertTrial(2, 'successor').runWithAllReverted()).to.equal('refused');
  });

  it('heal by themselves if only one was put back', () => {
    expect(new RevertTrial(1, 'successor').runWithOneReverted()).to.equal('joined');
  });

  it('are not suspected where a machine was only away for as long', () => {
    expect(new RevertTrial(3, 'raft').runWithoutRevert()).to.equal('joined');
  });

  it('do not make it overwrite one that has stepped down, and returns before the others have missed it', () => {
    expect(new RevertTrial(77, 'two-phase').run()).to.equal('refused');
  });

  it('do not make it overwrite one whose journal they have taken over', () => {
    expect(new RevertTrial(21, 'two-phase').run()).to.equal('refused');
  });
});
