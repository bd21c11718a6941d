/** The commits of one start of a simulated slave, on their way to its directory. They are timed as in production. */
import type { Change } from '../../src/common/store/ordered-store.ts';
import { LOG_LETTER } from '../../src/slave/log/store-layout.ts';
import type { StoreName } from '../../src/slave/state.ts';
import { CommitWatch, costOf } from '../../src/slave/tables/commit-watch.ts';
import { damagedTables } from './damaged-tables.ts';
import type { Directory } from './disk.ts';
import type { Process } from './process.ts';
import type { Happening, SlaveStepsDeps } from './slave-steps.ts';
import type { TableStore } from '../../src/storage/table-store.ts';

export interface Committing {
  readonly process: Process;
  readonly directory: Directory;
  feed(happening: Happening): void;
}

export class SlaveCommits {
  readonly watch = new CommitWatch();
  /** The disk calls the next record of the log durable, does not keep it, and does nothing more. Then this is called. */
  onFalseFlush: (() => void) | undefined;
  readonly #slave: Committing;
  readonly #deps: SlaveStepsDeps;
  /** The store has found damage in its tables, and drops their commits. */
  #hasFoundDamage = false;

  constructor(slave: Committing, deps: SlaveStepsDeps) {
    this.#slave = slave;
    this.#deps = deps;
  }

  commit(store: StoreName, changes: readonly Change[]): void {
    const { directory, process } = this.#slave;
    const disk = directory.storeOf(store);
    const bytes = costOf(changes);
    const isFirst = disk.pending === 0;
    const done = (): void => {
      this.#deps.stored(changes);
      this.watch.done(store, bytes, process.clock.monotonic());
      this.#slave.feed({ kind: 'durable', store });
    };
    this.watch.begun(store, bytes, process.clock.monotonic());
    if (store === 'tables' && this.#hasFoundDamage) return;
    disk.commit(changes, done);
    const then = isFirst && changes.some(isOfLog) ? this.#takeFalseFlush() : undefined;
    process.in(directory.commitMs(store, process.world) + process.diskDelayMs, () => {
      if (disk.pending > 0 && !directory.isHeld) disk.completeNext();
      if (then === undefined) return;
      done();
      then();
    });
  }

  /** As the slave reads them. */
  tables(): TableStore {
    const { directory } = this.#slave;
    return damagedTables(directory.tables, {
      damaged: () => directory.damagedRecord,
      found: (why) => this.#onDamage(why),
      isDroppingCommits: () => this.#hasFoundDamage && directory.tables.pending === 0,
    });
  }

  /** A disk that is only slow now and then, or whose process stood still, is not taken for one that hangs. */
  isHung(windowMs: number): boolean {
    const { directory, process } = this.#slave;
    if (process.diskDelayMs === 0) return directory.isStuck(process.world);
    return this.watch.isHung(process.clock.monotonic(), windowMs);
  }

  #onDamage(why: string): void {
    if (this.#hasFoundDamage) return;
    this.#hasFoundDamage = true;
    this.#slave.process.in(0, () => this.#slave.feed({ kind: 'damaged', why }));
  }

  #takeFalseFlush(): (() => void) | undefined {
    const then = this.onFalseFlush;
    this.onFalseFlush = undefined;
    if (then !== undefined) this.#slave.directory.isHeld = true;
    return then;
  }
}

const isOfLog = (change: Change): boolean =>
  change.kind === 'put' && change.key.toString('latin1', 0, 1) === LOG_LETTER;
