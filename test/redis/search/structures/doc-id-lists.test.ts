import { expect } from 'chai';

import {
  allDocIds,
  restricted,
  unionOf,
  without,
} from '../../../../src/redis/search/structures/doc-id-lists.ts';
import { finished, forSeeds, scopeOf, upTo } from './scopes.ts';

describe('lists of rows', () => {
  for (const [end, runs] of [
    [0, 1],
    [70, 60],
    [34_000, 4],
  ]) {
    it(`are combined as sets are, in an index of ${end} rows that has grown since`, () => {
      forSeeds(runs, (draw) => {
        const some = (docIds: number[], oneIn = [1, 3, 6, 50][draw(4)]) =>
          docIds.filter(() => draw(oneIn) === 0);
        const visible = some(upTo(end));
        const scope = scopeOf(end, visible);
        const [a, b, among] = [upTo(end + 40), upTo(end + 40), visible].map(
          (docIds) => new Uint32Array(some(docIds)),
        );
        const [inA, inB] = [a, b].map((docIds) => Set.prototype.has.bind(new Set(docIds)));
        expect(finished(allDocIds(scope)).join()).to.equal(visible.join());
        expect(finished(restricted(a, undefined, scope)).join()).to.equal(visible.filter(inA).join());
        expect(finished(restricted(a, among, scope)).join()).to.equal(among.filter(inA).join());
        expect(finished(without(a, b, scope)).join()).to.equal(a.filter((docId) => !inB(docId)).join());
        const either = upTo(end).filter((docId) => inA(docId) || inB(docId));
        expect(finished(unionOf([a, b], scope)).join()).to.equal(either.join());
      });
    });
  }
});
