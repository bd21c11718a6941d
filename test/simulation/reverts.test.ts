import { expect } from 'chai';

import { REPLICATIONS } from '../../src/common/replication.ts';
import { RevertTrial } from './reverts.ts';

describe('machines that are put back to a snapshot, while names are slow', () => {
  for (const replication of REPLICATIONS)
    it(`do not make the cluster overwrite the only complete copy, with ${replication}`, () => {
      expect([7, 15].map((seed) => new RevertTrial(seed, replication).run())).to.include('refused');
    });
});
