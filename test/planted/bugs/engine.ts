/** Mistakes in the storage engine, which the simulated disk and the simulated LMDB must show. */
import type { Bug } from '../bug.ts';
import { COPYING } from '../worlds.ts';

const DIRECT = 'src/storage/wal/direct-log.ts';
const LOG = 'src/storage/wal/segment-log.ts';
const TABLES = 'src/storage/lmdb/lmdb-tables.ts';

export const engine: readonly Bug[] = [
  {
    name: 'padding-covers-long-append',
    rule: 'I6',
    leavesOut: 'A long append passes a staged direct write, whose padding then overwrites it.',
    isOfStore: true,
    edits: [
      { file: DIRECT, find: '!isNext || !isShort ||', replace: '!isNext ||' },
      { file: DIRECT, find: 'invariant(this.#target === undefined,', replace: 'invariant(true,' },
    ],
  },
  {
    name: 'checkpoint-half-committed',
    rule: 'I6',
    leavesOut:
      'Transactions are nested where malloc may fail, so the library commits a part of a checkpoint.',
    isOfStore: true,
    edits: [{ file: 'src/storage/lmdb/jobs.ts', find: 'lmdb.mayRefuseMemory() ? FLAT : ', replace: '' }],
  },
  {
    name: 'clearing-beside-checkpoint',
    rule: 'I17',
    leavesOut:
      'A clearing shares a transaction with a checkpoint of its table, and leaves those records without their sum.',
    worlds: {
      ...COPYING,
      slaves: 3,
      replicas: 2,
      everyMs: 400,
      troubledMs: 20_000,
      clients: ['direct', 'direct'],
      kinds: ['stalled-tables', 'stalled-tables', 'full-disk', 'full-disk', 'pause', 'drain'],
    },
    edits: [{ file: 'src/slave/tables/clearing.ts', find: '  isAlone: true,\n', replace: '' }],
  },
  {
    name: 'segment-freed-before-its-deletion',
    rule: 'I9',
    leavesOut: 'A segment is reused when its records are deleted, although that deletion is not on disk.',
    isOfStore: true,
    edits: [{ file: LOG, find: 'oldest.logEnd > logStart', replace: 'oldest.logEnd > this.#records.log[0]' }],
  },
  {
    name: 'new-segment-name-not-flushed',
    rule: 'I6',
    leavesOut: 'The directory is not flushed for a new segment, so a power failure takes the file.',
    isOfStore: true,
    edits: [
      { file: 'src/storage/wal/segment-files.ts', find: '    this.#files.flushNames();\n', replace: '' },
    ],
  },
  {
    name: 'found-names-not-flushed',
    rule: 'I3',
    leavesOut: 'A start writes to a segment whose name the last process had not flushed.',
    isOfStore: true,
    edits: [{ file: LOG, find: '    this.#options.platform.files.flushNames();\n', replace: '' }],
  },
  {
    name: 'found-tail-only-flushed',
    rule: 'I3',
    leavesOut: 'A start builds on commits that a failed flush has left in the page cache alone.',
    isOfStore: true,
    edits: [{ file: LOG, find: 'this.#tails.splice(0)', replace: '[]' }],
  },
  {
    name: 'tables-ahead-of-log',
    rule: 'I6',
    leavesOut: 'A transaction of the tables does not wait until the log is on disk.',
    isOfStore: true,
    edits: [{ file: TABLES, find: '      yield* this.#parent.logOnDisk();\n', replace: '' }],
  },
  {
    name: 'deferred-index-not-caught-up',
    rule: 'I16',
    leavesOut: 'The index of a deferred check lacks what was written meanwhile.',
    isOfStore: true,
    edits: [{ file: TABLES, find: '    this.deferredCheck?.noteWritten(written);\n', replace: '' }],
  },
];
