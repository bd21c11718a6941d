/** Long replies in the store: each is written once, and outlasts a restart. */
import { expect } from 'chai';

import { OK, type Reply } from '../../../src/common/reply.ts';
import { createMemoryStore, type MemoryStore } from '../../../src/storage/memory/memory-store.ts';
import type { Change } from '../../../src/common/store/ordered-store.ts';
import { BrokenStore } from '../../../src/common/store/sealed.ts';
import { stamp } from '../../../src/common/time.ts';
import { type Once, onceOfClient } from '../../../src/slave/log/dedup-table.ts';
import { bytesOf } from '../../../src/slave/persistence/commit-watch.ts';
import { longDedupEntriesSpan } from '../../../src/slave/tables/long-dedup-entries.ts';
import { deletionsOf } from '../../../src/slave/tables/clearing.ts';
import { emptyTable, type Table } from '../../../src/slave/tables/tables.ts';
import { recoverTable } from '../../../src/slave/tables/table-recovery.ts';
import { Checkpoint } from '../../../src/slave/tables/checkpoint.ts';
import { P } from '../../support/fakes/slave-bench.ts';

const JOB = Buffer.alloc(100_000, 'j');

const write = (number: number): Once => onceOfClient({ writer: '\xff'.repeat(8), number });

describe('a dedup entry with a long reply', () => {
  let store: MemoryStore;
  let table: Table;

  function commit(changes: readonly Change[]): void {
    store.commit(changes, () => undefined);
    store.completeNext();
  }

  /** Returns how many bytes it writes. */
  function fillTable(): number {
    const begun = new Checkpoint(store, table);
    begun.advance();
    commit(begun.changes);
    begun.finish();
    return bytesOf(begun.changes);
  }

  const answer = (number: number, reply: Reply): void =>
    table.dedupTable.note(write(number), reply, stamp(0), true);

  const stored = (): readonly Buffer[] => {
    const { from, to } = longDedupEntriesSpan(P);
    return store.range(from, to, { records: 10, bytes: Infinity }).map(({ key }) => key);
  };

  beforeEach(() => {
    store = createMemoryStore();
    table = emptyTable(P);
    answer(1, JOB);
    expect(fillTable()).to.be.within(JOB.length, JOB.length + 200);
  });

  it('is not written again with the next checkpoint, also after a restart', () => {
    expect(fillTable()).to.be.below(100);
    table = recoverTable(store, P, 0);
    expect(table.dedupTable.judge(write(1))).to.deep.equal({ kind: 'done', reply: JOB });
    expect(fillTable()).to.be.below(100);
  });

  it('is replaced by the next one, and leaves the store when its replies are short', () => {
    const next = Buffer.alloc(JOB.length, 'n');
    answer(2, next);
    fillTable();
    table = recoverTable(store, P, 0);
    expect(table.dedupTable.judge(write(2))).to.deep.equal({ kind: 'done', reply: next });
    answer(3, OK);
    fillTable();
    expect(stored()).to.deep.equal([]);
  });

  it('goes with its table', () => {
    commit(deletionsOf(table.id));
    expect(stored()).to.deep.equal([]);
  });

  it('is noticed when it is damaged', () => {
    commit(stored().map((key) => ({ kind: 'put', key, value: JOB })));
    expect(() => recoverTable(store, P, 0)).to.throw(BrokenStore, /a dedup table entry of partition 0/);
  });
});
