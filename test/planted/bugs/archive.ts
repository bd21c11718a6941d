/** An archive, without one of its rules. */
import type { Bug } from '../bug.ts';

const READS = 'src/slave/serving/backup/archive-reads.ts';
const SIMULATION = 'test/simulation/archiving.test.ts';
const FOLLOWER = 'test/archive/log-tailer.test.ts';

const inArchive = (file: string, find: string, replace: string): Bug['edits'] => [
  { file: `src/archive/${file}.ts`, find, replace },
];

export const archive: readonly Bug[] = [
  {
    name: 'archive-takes-uncommitted-entries',
    rule: 'A1',
    leavesOut: 'A slave hands out the end of its log, which the next owner may cut off.',
    test: 'test/slave/serving/backup/archive-reads.test.ts',
    edits: [
      {
        file: READS,
        find: 'log.between(position.seq, committed, bytes)',
        replace: 'log.after(position.seq, bytes)',
      },
    ],
  },
  {
    name: 'archive-believes-any-member',
    rule: 'A2',
    leavesOut: 'A slave without leases says that there is nothing new.',
    test: SIMULATION,
    edits: [{ file: READS, find: '  if (!isAuthority(replica, at.now)) return undefined;\n', replace: '' }],
  },
  {
    name: 'archive-asks-only-the-owner',
    rule: 'A3',
    leavesOut: 'A gap is declared while another slave has the entries.',
    test: SIMULATION,
    edits: inArchive(
      'routes',
      'if (goneAt === undefined) return false;',
      'if (now > 0) return goneAt !== undefined;',
    ),
  },
  {
    name: 'base-backup-usable-too-early',
    rule: 'A4',
    leavesOut: 'A dump has parts of a later time than its log.',
    test: SIMULATION,
    edits: [
      ...inArchive('base-reader', 'Math.max(this.highest[partition] ?? 0, entry.seq)', '0'),
      ...inArchive('base-reader', 'Math.max(this.#readAt, heardAt)', 'this.#readAt || heardAt'),
    ],
  },
  {
    name: 'archive-goes-by-stamps',
    rule: 'A5',
    leavesOut: "Entries have the time of a partition's clock that is an hour ahead.",
    test: FOLLOWER,
    edits: inArchive('objects', 'Math.ceil(stamp + shiftMs)', 'Math.ceil(stamp)'),
  },
  {
    name: 'archive-passes-a-forfeit',
    rule: 'A6',
    leavesOut: 'A partition that began anew is taken to continue the old one.',
    test: FOLLOWER,
    edits: inArchive('log-tailer', 'head.since !== track.since', 'false'),
  },
  {
    name: 'retention-deletes-the-last-old-base',
    rule: 'A10',
    leavesOut: 'An archiver that returns after long deletes all that it had.',
    test: 'test/archive/retention.test.ts',
    edits: inArchive('retention', 'newest === undefined ? [] : segments.pathFrom(newest.first)', '[]'),
  },
];
