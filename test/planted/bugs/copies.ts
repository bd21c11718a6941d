/** Backups, moves and archives of a ring, without a part of A12 to A14, or T1. */
import type { Bug } from '../bug.ts';

const OWNER = 'test/slave/serving/backup/cut.test.ts';
const READER = 'test/transfer/snapshot/joint-snapshots.test.ts';
const ARCHIVER = 'test/archive/cuts.test.ts';
const DUMP = 'test/archive/consistent-cut.test.ts';

const NOTING = 'src/slave/serving/backup/cut.ts';
const CUTS = 'src/archive/cuts.ts';
const CUT = 'src/archive/consistent-cut.ts';

export const copies: readonly Bug[] = [
  {
    name: 'cut-shows-later-writes',
    rule: 'A12',
    leavesOut: 'A backup has the value that a key got after the cut.',
    test: OWNER,
    edits: [{ file: 'src/slave/tables/pinned-memtables.ts', find: 'pin.replaced.get(row) ?? ', replace: '' }],
  },
  {
    name: 'cut-shares-an-outdated-snapshot',
    rule: 'A12',
    leavesOut: "A backup lacks what a checkpoint has stored since the slave's first partition was fixed.",
    test: OWNER,
    edits: [
      {
        file: 'src/slave/serving/backup/stored-snapshot.ts',
        find: ' && stored.checkpointed === table.checkpointed',
        replace: '',
      },
    ],
  },
  {
    name: 'backup-takes-any-cut',
    rule: 'A12',
    leavesOut: 'One slave is read as of a repetition of the cut.',
    test: OWNER,
    edits: [
      {
        file: NOTING,
        find: 'this.#parts.get(partition)?.seq === seq',
        replace: 'this.#parts.has(partition) && seq >= 0',
      },
    ],
  },
  {
    name: 'backup-reads-a-slave-without-its-cut',
    rule: 'A12',
    leavesOut: 'A slave that the cut has missed is read as of another instant.',
    test: READER,
    edits: [
      { file: 'src/transfer/snapshot/joint-snapshots.ts', find: 'replies.every(', replace: 'replies.some(' },
    ],
  },
  {
    name: 'move-passes-a-seal',
    rule: 'T1',
    leavesOut: 'A round changes keys after a cut-over has copied them.',
    test: 'test/slave/serving/writes/move-batches.test.ts',
    edits: [
      { file: 'src/slave/serving/writes/move-batches.ts', find: 'batch.from === batch.to', replace: 'false' },
    ],
  },
  {
    name: 'archive-is-complete-without-a-cut',
    rule: 'A13',
    leavesOut: 'The latest dump lacks writes that the status calls archived.',
    test: ARCHIVER,
    edits: [{ file: CUTS, find: 'this.#isAtLast(tracks) ? complete : 0', replace: 'complete' }],
  },
  {
    name: 'dump-is-of-a-cut-before-its-base-backup',
    rule: 'A13',
    leavesOut: 'A dump has records from after its cut.',
    test: ARCHIVER,
    edits: [{ file: CUTS, find: ' && hasAll(cut, highest)', replace: '' }],
  },
  {
    name: 'dump-has-a-decision-without-its-lock',
    rule: 'A14',
    leavesOut: "A dump has only the host's part.",
    test: DUMP,
    edits: [{ file: CUT, find: 'found.push([decision, placeOf(locks, other)])', replace: 'void other' }],
  },
  {
    name: 'dump-has-a-finish-without-its-decision',
    rule: 'A14',
    leavesOut: "A dump lacks the host's part.",
    test: DUMP,
    edits: [{ file: CUT, find: 'found.push([{ partition, seq }, decision])', replace: 'void seq' }],
  },
  {
    name: 'dump-forgets-before-a-finish',
    rule: 'A14',
    leavesOut: 'A dump takes a lock for undecided, because its decision is gone.',
    test: DUMP,
    edits: [{ file: CUT, find: 'found.push([forget, placeOf(finishes, other)])', replace: 'void other' }],
  },
  {
    name: 'cut-never-moves-forward',
    rule: 'A14',
    leavesOut: 'A base backup has a step whose predecessor is dated after the dump.',
    test: DUMP,
    edits: [{ file: CUT, find: 'movedForward(this.#fixed, dependencies)', replace: 'this.#fixed' }],
  },
  {
    name: 'dump-finishes-no-lock',
    rule: 'A14',
    leavesOut: 'A dump lacks the writes that wait in decided locks.',
    test: DUMP,
    edits: [
      {
        file: 'src/archive/roll-forward.ts',
        find: 'if (decision === undefined) return [];',
        replace: 'return [];',
      },
    ],
  },
];
