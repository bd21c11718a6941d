/** The store's thread in the simulation: the real jobs, some time after they were asked for, on transactions that nest as LMDB's do. */
import type { Change } from '../../../src/common/store/ordered-store.ts';
import type { Task } from '../../../src/common/task.ts';
import { StoreJobs, type ThreadLmdb } from '../../../src/storage/lmdb/jobs.ts';
import type { JobReply, JobRunner, Trust } from '../../../src/storage/lmdb/lmdb.ts';
import { pause } from '../../../src/storage/platform.ts';
import type { Job } from '../../../src/storage/table-store.ts';
import { mappedReads, SimulatedLmdbFile } from './lmdb-reads.ts';
import type { LmdbParts } from './lmdb.ts';
import { changeOf } from './records.ts';

const MDB_TXN_FULL = -30_788;

export class SimulatedJobThread implements JobRunner {
  readonly isOutdated = false;
  progress = 0;
  readonly #parts: LmdbParts;
  readonly #commit: (changes: readonly Change[]) => void;
  readonly #jobs: StoreJobs;
  /** The changes of the transaction that is open. */
  #open: Change[] | undefined;

  constructor(parts: LmdbParts, commit: (changes: readonly Change[]) => void) {
    const { data, paging, sizes, program } = parts;
    const lmdb: ThreadLmdb = {
      file: new SimulatedLmdbFile(parts),
      paging,
      nesting: sizes.nesting,
      mayRefuseMemory: () => sizes.mayRefuseMemory,
      get: mappedReads(data.records, parts).get,
      endRead: () => undefined,
      transact: (write) => (this.#open === undefined ? this.#transact(write) : this.#transactChild(write)),
      change: (key, value) => this.#open.push(changeOf(key, value)),
    };
    this.#parts = parts;
    this.#commit = commit;
    this.#jobs = new StoreJobs(lmdb, program);
  }

  start(): boolean {
    return true;
  }

  *read(jobs: readonly Job[], { hasIndex, isSuspect }: Trust): Task<JobReply> {
    const { counts } = this.#parts;
    // As for a real thread, plans are copied, and their memory is taken from the sender.
    const transfer = jobs.flatMap(({ memory }) => memory);
    const plans = structuredClone(
      jobs.map(({ plan }) => plan),
      { transfer },
    );
    counts.jobsRun += jobs.length;
    if (!hasIndex) counts.readsWithoutIndex += 1;
    yield* this.#travel();
    this.progress += 1;
    return this.#jobs.read(plans, { hasIndex, isSuspect });
  }

  *write(): Task<JobReply> {
    yield* this.#parts.kernel.waitFor('pages');
    const reply = this.#jobs.write();
    yield* this.#travel();
    return reply;
  }

  close(): Task {
    this.#jobs.close();
    return this.#travel();
  }

  #travel(): Task {
    const { loop, process } = this.#parts.kernel;
    return pause(loop, process.world.between(1, 30) / 10);
  }

  #transact(write: () => void): void {
    this.#open = [];
    try {
      write();
      this.#commit(this.#open);
    } finally {
      this.#open = undefined;
    }
  }

  /** If `malloc` fails, the library does not notice that the child has not begun, and commits the parent in its place. */
  #transactChild(write: () => void): void {
    const { kernel, sizes, counts } = this.#parts;
    const { world } = kernel.process;
    counts.nestedTransactions += 1;
    write();
    if (world.chance(2)) throw Object.assign(new Error('MDB_TXN_FULL'), { code: MDB_TXN_FULL });
    if (sizes.mayRefuseMemory && world.chance(20)) this.#commit(this.#open.splice(0));
  }
}
