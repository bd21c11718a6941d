/**
 * What one start of a lone store is asked to do: commits of all sizes to the log, changes, jobs and deleted ranges for the tables,
 * reads and long snapshots. Every read is held against a model.
 */
import { invariant } from '../../../src/common/invariant.ts';
import { type Change, type StoredRecord, StoreFailure } from '../../../src/common/store/ordered-store.ts';
import { runTask } from '../../../src/common/task.ts';
import { messageOf } from '../../../src/common/util/thrown.ts';
import type { EngineOptions, StorageEngine } from '../../../src/storage/engine.ts';
import type { MemoryStore } from '../../../src/storage/memory/memory-store.ts';
import type {
  Job,
  JobProgram,
  LongSnapshot,
  TableChange,
  TableStore,
} from '../../../src/storage/table-store.ts';
import type { World } from '../world.ts';
import { type CommitHistory, differingKeys } from './commit-history.ts';
import { allOf, changeOf, commitNow, type Reader, storeWith } from './records.ts';

export const LOG_KEY_LETTER = 'l';

/** Both stores keep a count of the log's commits here. The tables get only what the log has reported as done. */
export const POSITION = Buffer.from('position');

export const positionIn = (store: Reader): number => Number(store.get(POSITION)?.toString() ?? 0);

const GROUPS = 4;
const KEYS_A_GROUP = 12;

const logKey = (number: number): Buffer => Buffer.from(`${LOG_KEY_LETTER}${String(number).padStart(8, '0')}`);
const tableKey = (group: number, number: number | string): Buffer => Buffer.from(`t${group}/${number}`);

type Rewrite = readonly { readonly key: Uint8Array; readonly value?: Uint8Array }[];

/** A job makes the changes of its plan, and its result is what the keys held before. */
export const REWRITES: JobProgram = {
  workOf(plan: Rewrite) {
    const keys = plan.map(({ key }) => Buffer.from(key));
    const result: (string | undefined)[] = [];
    return {
      result,
      read(tree) {
        tree.expect(() => keys);
        for (const key of keys) result.push(tree.get(key)?.toString());
      },
      write: (tree) =>
        plan.forEach(({ value }, at) =>
          value === undefined ? tree.remove(keys[at]) : tree.put(keys[at], Buffer.from(value)),
        ),
    };
  },
  memoryOf: () => [],
  isIntact: () => true,
  newAudit: () => ({ take: () => true, result: undefined }),
};

export interface WorkloadParts {
  readonly world: World;
  readonly engine: StorageEngine;
  readonly options: EngineOptions;
  readonly log: CommitHistory;
  readonly tables: CommitHistory;
  readonly kernel: { readonly isAlive: boolean };
}

export class StoreWorkload {
  /** The number of the last commit that the log has reported as done. */
  logDone: number;
  /** How many commits are not done yet. */
  open = 0;
  readonly #parts: WorkloadParts;
  /** The tables after all commits so far. */
  readonly #latest: MemoryStore;
  /** For each group of keys, how many commits are not done yet. */
  readonly #changing = new Array<number>(GROUPS).fill(0);
  #position: number;
  #snapshot: { readonly store: LongSnapshot; readonly records: readonly StoredRecord[] } | undefined;

  constructor(parts: WorkloadParts) {
    this.#parts = parts;
    this.logDone = parts.log.durableCount;
    this.#latest = storeWith(allOf(parts.tables.durable));
    this.#position = positionIn(parts.engine);
  }

  act(): void {
    const { world } = this.#parts;
    const group = world.between(0, GROUPS - 1);
    const dice = world.between(1, 20);
    if (world.chance(20)) this.#parts.engine.release(false);
    // The process may have crashed in one of that call's system calls.
    if (!this.#parts.kernel.isAlive) return;
    if (dice <= 10) this.#append();
    else if (dice <= 12) this.#rewrite(group);
    else if (dice === 13) this.#clear(group);
    else if (dice === 14) this.#notePosition(group);
    else if (dice === 15) this.#readSnapshot();
    else if (dice === 16) this.#flush();
    else this.#read(group);
  }

  #value(bytesMax: number): Buffer {
    const { world } = this.#parts;
    return Buffer.alloc(world.between(0, bytesMax), `${world.between(0, 1e9)} `);
  }

