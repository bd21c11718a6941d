/** Sorted sets with long members that begin alike. An earlier version has made their trees one higher with each member. */
import { expect } from 'chai';

import { encodeCollection } from '../../../../src/redis/datatypes/collection.ts';
import { isHidden, key, type Key } from '../../../../src/common/ids.ts';
import { Failure } from '../../../../src/common/reply.ts';
import { WriteSet } from '../../../../src/redis/keyspace/write-set.ts';
import { abandonment, pageKey } from '../../../../src/redis/keyspace/pages/write-set-pages.ts';
import { rootsAt } from '../../../../src/redis/keyspace/pages/large.ts';
import { emptyPage, insertBranch } from '../../../../src/redis/keyspace/pages/page.ts';
import { partOfEntry } from '../../../../src/redis/keyspace/pages/whole-collection.ts';
import { typeOfRecord } from '../../../../src/redis/datatypes/table.ts';
import { rankOf } from '../../../../src/redis/datatypes/zset/ranks.ts';
import { argsOf, expectTalk, Model, textOf } from '../../datatypes/model.ts';

const Z = key(Buffer.from('z'));
const DAMAGED = 'ERR this key is damaged and cannot be read: it can be deleted or replaced';

const memberOf = (number: number, bytes = 600): string => 'a'.repeat(bytes) + String(1_000 + number);

const hiddenIn = ({ entries }: Model): readonly Key[] => [...entries.keys()].filter(isHidden);

/** Removes the pages below these, as their owner does by and by. */
function sweep(model: Model, roots: readonly string[]): void {
  for (let effects = roots.map(abandonment); effects.length > 0;) {
    const writeSet = new WriteSet(model);
    for (const effect of effects)
      if (effect.kind === 'delete') model.entries.delete(effect.key);
      else writeSet.removePage(effect.key);
    effects = [...writeSet.effects];
  }
}

/** `z` has two members, each at the end of a row of so many pages with one branch. */
function withHeight(height: number): Model {
  const model = Object.assign(new Model(), { recordBytes: 0 });
  expectTalk(`ZADD z 0 ${memberOf(0)} 0 ${memberOf(1)} → 2`, model);
  const [, root = ''] = rootsAt(model.find(Z));
  sweep(model, [root]);
  const write = (id: string, bytes: Buffer, level: number): void => {
    const value = Buffer.concat([Buffer.of(level % 256), bytes.subarray(1)]);
    model.entries.set(pageKey(id), { value, isCollection: false, expiresAt: 0 });
  };
  const top = emptyPage(root, 1, 1).items;
  for (const side of [0, 1]) {
    const low = rankOf(0, Buffer.from(memberOf(side)));
    const idAt = (level: number): string => `${side}${String(level).padStart(7, '0')}`;
    for (let level = 0; level < height; level += 1) {
      const { items } = emptyPage('', Math.min(level, 1), 1);
      if (level === 0) items.put(0, 0, [low]);
      else insertBranch(items, 0, { id: idAt(level - 1), count: 1, low });
      write(idAt(level), items.encoded(), level);
    }
    insertBranch(top, side, { id: idAt(height - 1), count: 1, low });
  }
  write(root, top.encoded(), height);
  return model;
}

describe('a sorted set of long members that begin alike', () => {
  it('takes four of 1,100 bytes at once', () => {
    const pairs = [1, 2, 3, 4].map((number) => `0 ${memberOf(number, 1_100)}`);
    expectTalk(`ZADD z ${pairs.join(' ')} → 4\nZRANK z ${memberOf(3, 1_100)} → 2`);
  });

  it('takes hundreds one by one, on few more pages than they are', () => {
    const model = new Model();
    for (let number = 0; number < 300; number += 1) expectTalk(`ZADD z 0 ${memberOf(number)} → 1`, model);
    expectTalk(`ZRANGE z 257 257 → ["${memberOf(257)}"]`, model);
    expect(hiddenIn(model).length).to.be.below(700);
  });

  it('is read and changed in a tree of the greatest height', () => {
    const model = withHeight(255);
    for (let number = 2; number < 40; number += 1) expectTalk(`ZADD z 0 ${memberOf(number)} → 1`, model);
    expectTalk(
      `
      ZRANK z ${memberOf(30)} → 30
      ZREM z ${memberOf(0)}   → 1
      ZRANGE z 0 1            → ["${memberOf(1)}" "${memberOf(2)}"]
    `,
      model,
    );
  });

  for (const height of [256, 257, 300, 600])
    it(`is refused if its height of ${height} has overflowed, and its pages can be removed`, () => {
      const model = withHeight(height);
      for (const line of ['ZRANGE z 0 0', 'ZADD z 1 a', 'ZPOPMAX z', 'ZSCORE z a', 'DUMP z', 'COPY z y'])
        expect(textOf(model.answer(argsOf(line))), line).to.equal(DAMAGED);
      const entry = model.find(Z);
      const part =
        entry && partOfEntry(entry, { from: 0, bytes: 1 }, (name) => model.find(name), typeOfRecord);
      expect(part).to.be.instanceOf(Failure);
      expectTalk('DEL z → 1', model);
      sweep(model, rootsAt(entry));
      expect(hiddenIn(model)).to.deep.equal([]);
    });
});

describe('a score of zero with a sign, as dumps have it', () => {
  it('is zero on pages', () => {
    const model = Object.assign(new Model(), { recordBytes: 0 });
    const value = encodeCollection({
      type: 'zset',
      isOutgrown: true,
      texts: argsOf('a b'),
      scores: [-1, -0],
    });
    model.entries.set(Z, { value, isCollection: true, expiresAt: 0 });
    expectTalk(
      `
      ZADD z 1 c                → 1
      ZRANGE z 0 -1 WITHSCORES  → [["a" -1] ["b" 0] ["c" 1]]
      ZINCRBY z 2 b             → 2
    `,
      model,
    );
  });
});
