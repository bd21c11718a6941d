/** Damage that is missed, believed or passed on, and sound data that is taken for damaged. */
import type { Bug } from '../bug.ts';

export const damage: readonly Bug[] = [
  {
    name: 'scrub-ignores-checkpoints',
    rule: 'K1',
    leavesOut: 'A checkpoint does not correct the totals of a pass, so a sound table is taken for damaged.',
    test: 'test/slave/integrity/scrub.test.ts',
    edits: [
      {
        file: 'src/slave/tables/checkpoint.ts',
        find: '    this.#scrub = table.scrub;\n',
        replace: '    this.#scrub = undefined;\n',
      },
    ],
  },
  {
    name: 'checkpoint-replaces-unchecked',
    rule: 'K2',
    leavesOut: 'A checkpoint takes the digest of a damaged record off the sum, and tells nobody.',
    test: 'test/slave/integrity/damage-reports.test.ts',
    edits: [
      {
        file: 'src/slave/tables/merge.ts',
        find: '        checkRecord(storeKey, before);\n',
        replace: '',
      },
    ],
  },
  {
    name: 'miss-of-damaged-table-believed',
    rule: 'K3',
    leavesOut: 'A key that a damaged table lacks is taken for absent.',
    test: 'test/slave/integrity/damage-reports.test.ts',
    edits: [
      {
        file: 'src/slave/tables/tables.ts',
        find: '  if (bytes === undefined) checkComplete(table);\n',
        replace: '',
      },
    ],
  },
  {
    name: 'rebuilt-for-a-damaged-member',
    rule: 'K4',
    leavesOut: 'A damaged slave is sent away although the other members are damaged, too.',
    test: 'test/coordination/health/damaged-slaves.test.ts',
    edits: [
      {
        file: 'src/coordination/health/damaged-slaves.ts',
        find: '.filter(({ damaged }) => damaged === undefined);',
        replace: ';',
      },
    ],
  },
  {
    name: 'damaged-follower-without-bound',
    rule: 'K2',
    leavesOut: 'A damaged follower takes entries until its memory runs out.',
    test: 'test/slave/integrity/damage-reports.test.ts',
    edits: [
      { file: 'src/slave/replication/table-damage.ts', find: 'damage?.isFull === true', replace: 'false' },
    ],
  },
  {
    name: 'rebuilt-while-listed',
    rule: 'K4',
    leavesOut: 'With raft, a damaged member is sent away for one that is too far behind.',
    test: 'test/coordination/health/damaged-slaves.test.ts',
    edits: [
      {
        file: 'src/coordination/health/damaged-slaves.ts',
        find: ' && !traitsOf(state).isSelfGoverned',
        replace: '',
      },
    ],
  },
  {
    name: 'last-sound-copy-discarded',
    rule: 'G4',
    leavesOut: 'A former member wipes its data although every member is damaged or dead.',
    test: 'test/slave/migration/source-check.test.ts',
    edits: [
      { file: 'src/slave/housekeeping/housekeeping.ts', find: ' && hasSoundMember(state, one)', replace: '' },
    ],
  },
  {
    name: 'checkpoints-outrun-the-check',
    rule: 'K5',
    leavesOut: 'A table grows faster than it is checked, so its learner is never adopted.',
    test: 'test/slave/migration/source-check.test.ts',
    edits: [
      {
        file: 'src/slave/housekeeping/housekeeping.ts',
        find: ' && !isCheckBehind(replica, host)',
        replace: '',
      },
    ],
  },
  {
    name: 'learner-adopted-unchecked',
    rule: 'K5',
    leavesOut: 'A learner becomes a member without the record that damage has hidden at its owner.',
    test: 'test/slave/migration/source-check.test.ts',
    edits: [{ file: 'src/slave/migration/sender.ts', find: ' || !isSourceSound(grow)', replace: '' }],
  },
  {
    name: 'backup-ends-unchecked',
    rule: 'K5',
    leavesOut: 'A backup ends without a record that damage has hidden, and passes for whole.',
    test: 'test/slave/serving/backup/salvage.test.ts',
    edits: [{ file: 'src/slave/tables/snapshot-check.ts', find: '    this.#compare();\n', replace: '' }],
  },
  {
    name: 'salvage-begins-a-broken-collection',
    rule: 'K6',
    leavesOut: 'A collection that lacks a page is not left out, so the salvage fails.',
    test: 'test/slave/serving/backup/salvage.test.ts',
    edits: [
      {
        file: 'src/slave/serving/backup/salvage.ts',
        find: 'if (this.#hasAllPages(record)) yield record;',
        replace: 'yield record;',
      },
    ],
  },
  {
    name: 'half-of-the-members-outvote',
    rule: 'K7',
    leavesOut: 'One of two replicas that differ is rebuilt from the other, which may be the wrong one.',
    test: 'test/coordination/health/damaged-slaves.test.ts',
    edits: [
      {
        file: 'src/coordination/health/digests.ts',
        find: '2 * length > members',
        replace: '2 * length >= members',
      },
    ],
  },
];
