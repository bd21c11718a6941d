/** The storage engine alone, on a simulated disk. */
import { expect } from 'chai';

import { newStorageCounts } from './counts.ts';
import { tryStore } from './trial.ts';

const SEEDS = 24;

describe('the storage engine on a simulated disk', () => {
  const counts = newStorageCounts();

  for (let seed = 1; seed <= SEEDS; seed += 1)
    it(`keeps what it has called durable (seed ${seed})`, () => {
      expect(() => tryStore(seed, counts)).to.not.throw();
    });

  it('has met in these seeds what only large stores meet in a server', () => {
    expect(Object.keys(counts).filter((name) => counts[name] === 0)).to.deep.equal([]);
  });

  it('tells the same story of a seed each time', () => {
    const stories = [[], []];
    for (const story of stories) tryStore(7, newStorageCounts(), story);
    expect(stories[0]).to.deep.equal(stories[1]).and.not.be.empty;
  });
});
