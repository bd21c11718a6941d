/** Sorted sets in memory. */
import { expect } from 'chai';
import fc from 'fast-check';

import { isOutgrown } from '../../../../src/redis/keyspace/record.ts';
import { stamp } from '../../../../src/common/time.ts';
import { WriteSet } from '../../../../src/redis/keyspace/write-set.ts';
import { nowhere } from '../../../../src/redis/commands/empty-view.ts';
import { CollectionStorage } from '../../../../src/redis/keyspace/collection-storage.ts';
import { type Scored, SortedSet } from '../../../../src/redis/datatypes/zset/sorted-set.ts';

function opened(record?: Buffer): { readonly storage: CollectionStorage; readonly set: SortedSet } {
  const rules = new WriteSet({ ...nowhere(stamp(0)), recordBytes: Infinity });
  const storage = new CollectionStorage(SortedSet.type, record, {
    pages: rules.pages,
    rules,
    notePlanted: () => {},
  });
  return { storage, set: new SortedSet(storage) };
}

const byScore = (a: Scored, b: Scored): number =>
  a.score === b.score ? Buffer.compare(a.member, b.member) : a.score - b.score;

const member = fc.constantFrom('a', 'b', 'c', 'd', 'e', 'f', 'g', '').map((text) => Buffer.from(text));
const score = fc.constantFrom(-Infinity, -1, -0, 0, 0.5, 1, 2, Infinity);
const step = fc.oneof(
  fc.record({ member, score }),
  fc.record({ member, score: fc.constant(undefined) }),
  fc.constant('look' as const),
);

describe('a sorted set', () => {
  it('has the members and the order of a list that is sorted after every change', () => {
    fc.assert(
      fc.property(fc.array(step, { maxLength: 40 }), (steps) => {
        let { storage, set } = opened();
        let list: readonly Scored[] = [];
        for (const each of steps) {
          if (each === 'look') {
            expect(set.members.slice()).to.deep.equal(list);
            ({ storage, set } = opened(set.size > 0 ? storage.save() : undefined));
            continue;
          }
          const others = list.filter((known) => !known.member.equals(each.member));
          if (each.score === undefined) expect(set.delete(each.member)).to.equal(others.length < list.length);
          else set.set(each.member, each.score);
          const added = each.score === undefined ? [] : [{ member: each.member, score: each.score + 0 }];
          list = [...others, ...added].sort(byScore);
          expect(set.size).to.equal(list.length);
        }
        expect(list.map((known) => set.rankOf(known.member))).to.deep.equal([...list.keys()]);
        expect(list.map((known) => set.scoreOf(known.member))).to.deep.equal(
          list.map((known) => known.score),
        );
      }),
    );
  });

  it('is changed only by what makes a difference', () => {
    const { storage, set } = opened();
    expect(set.delete(Buffer.from('a'))).to.equal(false);
    expect(storage.changes).to.equal(0);
    expect(set.set(Buffer.from('a'), -0)).to.equal(true);
    const { changes } = storage;
    expect(set.set(Buffer.from('a'), 0)).to.equal(false);
    expect(storage.changes).to.equal(changes);
    expect(Object.is(set.members.at(0)?.score, 0)).to.equal(true);
  });

  it('has outgrown a listpack with 129 members, or with one of 65 bytes', () => {
    const [many, long] = [opened(), opened()];
    const hasOutgrown = ({ storage }: typeof many): boolean => isOutgrown(storage.save());
    for (let count = 1; count <= 129; count += 1) {
      expect(hasOutgrown(many)).to.equal(false);
      many.set.set(Buffer.from(`${count}`), 0);
    }
    long.set.set(Buffer.alloc(64), 0);
    expect(hasOutgrown(long)).to.equal(false);
    long.set.set(Buffer.alloc(65), 0);
    long.set.delete(Buffer.alloc(65));
    expect([many, long].map(hasOutgrown)).to.deep.equal([true, true]);
  });
});
