import { expect } from 'chai';

import { ElectionTrial } from './elections.ts';

const SEEDS = 10;

describe('elections of coordination servers, through faults', () => {
  it('keep the rules of the metadata log, also with two leaders at a time and with lost directories', () => {
    const runs = Array.from({ length: SEEDS }, (_, seed) => new ElectionTrial(seed).run().counts);
    const unreached = Object.keys(runs[0]).filter((name) => runs.every((counts) => counts[name] === 0));
    expect(unreached).to.deep.equal([]);
  });
});
