import { expect } from 'chai';
import fc from 'fast-check';

import { prng } from '../../../../src/common/util/prng.ts';
import { Finger } from '../../../../src/redis/keyspace/pages/finger.ts';
import { Tree } from '../../../../src/redis/keyspace/pages/tree.ts';
import { StoredPages } from '../../../../src/redis/keyspace/pages/write-set-pages.ts';

/** A page has about ten of them, and some differ only behind the bytes that a loop compares. */
const keyOf = (number: number): Buffer =>
  Buffer.from(`${number >> 2}`.padEnd(100, '.').slice(0, 90) + '.'.repeat(number % 4));

function treeOf(keys: readonly Buffer[], isSorted: boolean): Tree {
  const pages = new StoredPages({ random: prng(1), find: () => undefined, add: () => undefined });
  const elements = (isSorted ? keys.toSorted(Buffer.compare) : keys).map((key) => [key]);
  return Tree.plant(pages, { width: 1, isSorted }, elements);
}

describe('a finger', () => {
  it('finds exactly the keys of its tree, in ascending order and in any other', () => {
    const keys = fc.uniqueArray(fc.nat(300), { size: 'max', maxLength: 200 }).map((all) => all.map(keyOf));
    fc.assert(
      fc.property(keys, keys, fc.boolean(), (stored, sought, isAscending) => {
        const finger = new Finger(treeOf(stored, true));
        treeOf(sought, isAscending).visit({ from: 0, to: sought.length }, (page, from, to) => {
          for (let place = from; place < to; place += 1) {
            const found = finger.find(page, place) ? finger.page.textAt(finger.place) : undefined;
            expect(found).to.deep.equal(stored.find((key) => key.equals(page.textAt(place))));
          }
          return true;
        });
      }),
    );
  });
});
