import { expect } from 'chai';

import { REPLICATIONS } from '../../src/common/replication.ts';
import { SearchTrial } from './searches.ts';

describe('searches at every machine, through faults and rebuilds', () => {
  for (const [seed, replication] of REPLICATIONS.entries())
    it(`find what the documents say, with ${replication}`, () => {
      const { searches, own, expired, counted, cursors, drops } = new SearchTrial(seed, replication).run()
        .counts;
      expect(Math.min(searches, own, expired, counted, cursors, drops)).to.be.above(0);
    });
});
