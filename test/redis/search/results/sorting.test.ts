import { expect } from 'chai';

import { sortedPlaces } from '../../../../src/redis/search/results/sorting.ts';
import { DOCS_PER_STEP } from '../../../../src/redis/search/work.ts';
import { accountOf, finished, forSeeds, upTo } from '../structures/scopes.ts';

describe('sorting results', () => {
  it('gives the beginning of a stable sort', () => {
    forSeeds(100, (draw) => {
      const keys = upTo(draw(2 ** draw(12))).map(() => draw(20));
      const count = draw(keys.length + 3);
      const compare = (a: number, b: number): number => (keys[a] ?? 0) - (keys[b] ?? 0);
      const places = finished(sortedPlaces(keys.length, count, compare, accountOf()));
      expect(places.join()).to.equal(upTo(keys.length).sort(compare).slice(0, count).join());
    });
  });

  it('makes a bounded number of comparisons in each step', () => {
    const steps = [0];
    const compare = (a: number, b: number): number => {
      steps[0] = (steps[0] ?? 0) + 1;
      return (a % 97) - (b % 97);
    };
    finished(sortedPlaces(20_000, 5_000, compare, accountOf()), () => steps.unshift(0));
    expect(Math.max(...steps)).to.be.below(3 * DOCS_PER_STEP);
  });
});
