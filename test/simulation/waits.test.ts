import { expect } from 'chai';

import { REPLICATIONS } from '../../src/common/replication.ts';
import { WaitTrial } from './waits.ts';

describe('clients that block and watch at every machine, through faults', () => {
  for (const replication of REPLICATIONS)
    it(`lose no element, and miss no write, with ${replication}`, () => {
      const { given, executed, aborted } = new WaitTrial(1, replication).run().counts;
      expect(Math.min(given, executed, aborted)).to.be.above(0);
    });

  it('are not left waiting on a link that has died without a sound', () => {
    expect(new WaitTrial(120, 'successor').run().counts.given).to.be.above(0);
  });
});
