/** Backups, moves and archives of a ring with cross-partition transactions, without a part of Y9. */
import type { Bug } from '../bug.ts';

const OWNER = 'test/slave/serving/backup/lock-barrier.test.ts';
const READER = 'test/transfer/snapshot/joint-snapshots.test.ts';
const DUMP = 'test/archive/consistent-cut.test.ts';

const SNAPSHOTS = 'src/slave/serving/backup/snapshots.ts';
const BARRIER = 'src/slave/serving/backup/lock-barrier.ts';
const COMMANDS = 'src/slave/serving/backup/barrier-commands.ts';
const CUT = 'src/archive/consistent-cut.ts';

export const copies: readonly Bug[] = [
  {
    name: 'participant-is-read-by-itself',
    rule: 'Y9',
    leavesOut: 'A backup has snapshots from before and after a transaction.',
    test: OWNER,
    edits: [{ file: SNAPSHOTS, find: 'stored.hasParticipated && !isAllowed', replace: 'false' }],
  },
  {
    name: 'barrier-grants-locks',
    rule: 'Y9',
    leavesOut: 'A transaction commits between two snapshots.',
    test: OWNER,
    edits: [
      {
        file: 'src/slave/serving/cross-partition/lock-steps.ts',
        find: 'holdsLocksBack(state)',
        replace: 'false',
      },
    ],
  },
  {
    name: 'barrier-ignores-uncommitted-locks',
    rule: 'Y9',
    leavesOut: 'A slave is quiet although it has just granted a lock.',
    test: OWNER,
    edits: [{ file: BARRIER, find: ' || isAnyIn(prepared.locks)', replace: '' }],
  },
  {
    name: 'capture-lacks-a-late-decision',
    rule: 'Y9',
    leavesOut: 'A snapshot ends where the log ended at OPEN.',
    test: OWNER,
    edits: [{ file: COMMANDS, find: 'part.seq = part.replica.log.end.seq', replace: 'void part' }],
  },
  {
    name: 'expired-barrier-is-confirmed',
    rule: 'Y9',
    leavesOut: 'A backup counts although locks were granted meanwhile.',
    test: OWNER,
    edits: [{ file: BARRIER, find: 'now >= until', replace: 'false' }],
  },
  {
    name: 'barrier-is-confirmed-without-leases',
    rule: 'Y9',
    leavesOut: 'A deposed owner confirms, while its successor grants locks.',
    test: OWNER,
    edits: [{ file: COMMANDS, find: 'if (!isSure) return WAIT;', replace: '' }],
  },
  {
    name: 'exact-snapshot-has-a-lock',
    rule: 'Y9',
    leavesOut: 'An exact backup is of an instant between DECIDE and FINISH.',
    test: OWNER,
    edits: [{ file: SNAPSHOTS, find: '!isLocked && ', replace: '' }],
  },
  {
    name: 'backup-ignores-a-broken-barrier',
    rule: 'Y9',
    leavesOut: 'A backup reads snapshots that one slave has not confirmed.',
    test: READER,
    edits: [
      {
        file: 'src/transfer/snapshot/joint-snapshots.ts',
        find: "(await this.#sayToAll('RELEASE', 'RELEASED'))",
        replace: "void (await this.#sayToAll('RELEASE', 'RELEASED'))",
      },
    ],
  },
  {
    name: 'move-passes-a-lock',
    rule: 'Y9',
    leavesOut: 'A FINISH changes keys after a cut-over has copied them.',
    test: OWNER,
    edits: [{ file: 'src/slave/serving/move/batches.ts', find: 'batch.from === batch.to', replace: 'false' }],
  },
  {
    name: 'finish-is-not-marked',
    rule: 'Y9',
    leavesOut: 'An archive takes a commit for an abort.',
    test: OWNER,
    edits: [
      {
        file: 'src/slave/serving/cross-partition/settling-steps.ts',
        find: 'commitKeyOf(name)',
        replace: 'lockKeyOf(name)',
      },
    ],
  },
  {
    name: 'dump-has-a-decision-without-its-lock',
    rule: 'Y9',
    leavesOut: "A dump has only the host's part.",
    test: DUMP,
    edits: [{ file: CUT, find: 'found.push([decision, placeOf(locks, other)])', replace: 'void other' }],
  },
  {
    name: 'dump-has-a-finish-without-its-decision',
    rule: 'Y9',
    leavesOut: "A dump lacks the host's part.",
    test: DUMP,
    edits: [{ file: CUT, find: 'found.push([{ partition, seq }, decision])', replace: 'void seq' }],
  },
  {
    name: 'dump-forgets-before-a-finish',
    rule: 'Y9',
    leavesOut: 'A dump takes a lock for undecided, because its decision is gone.',
    test: DUMP,
    edits: [{ file: CUT, find: 'found.push([forget, placeOf(finishes, other)])', replace: 'void other' }],
  },
  {
    name: 'cut-never-moves-forward',
    rule: 'Y9',
    leavesOut: 'A base backup has a step whose predecessor is dated after the dump.',
    test: DUMP,
    edits: [{ file: CUT, find: 'movedForward(this.#fixed, dependencies)', replace: 'this.#fixed' }],
  },
  {
    name: 'dump-finishes-no-lock',
    rule: 'Y9',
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
