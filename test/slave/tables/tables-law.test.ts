/** Tables: through any sequence of writes and fills they read like a dumb map, on disk and off it. */
import { expect } from 'chai';
import fc from 'fast-check';

import { databaseOf, key, type Key, keyIn } from '../../../src/common/ids.ts';
import { DatabaseCounts } from '../../../src/common/database-counts.ts';
import { createMemoryStore, type MemoryStore } from '../../../src/storage/memory/memory-store.ts';
import { stamp } from '../../../src/common/time.ts';
import type { Effect } from '../../../src/redis/keyspace/write-set.ts';
import { ReadCache } from '../../../src/slave/tables/read-cache.ts';
import { expiredKeys } from '../../../src/slave/tables/expired.ts';
import type { StoredValue } from '../../../src/slave/tables/record.ts';
import {
  apply,
  countKeys,
  emptyTable,
  isDirty,
  lookup,
  type Table,
} from '../../../src/slave/tables/tables.ts';
import { recoverTable } from '../../../src/slave/tables/table-recovery.ts';
import { snapshotPart } from '../../../src/slave/tables/snapshot-part.ts';
import { Checkpoint } from '../../../src/slave/tables/checkpoint.ts';
import { entry, put, remove } from '../../support/entries.ts';
import { P } from '../../support/fakes/slave-bench.ts';

/** The longest that is stored as it is, and longer ones that differ only at their end. */
const LONG = [1_024, 1_025, 1_026].map((length) => 'k'.repeat(length)).concat(`${'k'.repeat(1_025)}\xff`);

const NAMES = ['', 'a', 'b', 'bb', 'c', '\0', '\xff', 'long'.repeat(9), ...LONG].flatMap((text) =>
  [0, 1, 200].map((database) => keyIn(database, key(Buffer.from(text, 'latin1')))),
);
const name = fc.constantFrom(...NAMES);
const effect: fc.Arbitrary<Effect> = fc.oneof(
  {
    weight: 3,
    arbitrary: fc
      .tuple(name, fc.string({ maxLength: 3 }), fc.constantFrom(0, 0, 5, 9), fc.boolean())
      .map(([written, value, at, isCollection]) => ({ ...put(written, value, at), isCollection })),
  },
  { weight: 2, arbitrary: name.map(remove) },
);

type Move =
  | { readonly kind: 'write'; readonly effects: readonly Effect[] }
  /** A fill is begun or takes a slice of keys; when it is complete it can become durable. */
  | { readonly kind: 'checkpoint'; readonly keys: number }
  | { readonly kind: 'durable' };

const move: fc.Arbitrary<Move> = fc.oneof(
  {
    weight: 4,
    arbitrary: fc.array(effect, { maxLength: 4 }).map((effects) => ({ kind: 'write' as const, effects })),
  },
  { weight: 3, arbitrary: fc.constantFrom(0, 1, 100).map((keys) => ({ kind: 'checkpoint' as const, keys })) },
  { weight: 2, arbitrary: fc.constant({ kind: 'durable' as const }) },
);

interface Seen {
  readonly value: string;
  readonly isCollection: boolean;
  readonly expiresAt: number;
}

const seen = ({ value, isCollection, expiresAt }: StoredValue): Seen => ({
  value: value.toString('latin1'),
  isCollection,
  expiresAt,
});

class Twin {
  readonly store: MemoryStore = createMemoryStore();
  readonly table: Table = emptyTable(P);
  /** So small that it forgets all the time. */
  readonly cache = new ReadCache(8_192);
  readonly map = new Map<Key, Seen>();
  #begun: Checkpoint | undefined;

  take(one: Move): void {
    if (one.kind === 'write') this.#write(one.effects);
    else if (one.kind === 'checkpoint') this.#advance(one.keys);
    else if (this.store.pending > 0) this.store.completeNext();
  }

  #write(effects: readonly Effect[]): void {
    const seq = this.table.applied.seq + 1;
    apply(this.table, entry(seq, 1, 1, effects), this.cache);
    for (const one of effects) {
      if (one.kind === 'put') this.map.set(one.key, seen(one));
      else this.map.delete(one.key);
    }
  }

  #advance(keys: number): void {
    if (this.table.checkpointing === undefined) this.#begun = new Checkpoint(this.store, this.table);
    const begun = this.#begun;
    begun?.advance(keys);
    if (begun?.isComplete !== true) return;
    this.#begun = undefined;
    this.store.commit(begun.changes, () => {
      begun.finish();
    });
  }

  settle(): void {
    for (let round = 0; round < 3; round += 1) {
      while (this.store.pending > 0) this.store.completeNext();
      if (isDirty(this.table) || this.#begun !== undefined) this.#advance(Infinity);
    }
  }
}

