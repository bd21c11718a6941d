import { expect } from 'chai';

import { REPLICATIONS } from '../../../src/common/replication.ts';
import { TransactionTrial } from './trial.ts';

describe('clients that use keys of several partitions together, through faults', () => {
  for (const [seed, replication] of REPLICATIONS.entries())
    it(`see whole transactions in one order, with ${replication}`, () => {
      expect(new TransactionTrial(seed, replication).run().counts.done).to.be.above(0);
    });
});
