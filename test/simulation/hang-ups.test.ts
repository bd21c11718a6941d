import { expect } from 'chai';

import { REPLICATIONS } from '../../src/common/replication.ts';
import { HangUpTrial } from './hang-ups.ts';

describe('clients that send and close, or give up', () => {
  for (let seed = 0; seed < 16; seed += 1) {
    const replication = REPLICATIONS[seed % REPLICATIONS.length];
    it(`have their commands run in their time or never, with ${replication} and seed ${seed}`, () => {
      const trial = new HangUpTrial(seed, replication);
      trial.forget();
      trial.hangGateway();
      trial.hangOwner();
      trial.delayLinks();
      trial.occupyGateway();
      expect(trial.counts.givenUp).to.be.at.least(3);
    });
  }

  it('have the rest of a pipeline dropped if its owner wakes without a failover', () => {
    expect(new HangUpTrial(5330, 'two-phase').run().counts.givenUp).to.be.above(0);
  });
});