  #append(): void {
    const { world, engine, log, options } = this.#parts;
    const position = (this.#position += 1);
    const changes: Change[] = [
      changeOf(POSITION, Buffer.from(`${position}`)),
      changeOf(logKey(position), this.#value(world.pick([30, 300, 1_000, 1_000, 6_000]))),
    ];
    if (world.chance(20))
      changes.push(changeOf(Buffer.from('small'), world.chance(50) ? this.#value(99) : undefined));
    if (world.chance(options.logLetter === undefined ? 70 : 15))
      changes.push({
        kind: 'delete-range',
        from: logKey(0),
        to: logKey(Math.max(0, position + 1 - world.between(0, 8))),
      });
    const number = log.add(changes);
    this.open += 1;
    engine.commit(changes, () => {
      invariant(number === this.logDone + 1, 'commits are reported in order, and once');
      invariant(positionIn(engine) === position, 'a commit is visible when it is reported, and no later one');
      this.open -= 1;
      this.logDone = number;
      if (options.durability === 'fsync') log.confirm(number);
    });
  }

  #flush(): void {
    const { engine, log } = this.#parts;
    const number = log.durableCount + log.pendingCount;
    const onError = (error: unknown): void => invariant(error instanceof StoreFailure, messageOf(error));
    runTask(engine.flush(), onError, () => log.confirm(number));
  }

  #rewrite(group: number): void {
    const { world } = this.#parts;
    const changes = Array.from({ length: KEYS_A_GROUP }, (_, number) => tableKey(group, number))
      .filter(() => world.chance(70))
      .map((key) => changeOf(key, world.chance(80) ? this.#value(400) : undefined));
    this.#commitTables(group, changes, world.chance(70) ? [this.#jobOf(group, changes)] : changes);
  }

  #jobOf(group: number, changes: readonly Change[]): Job {
    const expected = JSON.stringify(changes.map(({ key }) => this.#latest.get(key)?.toString()));
    return {
      kind: 'job',
      plan: changes.map(({ key, value }) => ({ key: new Uint8Array(key), value })),
      memory: [],
      keys: changes.length,
      bytes: 0,
      isAlone: this.#changing[group] > 0,
      mayChange: (key) => changes.some((change) => change.key.equals(key)),
      onResult: (result) =>
        invariant(JSON.stringify(result) === expected, 'a job reads what the commits before it have written'),
    };
  }

  #clear(group: number): void {
    this.#commitTables(group, [
      { kind: 'delete-range', from: tableKey(group, ''), to: tableKey(group, 'z') },
    ]);
  }

  #notePosition(group: number): void {
    this.#commitTables(group, [changeOf(POSITION, this.#parts.engine.get(POSITION))]);
  }

  #commitTables(group: number, changes: readonly Change[], given: readonly TableChange[] = changes): void {
    const { engine, tables } = this.#parts;
    const number = tables.add(changes);
    commitNow(this.#latest, changes);
    this.open += 1;
    this.#changing[group] += 1;
    engine.tables.commit(given, () => {
      this.open -= 1;
      this.#changing[group] -= 1;
      tables.confirm(number);
    });
  }

  /** Keys that are being changed may show either value, but must not be taken for damaged. */
  #read(group: number): void {
    const { world, engine } = this.#parts;
    const key = tableKey(group, world.between(0, KEYS_A_GROUP - 1));
    const limit = { records: world.between(1, KEYS_A_GROUP), bytes: Infinity };
    const readsOf = (store: TableStore): string => {
      const range = [key, tableKey(group, 'z'), limit] as const;
      const records = [
        { key, value: store.get(key) },
        ...store.range(...range),
        ...store.checkedRange(...range),
      ];
      store.prefetchScan(...range)?.isDone();
      return `${store.has(key)} ${records.map((one) => `${one.key}=${one.value}`).join()}`;
    };
    const found = readsOf(engine.tables);
    invariant(this.#changing[group] > 0 || found === readsOf(this.#latest), 'reads show what is done');
  }

  #readSnapshot(): void {
    const { world, engine } = this.#parts;
    if (this.#snapshot === undefined) {
      const now = engine.tables.snapshot();
      this.#snapshot = { store: engine.tables.longSnapshot(() => true), records: allOf(now) };
      return now.close();
    }
    const { store, records } = this.#snapshot;
    invariant(store.failure === undefined, `a long snapshot was not kept: ${store.failure}`);
    invariant(differingKeys(records, allOf(store)).length === 0, 'a long snapshot shows no later commit');
    if (world.chance(80)) return;
    store.close();
    this.#snapshot = undefined;
  }
}
