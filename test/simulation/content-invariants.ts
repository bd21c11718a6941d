/**
 * Invariants (invariants) about what stores hold, whoever has to read it one day.
 *
 *     one content        tables of one partition that are filled up to the same entry hold the same
 *     members are whole  who is in a list that an owner grew holds, durably, everything that is committed there
 *     no own ruin        a store that nobody has damaged is never found broken
 */
import type { Key, Partition, SlaveId } from '../../src/common/ids.ts';
import { invariant } from '../../src/common/invariant.ts';
import { decodeRecord, keyOfRecord, type StoredValue } from '../../src/slave/tables/record.ts';
import { EMPTY } from '../../src/common/util/empty.ts';
import { effectsOf, isFlush } from '../../src/slave/log/entry.ts';
import { type LoggedEffect, patched } from '../../src/slave/log/patch.ts';
import type { Replica } from '../../src/slave/replication/replica.ts';
import {
  dataKey,
  dataSpan,
  partitionOfTable,
  type TableId,
  tableOfKey,
} from '../../src/slave/log/store-layout.ts';
import { lookup } from '../../src/slave/tables/tables.ts';
import { checkFieldNotes, checkPages } from './page-invariants.ts';
import type { SlaveProcess } from './slave.ts';
import { checkGenerations } from './table-invariants.ts';

const EVERYTHING = { records: 1_000_000, bytes: 1 << 30 };

export class ContentInvariants {
  readonly #slaves: ReadonlyMap<SlaveId, SlaveProcess>;
  /** By partition: what tables that are filled up to an entry hold. */
  readonly #contents: Map<string, string>[] = [];
  /** By store, partition and incarnation: a snapshot is of no one moment, and settled when the log is taken in up to here. */
  readonly #unsettled = new Map<string, number>();

  constructor(slaves: ReadonlyMap<SlaveId, SlaveProcess>) {
    this.#slaves = slaves;
  }