const seenIn = (
  store: MemoryStore,
  table: Table,
  read: (store: MemoryStore, table: Table, name: Key) => StoredValue | undefined = lookup,
): Record<string, unknown> =>
  Object.fromEntries(
    NAMES.flatMap((asked) => {
      const stored = read(store, table, asked);
      return stored === undefined ? [] : [[asked, seen(stored)]];
    }),
  );

const walked = ({ store, table }: Twin, records: number): readonly string[] => {
  const found: string[] = [];
  for (let after: Buffer | undefined, isOver = false; !isOver;) {
    const part = snapshotPart(store, table, after, { records, bytes: 1_000 });
    found.push(...part.records.map((one) => `${one.key}=${one.stored.value.toString('latin1')}`));
    after = part.next;
    isOver = after === undefined;
  }
  return found;
};

describe('a table', () => {
  it('reads, counts and is copied like a map at every moment of its checkpoints', () => {
    fc.assert(
      fc.property(fc.array(move, { maxLength: 14 }), fc.integer({ min: 1, max: 4 }), (moves, records) => {
        const twin = new Twin();
        for (const one of moves) {
          twin.take(one);
          expect(seenIn(twin.store, twin.table)).to.deep.equal(Object.fromEntries(twin.map));
          const cached = seenIn(twin.store, twin.table, (...what) => twin.cache.read(...what));
          expect(cached, 'through the cache').to.deep.equal(Object.fromEntries(twin.map));
          const counts = new DatabaseCounts();
          expect(countKeys(twin.store, twin.table, counts)).to.equal(twin.map.size);
          const sizes = [0, 1, 200]
            .map((number) => [
              number,
              [...twin.map.keys()].filter((held) => databaseOf(held) === number).length,
            ])
            .filter(([, size]) => size !== 0);
          const counted = counts.in({ keys: twin.map.size, expiring: 0 });
          expect(counted.map(([number, { keys }]) => [number, keys])).to.deep.equal(sizes);
          const wanted = [...twin.map].map(([held, { value }]) => `${held}=${value}`);
          expect(walked(twin, records)).to.have.members(wanted).and.have.length(wanted.length);
        }
      }),
    );
  });

  it('is read back from the disk as the map, with a sum that fits, after any sequence of writes and fills', () => {
    fc.assert(
      fc.property(fc.array(move, { maxLength: 14 }), (moves) => {
        const twin = new Twin();
        for (const one of moves) twin.take(one);
        twin.settle();
        const table = recoverTable(twin.store, P, 0);
        expect(seenIn(twin.store, table)).to.deep.equal(Object.fromEntries(twin.map));
        expect(table.count).to.equal(twin.map.size);
        expect(table.applied).to.deep.equal(twin.table.applied);
        expect({ count: table.count, digest: table.digest }).to.deep.equal({
          count: twin.table.count,
          digest: twin.table.digest,
        });
        const withTime = [...twin.map.values()].filter(({ expiresAt }) => expiresAt > 0).length;
        expect([table.expiring, twin.table.expiring]).to.deep.equal([withTime, withTime]);
        const expiring = [...twin.map].filter(([, { expiresAt }]) => expiresAt === 5).map(([held]) => held);
        const found = expiredKeys(twin.store, table, stamp(6), 1_000);
        expect(found).to.have.deep.members(expiring).and.have.length(expiring.length);
      }),
    );
  });

  it('tells what has expired, whatever it was asked before', () => {
    const moment = fc.constantFrom(0, 5, 6, 7).map((ms) => stamp(ms));
    fc.assert(
      fc.property(fc.array(fc.tuple(move, moment), { maxLength: 14 }), (moves) => {
        const twin = new Twin();
        for (const [one, now] of moves) {
          twin.take(one);
          const over = [...twin.map].flatMap(([held, { expiresAt }]) =>
            expiresAt > 0 && expiresAt < now ? [held] : [],
          );
          const found = expiredKeys(twin.store, twin.table, now, 1_000);
          expect(found).to.have.members(over).and.have.length(over.length);
          expect(expiredKeys(twin.store, twin.table, now, 1)).to.have.length(Math.min(1, over.length));
        }
      }),
    );
  });

  it('is, after a crash at any moment, what it was at the last checkpoint that reached the disk', () => {
    fc.assert(
      fc.property(fc.array(move, { maxLength: 14 }), (moves) => {
        const twin = new Twin();
        let begun = {};
        let durable = {};
        for (const one of moves) {
          if (one.kind === 'checkpoint' && twin.table.checkpointing === undefined)
            begun = Object.fromEntries(twin.map);
          if (one.kind === 'durable' && twin.store.pending > 0) durable = begun;
          twin.take(one);
        }
        const survivor = twin.store.crash();
        expect(seenIn(survivor, recoverTable(survivor, P, 0))).to.deep.equal(durable);
      }),
    );
  });
});
