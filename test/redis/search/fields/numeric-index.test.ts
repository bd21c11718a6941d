import { expect } from 'chai';

import { NumericIndex } from '../../../../src/redis/search/fields/numeric-index.ts';
import { accountOf, finished, forSeeds, scopeOf, upTo } from '../structures/scopes.ts';

const DOC_IDS = 5_000;

describe('a numeric index', () => {
  for (const spread of [3, 10_000]) {
    it(`finds what a scan finds among ${spread} numbers, while it grows`, () => {
      forSeeds(2, (draw) => {
        const number = (): number => [-Infinity, Infinity, -0][draw(15)] ?? (draw(spread) - 1) / 2;
        const index = new NumericIndex(accountOf());
        const model = upTo(DOC_IDS).map(() => upTo(draw(4)).map(number));
        model.forEach((values, docId) => values.length > 0 && finished(index.add(docId, values)));
        const visible = upTo(DOC_IDS).filter(() => draw(9) > 0);
        let next = DOC_IDS;
        const grow = (): void => finished(index.add(next++, upTo(300).map(number)));
        for (const turn of upTo(30)) {
          const range = { min: number(), max: number(), includesMin: draw(2) > 0, includesMax: draw(2) > 0 };
          const fits = (value: number): boolean =>
            (value > range.min || (range.includesMin && value === range.min)) &&
            (value < range.max || (range.includesMax && value === range.max));
          const among = turn % 2 ? undefined : new Uint32Array(visible.filter(() => draw(turn + 1) === 0));
          const expected = (among ?? visible).filter((docId) => model[docId].some(fits));
          expect(finished(index.match(range, among, scopeOf(DOC_IDS, visible)), grow).join()).to.equal(
            expected.join(),
          );
          expect(index.estimate(range)).to.be.at.least(expected.length);
        }
      });
    });
  }
});