  /** A member's table has been filled further. */
  checkFilled({ id, directory }: SlaveProcess, { partition, role, table }: Replica): void {
    checkGenerations(directory.tables, table);
    if (role.kind === 'learner' || role.kind === 'absent' || table.checkpointed.seq === 0) return;
    if (isJustFlushed(table)) return;
    const unsettled = this.#unsettled.get(tableName(directory.store, partition, table.incarnation)) ?? 0;
    if (table.checkpointed.seq < unsettled) return;
    const contents = (this.#contents[partition] ??= new Map<string, string>());
    const content = `${table.count} records, digest ${table.digest}`;
    const entry = `${table.checkpointed.seq} of epoch ${table.checkpointed.epoch}`;
    const before = contents.get(entry);
    invariant(
      before === undefined || before === content,
      `partition ${partition} up to entry ${entry} is ${before}, and at ${id} ${content}`,
    );
    contents.set(entry, content);
    if (before !== undefined || !table.hasPages) return;
    const records = storedIn(directory, table.id);
    checkPages(partition, records);
    checkFieldNotes(partition, records);
  }

  /** A learner's log has got further. */
  noteLearner({ directory }: SlaveProcess, { partition, table, log }: Replica): void {
    const name = tableName(directory.store, partition, table.incarnation);
    // What it had taken in before it was left out half-way is in its table still, though its log was cut.
    this.#unsettled.set(name, Math.max(log.end.seq, this.#unsettled.get(name) ?? 0));
  }

  /** An owner has adopted a larger list. */
  checkWhole(owner: SlaveProcess, replica: Replica): void {
    const { partition, committed, configuration } = replica;
    for (const { slave, store } of configuration.members) {
      const member = this.#slaves.get(slave);
      if (member === undefined || member === owner || !member.isUp || member.directory.store !== store)
        continue;
      const theirs = member.state.replicas[partition];
      // It lacks what was acknowledged, and is turned away when it registers, or found unfit (I2).
      if (member.directory.isOldCopy) continue;
      // It has persisted something newer: this list will never be in force.
      if (theirs !== undefined && theirs.fence > configuration.epoch) continue;
      const end = theirs?.log.end.seq ?? 0;
      invariant(
        end >= committed,
        `${slave} is a member of partition ${partition} and has ${end} of ${committed}`,
      );
      if (theirs !== undefined) checkHolds(member, theirs, { owner, replica });
    }
  }

  /** What lay in its directory was found broken. */
  checkBroken({ id, directory }: SlaveProcess, why: string): void {
    invariant(
      (directory.damaged ?? directory.damagedRecord) !== undefined,
      `${id} has ruined its own store: ${why}`,
    );
  }
}

/** As when a start has applied a flush. Until its first checkpoint, the new table names that of the old one. */
const isJustFlushed = ({ isStored, checkpointing, exactFrom, checkpointed }: Replica['table']): boolean =>
  (!isStored || checkpointing?.isFirst === true) && exactFrom > checkpointed.seq;

const tableName = (store: string, partition: Partition, incarnation: number): string =>
  `${store}/${partition}/${incarnation}`;

/** Key by key: in its tables' store, or in its log behind what is filled. */
function checkHolds(
  member: SlaveProcess,
  theirs: Replica,
  { owner, replica }: { readonly owner: SlaveProcess; readonly replica: Replica },
): void {
  const { partition, committed, table } = replica;
  // What is committed and not applied yet is in both logs.
  if (table.applied.seq !== committed) return;
  // A chain's tail may have applied, and begun to store, more than its head has heard of.
  const last = Math.max(committed, theirs.table.applied.seq);
  const expectedAt = replayed(
    (name) => lookup(owner.directory.tables, table, name),
    replica,
    committed,
    last,
  );
  const heldAt = replayed(
    (name) => storedAt(member, theirs, name),
    theirs,
    theirs.table.checkpointed.seq,
    last,
  );
  for (const name of keysOf(owner, replica)) {
    const expected = expectedAt(name);
    const held = heldAt(name);
    invariant(
      isSame(expected, held),
      `${member.id} is a member of partition ${partition} and holds ${textOf(held)} for ${name}, not ${textOf(expected)}`,
    );
  }
}

const isSame = (a: StoredValue | undefined, b: StoredValue | undefined): boolean =>
  a === undefined || b === undefined
    ? a === b
    : a.expiresAt === b.expiresAt && a.isCollection === b.isCollection && a.value.equals(b.value);

const textOf = (stored: StoredValue | undefined): string => stored?.value.toString() ?? 'nothing';

function keysOf({ directory }: SlaveProcess, { table }: Replica): ReadonlySet<Key> {
  const { from, to } = dataSpan(table.id);
  const stored = table.hasLeftovers ? [] : directory.tables.range(from, to, EVERYTHING);
  return new Set([...stored.map(keyOfRecord), ...[...table.memtables.values()].map(({ key }) => key)]);
}

export function storedIn({ tables }: SlaveProcess['directory'], id: TableId): Map<Key, StoredValue> {
  const { from, to } = dataSpan(id);
  const records = tables.range(from, to, EVERYTHING);
  return new Map(records.map((record) => [keyOfRecord(record), decodeRecord(record.key, record.value)]));
}

function storedAt({ directory }: SlaveProcess, { table }: Replica, name: Key): StoredValue | undefined {
  const storeKey = dataKey(table.id, name);
  const bytes = table.hasLeftovers ? undefined : directory.tables.get(storeKey);
  return bytes === undefined ? undefined : decodeRecord(storeKey, bytes);
}

type Content = (name: Key) => StoredValue | undefined;

/** The content as of entry `last`, from `base`, which is the content as of entry `baseSeq`. */
function replayed(base: Content, replica: Replica, baseSeq: number, last: number): Content {
  const found = new Map<Key, StoredValue | undefined>();
  let isFlushed = false;
  const heldAt = (name: Key): StoredValue | undefined =>
    isFlushed || found.has(name) ? found.get(name) : base(name);
  for (let seq = baseSeq + 1; seq <= last; seq += 1) {
    const entry = replica.log.entryAt(seq);
    if (entry === undefined) continue;
    isFlushed ||= isFlush(entry);
    if (isFlush(entry)) found.clear();
    for (const effect of effectsOf(entry)) found.set(effect.key, resultOf(effect, heldAt));
  }
  return heldAt;
}

function resultOf(effect: LoggedEffect, heldAt: Content): StoredValue | undefined {
  if (effect.kind !== 'patch') return effect.kind === 'put' ? effect : undefined;
  const value = patched(heldAt(effect.key)?.value ?? EMPTY, effect.value);
  return { value, isCollection: false, expiresAt: effect.expiresAt };
}

/** Whether it was started on a damaged record that it counts among its own: what a wiped table left is read by nobody. */
export function believesDamage({ directory, state }: SlaveProcess): boolean {
  const { damaged } = directory;
  // What lay there may be cleared or written over since.
  if (
    damaged === undefined ||
    directory.storeOf(damaged.store).get(damaged.key)?.equals(damaged.value) !== true
  )
    return false;
  if (damaged.store === 'log') return true;
  const id = tableOfKey(damaged.key);
  const table = state.replicas[partitionOfTable(id)]?.table;
  return table?.id === id && !table.hasLeftovers && !table.isDamaged;
}
