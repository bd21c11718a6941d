/** The table of types, and what a descriptor decides. */
import { expect } from 'chai';

import { key } from '../../../src/common/ids.ts';
import { prng } from '../../../src/common/util/prng.ts';
import type { Effect } from '../../../src/redis/keyspace/entry.ts';
import { stamp } from '../../../src/common/time.ts';
import { nowhere } from '../../../src/redis/commands/empty-view.ts';
import { WriteSet } from '../../../src/redis/keyspace/write-set.ts';
import { OpenCollections } from '../../../src/redis/keyspace/open-collections.ts';
import { List } from '../../../src/redis/datatypes/list/list.ts';
import { COLLECTION_TYPES } from '../../../src/redis/datatypes/table.ts';

/** What becomes of a stored list of one element that is popped. */
function afterLastPop(keepsEmpty: boolean): readonly Effect[] {
  const effects: Effect[] = [];
  const stored = { value: Buffer.of(List.type.code, 0, 1, 0x61), isCollection: true, expiresAt: 0 };
  const opened = new OpenCollections(
    { random: prng(0), find: () => stored, add: (effect) => effects.push(effect) },
    new WriteSet(nowhere(stamp(0))),
    undefined,
  );
  const type = { ...List.type, keepsEmpty };
  new List(opened.open(key('l'), type).storage).pop('left', 1);
  opened.writeAll();
  return effects;
}

describe('COLLECTION_TYPES', () => {
  it('keep the codes with which they are stored', () => {
    const codes = Object.fromEntries(COLLECTION_TYPES.map(({ name, code }) => [name, code]));
    expect(codes).to.include({
      hash: 1,
      list: 2,
      set: 3,
      zset: 4,
      'ReJSON-RL': 7,
      'MBbloom--': 8,
      'TSDB-TYPE': 9,
      vectorset: 10,
      trietype0: 11,
    });
  });

  it('lose their key with the last element, unless they keep empty collections', () => {
    expect(afterLastPop(false)).to.deep.equal([{ kind: 'delete', key: 'l', isEmptied: true }]);
    expect(afterLastPop(true)).to.deep.equal([
      { kind: 'put', key: 'l', value: Buffer.of(List.type.code, 0), isCollection: true, expiresAt: 0 },
    ]);
  });
});
