import { expect } from 'chai';

import { DATABASES_MAX, key, keyIn, nameOf } from '../../../src/common/ids.ts';
import { KeyMap } from '../../../src/common/util/key-map.ts';
import { UNSWAPPED } from '../../../src/redis/keyspace/database-map.ts';
import type { Changed, Committed, Entry } from '../../../src/redis/keyspace/entry.ts';
import { type FlushLimits, flushPlanOf, type FlushTarget } from '../../../src/redis/keyspace/flush-plan.ts';
import { NEVER } from '../../../src/redis/keyspace/time.ts';

const ENTRY: Entry = { value: Buffer.from('value'), isCollection: false, expiresAt: NEVER };

const named = (name: string, database = 0) => keyIn(database, key(Buffer.from(name)));

/** Database 0 has `a` and `b` in the table. Uncommitted writes have deleted `a`, and added `c` and those of `more`. */
function targetOf(
  more: readonly number[] = [],
  selectable = 16,
  databases = (): number[] => [0],
): FlushTarget {
  const changed: Changed = new KeyMap();
  changed.set(named('a'), undefined);
  for (const database of [0, ...more]) changed.set(named('c', database), ENTRY);
  const entriesIn = () => ['a', 'b'].map((name) => [named(name), ENTRY] as const);
  const committed = { databases, entriesIn } as unknown as Committed;
  return { keys: { committed, changed }, databases: [0], map: UNSWAPPED, selectable };
}

const upTo = (records: number, bytes = 100) => ({ records, bytes });

function wayOf(target: FlushTarget, limits: FlushLimits): string | undefined {
  const plan = flushPlanOf(target, limits);
  return plan?.kind === 'delete' ? plan.keys.map(nameOf).sort().join() : plan?.kind;
}

describe('the plan of a flush', () => {
  it('deletes a few keys, committed or not, without counting any', () => {
    const target = targetOf([1], 16, () => expect.fail('the keys were counted'));
    expect(wayOf(target, { beforeTable: upTo(2), mayReplaceTable: true })).to.equal('b,c');
    expect(wayOf(target, { beforeDiscard: upTo(2) })).to.equal('b,c');
  });

  it('takes a new table for more keys or bytes, unless another database has a key', () => {
    for (const beforeTable of [upTo(1), upTo(2, 11)]) {
      const limits = { beforeTable, mayReplaceTable: true, beforeDiscard: upTo(2) };
      expect([wayOf(targetOf(), limits), wayOf(targetOf([1]), limits)]).to.deep.equal(['replace', 'b,c']);
    }
  });

  it('discards a database that is too large to delete', () => {
    expect(wayOf(targetOf(), { beforeDiscard: upTo(1), withoutSpare: upTo(2) })).to.equal('discard');
  });

  it('deletes more if no database is spare, and finds no way above that', () => {
    const target = targetOf([1], DATABASES_MAX);
    const ways = [2, 1].map((records) => wayOf(target, { withoutSpare: upTo(records) }));
    expect(ways).to.deep.equal(['b,c', undefined]);
  });
});
