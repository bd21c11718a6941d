/** Damaged files that are believed. The simulation damages records and not files, so tests of the real store find these. */
import type { Bug } from '../bug.ts';

const LOG_TEST = 'test/system/damage/damaged-log.test.ts';
const TABLES_TEST = 'test/system/damage/damaged-tables.test.ts';

export const files: readonly Bug[] = [
  {
    name: 'flush-not-marked',
    rule: 'I10',
    leavesOut: 'A flush leaves no mark in the file, so a damaged last commit passes for a torn one.',
    test: LOG_TEST,
    edits: [
      {
        file: 'src/storage/wal/segment-log.ts',
        find: '    this.marks.noteLog(this.#flushed);\n',
        replace: '',
      },
    ],
  },
  {
    name: 'no-look-behind-damage',
    rule: 'I10',
    leavesOut: 'The marks in commits behind a damaged one are not read.',
    test: LOG_TEST,
    edits: [
      {
        file: 'src/storage/wal/log-recovery.ts',
        find: 'if (later !== undefined) this.#marks.push(later);',
        replace: '',
      },
    ],
  },
  {
    name: 'empty-tree-is-a-new-store',
    rule: 'I11',
    leavesOut: 'A store without data.mdb is new, whatever its log holds.',
    test: LOG_TEST,
    edits: [
      { file: 'src/storage/migration/log-migration.ts', find: '&& recovery.hasRecords', replace: '&& false' },
    ],
  },
  {
    name: 'pages-not-checked',
    rule: 'I12',
    leavesOut: 'The number and the sizes of the records in a page are believed.',
    test: TABLES_TEST,
    edits: [
      {
        file: 'src/storage/lmdb/page.ts',
        find: 'if (!this.#isPacked()) return',
        replace: 'if (false) return',
      },
    ],
  },
  {
    name: 'miss-believed',
    rule: 'I13',
    leavesOut: 'A key that LMDB does not find is absent, whatever the index says.',
    test: TABLES_TEST,
    edits: [
      {
        file: 'src/storage/integrity/table-reads.ts',
        find: 'if (this.#sources.index.agrees(key, value)) return;',
        replace: 'if (value === undefined || this.#sources.index.agrees(key, value)) return;',
      },
    ],
  },
  {
    name: 'segments-not-read-again',
    rule: 'I14',
    leavesOut: 'A running store does not notice damage in its log.',
    test: LOG_TEST,
    edits: [
      {
        file: 'src/storage/integrity/file-watch.ts',
        find: 'yield* this.#segments.isDamaged(part)',
        replace: 'false',
      },
    ],
  },
  {
    name: 'damaged-log-kept',
    rule: 'I14',
    leavesOut:
      'Records that are damaged on disk are kept for returning members, so a sound slave is damaged.',
    test: 'test/slave/integrity/damage-reports.test.ts',
    edits: [{ file: 'src/slave/log/record-log.ts', find: 'log.soundFrom = log.nextIndex;', replace: '' }],
  },
  {
    name: 'salvaged-store-feeds-a-learner',
    rule: 'K8',
    leavesOut: 'A former member is brought up to date from a WAL that may lack acknowledged writes.',
    test: 'test/slave/migration/source-check.test.ts',
    edits: [{ file: 'src/slave/migration/sender.ts', find: 'if (isSalvaged(host)) return;', replace: '' }],
  },
  {
    name: 'range-without-bounds',
    rule: 'I13',
    leavesOut: 'A damaged key that has left a range is not missed.',
    test: 'test/system/damage/damaged-tables.test.ts',
    edits: [{ file: 'src/storage/integrity/table-reads.ts', find: 'this.#checkBound(to);', replace: '' }],
  },
  {
    name: 'last-copy-deleted',
    rule: 'I15',
    leavesOut: 'Data that was set aside is deleted although a partition has no live member.',
    test: 'test/slave/io/store/set-aside-data.test.ts',
    edits: [
      {
        file: 'src/slave/io/store/set-aside-data.ts',
        find: 'members.some(isSound)',
        replace: 'members.length > 0',
      },
    ],
  },
];
