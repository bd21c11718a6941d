import { expect } from 'chai';

import { REPLICATIONS } from '../../src/common/replication.ts';
import { SearchTrial } from './searches.ts';

describe('searches at every machine, through faults and rebuilds', () => {
  for (const [seed, replication] of REPLICATIONS.entries())
    it(`find what the documents say, with ${replication}`, () => {
      const { counts } = new SearchTrial(seed, replication).run();
      const { searches, own, expired, counted, cursors, drops, nearest } = counts;
      expect(Math.min(searches, own, expired, counted, cursors, drops, nearest)).to.be.above(0);
    });
});
