import { expect } from 'chai';

import { allRows, restricted, unionOf, without } from '../../../../src/redis/search/structures/row-lists.ts';
import { finished, forSeeds, scopeOf, upTo } from './scopes.ts';

describe('lists of rows', () => {
  for (const [end, runs] of [
    [0, 1],
    [70, 60],
    [34_000, 4],
  ]) {
    it(`are combined as sets are, in an index of ${end} rows that has grown since`, () => {
      forSeeds(runs, (draw) => {
        const some = (rows: number[], oneIn = [1, 3, 6, 50][draw(4)]) => rows.filter(() => draw(oneIn) === 0);
        const visible = some(upTo(end));
        const scope = scopeOf(end, visible);
        const [a, b, among] = [upTo(end + 40), upTo(end + 40), visible].map(
          (rows) => new Uint32Array(some(rows)),
        );
        const [inA, inB] = [a, b].map((rows) => Set.prototype.has.bind(new Set(rows)));
        expect(finished(allRows(scope)).join()).to.equal(visible.join());
        expect(finished(restricted(a, undefined, scope)).join()).to.equal(visible.filter(inA).join());
        expect(finished(restricted(a, among, scope)).join()).to.equal(among.filter(inA).join());
        expect(finished(without(a, b, scope)).join()).to.equal(a.filter((row) => !inB(row)).join());
        const either = upTo(end).filter((row) => inA(row) || inB(row));
        expect(finished(unionOf([a, b], scope)).join()).to.equal(either.join());
      });
    });
  }
});
