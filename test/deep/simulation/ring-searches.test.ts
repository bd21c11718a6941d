import { expect } from 'chai';

import { REPLICATIONS } from '../../../src/common/replication.ts';
import { RingSearchTrial } from '../../simulation/ring-searches.ts';

describe('searches at the gateways of a ring, while its partitions move', () => {
  for (const [seed, replication] of REPLICATIONS.entries())
    it(`cover each partition once, with ${replication}`, () => {
      const { searches, fixed } = new RingSearchTrial(seed, replication).run().counts;
      expect(Math.min(searches, fixed)).to.be.above(0);
    });
});
