/** Flushes that failed or never came, and are believed. The store is simulated, without a cluster. */
import type { Bug } from '../bug.ts';

const STORE = 'src/storage/wal/group-commit.ts';
const LOG = 'src/storage/wal/segment-log.ts';

export const flushes: readonly Bug[] = [
  {
    name: 'second-flush-believed',
    rule: 'I3',
    leavesOut:
      'After a flush that failed, the log is only flushed again, without what the system has dropped.',
    isOfStore: true,
    edits: [
      {
        file: STORE,
        find: '() => this.#log.writeAgain(all.map(changesOf))',
        replace: '() => this.#log.flush()',
      },
    ],
  },
  {
    name: 'only-last-commits-written-again',
    rule: 'I3',
    leavesOut:
      'After a flush that failed, the last commits are written again, and what was dropped before them is not.',
    isOfStore: true,
    edits: [
      {
        file: LOG,
        find: 'this.#beginSegment({ previous, after }, this.#young, false);',
        replace: 'this.#beginSegment({ previous, after }, [], false);',
      },
    ],
  },
  {
    name: 'root-only-flushed-again',
    rule: 'I6',
    leavesOut: 'The root of a transaction is not written again when its flush has failed.',
    isOfStore: true,
    edits: [
      {
        file: 'src/storage/lmdb/lmdb-roots.ts',
        find: '      this.#write(roots);\n      return',
        replace: '      return',
      },
    ],
  },
  {
    name: 'segment-overwritten-too-soon',
    rule: 'I9',
    leavesOut: 'A file is written from its start before what it held is on disk elsewhere.',
    isOfStore: true,
    edits: [{ file: LOG, find: 'if (isEmpty) this.#free', replace: 'if (isEmpty || true) this.#free' }],
  },
  {
    name: 'lost-end-not-missed',
    rule: 'I9',
    leavesOut: 'A segment counts although the end of the one before it is lost.',
    isOfStore: true,
    edits: [
      {
        file: 'src/storage/wal/segments.ts',
        find: 'if (before === undefined || endOf(before) < next.after) return',
        replace: 'if (before === undefined) return',
      },
    ],
  },
];
