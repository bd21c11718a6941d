/** The storage engine of one start of a simulated slave, on the disk of its directory. Its commits are timed as in production. */
import { LOG_LETTER } from '../../src/slave/log/store-layout.ts';
import type { State, StoreName } from '../../src/slave/state.ts';
import { CommitWatch, costOf } from '../../src/slave/persistence/commit-watch.ts';
import { TABLE_JOBS } from '../../src/slave/tables/table-jobs.ts';
import { isStalled, stallBytesOf } from '../../src/slave/persistence/write-stall.ts';
import { checkClearing } from './clearing-invariants.ts';
import type { Directory } from './disk.ts';
import type { Process } from './process.ts';
import type { Happening, SlaveStepsDeps } from './slave-steps.ts';
import { checkSums } from './table-invariants.ts';
import { Crash, type DiskConditions, type DiskWork, Kernel } from './storage/kernel.ts';
import type { StorageEngine } from '../../src/storage/engine.ts';
import { drawSizes } from './storage/sizes.ts';
import { invariant } from '../../src/common/invariant.ts';
import type { TableChange } from '../../src/storage/table-store.ts';
import type { Change } from '../../src/common/store/ordered-store.ts';

const FILE_CHECK_MS = 10_000;

/** More than one client makes, so no flush blocks: it could not take any time. */
const SOCKET_READS_A_FLUSH = 10;

export interface StoreUser {
  readonly process: Process;
  readonly directory: Directory;
  readonly state: State;
  feed(happening: Happening): void;
}

export class SlaveStore implements DiskConditions {
  readonly watch = new CommitWatch(() => stallBytesOf(this.#slave.state));
  readonly kernel: Kernel;
  readonly engine: StorageEngine;
  /** The disk calls the next record of the log durable, does not keep it, and does nothing more. Then this is called. */
  onFalseFlush: (() => void) | undefined;
  readonly #slave: StoreUser;
  readonly #deps: SlaveStepsDeps;
  #socketReads = 0;

  constructor(slave: StoreUser, deps: SlaveStepsDeps) {
    const { process, directory } = slave;
    this.#slave = slave;
    this.#deps = deps;
    this.kernel = new Kernel(process, directory.data.volume, this);
    this.engine = directory.data.open({
      kernel: this.kernel,
      sizes: drawSizes(process.world),
      program: TABLE_JOBS,
      counts: deps.counts,
      damaged: () => directory.damagedRecord,
      onTransaction: (changes) => checkSums(directory.tables, changes),
      options: {
        durability: 'fsync',
        logLetter: LOG_LETTER,
        isDirect: process.world.chance(70),
        checkEveryMs: FILE_CHECK_MS,
        isBehind: () => isStalled(slave.state),
        onDamage: (why) => slave.feed({ kind: 'damaged', why }),
        onLogDamage: (why) => invariant(false, `nobody has damaged the store, but ${why}`),
        onFailure(failure) {
          if (!(failure.cause instanceof Crash)) throw failure.cause ?? failure;
        },
      },
    });
  }

  commit(store: StoreName, changes: readonly TableChange[]): void {
    const { process, directory } = this.#slave;
    if (store === 'tables') checkClearing(directory, changes);
    const bytes = costOf(changes);
    const done = (): void => {
      this.#deps.stored(changes);
      this.watch.done(store, bytes, process.clock.monotonic());
      this.#slave.feed({ kind: 'durable', store });
    };
    this.watch.begun(store, bytes, process.clock.monotonic());
    if (store === 'tables') this.engine.tables.commit(changes, done);
    else this.#commitToLog(changes, done);
  }

  /** After the slave's recovery: unless that has met damage, the next start may defer its check again. */
  confirmStart(): void {
    this.rememberDamage();
    this.engine.tables.mark.remove();
  }

  /** If the slave knows of damage, its next start checks all records. */
  rememberDamage(): void {
    if (this.#slave.state.host.damage !== undefined) this.engine.tables.rememberDamage();
  }

  /** A disk that is only slow now and then, or whose process stood still, is not taken for one that hangs. */
  isHung(failureTimeoutMs: number): boolean {
    const { directory, process } = this.#slave;
    if (process.diskDelayMs === 0) return directory.isStuck;
    this.watch.noteProgress(this.engine.tables.jobProgress, process.clock.monotonic());
    return this.watch.isHung(process.clock.monotonic(), failureTimeoutMs);
  }

  after(work: DiskWork, then: () => void): void {
    const { directory, process } = this.#slave;
    // The time of a transaction's pages stands for both of its flushes.
    const ms = work === 'root' ? 1 : directory.flushMs(work) + process.diskDelayMs;
    process.in(ms, () => {
      if (!directory.isHeld) then();
    });
  }

  /** A start always finds space. Trials of a store alone have those that do not. */
  errorOf(call: 'write' | 'flush'): 'ENOSPC' | undefined {
    return call === 'flush' && this.#slave.directory.isFull && this.engine !== undefined
      ? 'ENOSPC'
      : undefined;
  }

  freeBytes(): number {
    return this.#slave.directory.isFull ? 0 : Infinity;
  }

  socketReads(): number {
    return (this.#socketReads += SOCKET_READS_A_FLUSH);
  }

  #commitToLog(changes: readonly Change[], done: () => void): void {
    const { log } = this.#slave.directory.data;
    if (log.pendingCount === 0 && changes.some(isOfLog)) this.#flushFalsely(done);
    const number = log.add(changes);
    this.engine.commit(changes, () => {
      log.confirm(number);
      done();
    });
  }

  #flushFalsely(done: () => void): void {
    const { directory, process } = this.#slave;
    const then = this.onFalseFlush;
    if (then === undefined) return;
    this.onFalseFlush = undefined;
    directory.isHeld = true;
    process.in(directory.flushMs('log'), () => {
      done();
      then();
    });
  }
}

export const isOfLog = (change: Change): change is Change & { readonly kind: 'put' } =>
  change.kind === 'put' && change.key.toString('latin1', 0, 1) === LOG_LETTER;
