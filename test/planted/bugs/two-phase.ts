/** Two-phase replication without one of its rules. */
import type { Bug } from '../bug.ts';
import { under } from '../worlds.ts';

const VOTING = 'src/slave/protocols/two-phase/voting.ts';
const READS = 'src/slave/replication/reads.ts';

const bugs: readonly Bug[] = [
  {
    name: 'logged-before-the-vote',
    rule: 'V1',
    leavesOut: 'A write is logged while the members are still being asked.',
    edits: [
      {
        file: 'src/slave/serving/requests/write-admission.ts',
        find: "return ballot === undefined ? 'later' :",
        replace: "return ballot === undefined ? 'granted' :",
      },
    ],
  },
  {
    name: 'one-vote-is-enough',
    rule: 'V1',
    leavesOut: 'The first member that agrees speaks for all.',
    edits: [
      { file: VOTING, find: 'votes.size > peers.size', replace: 'votes.size > Math.min(1, peers.size)' },
    ],
  },
  {
    name: 'counts-a-vote-on-another-request',
    rule: 'V2',
    leavesOut: 'A vote that comes late is counted for a later request.',
    test: 'test/slave/protocols/two-phase/voting.test.ts',
    edits: [
      {
        file: VOTING,
        find: 'if (ballot?.number !== number || ballot.epoch !== epoch) return;',
        replace: 'if (ballot === undefined) return;',
      },
    ],
  },
  {
    name: 'newcomers-do-not-vote',
    rule: 'V3',
    leavesOut: 'A vote stays valid when a member joins that was not asked.',
    edits: [
      {
        file: VOTING,
        find: 'return ballot?.epoch === configuration.epoch ? ballot : undefined;',
        replace: 'return configuration.epoch > 0 ? ballot : undefined;',
      },
      { file: VOTING, find: 'votes.size > peers.size', replace: 'votes.size > Math.min(1, peers.size)' },
    ],
  },
  {
    name: 'two-phase-answers-dirty',
    rule: 'V5',
    leavesOut: 'A copy answers what is committed there, though somebody may have seen a newer version.',
    edits: [
      {
        file: READS,
        find: 'return this.#knowsFirst(replica, host) || !isDirty(replica, keys);',
        replace: 'return true;',
      },
    ],
  },
  {
    name: 'two-phase-relies-on-the-owner-alone',
    rule: 'V5',
    leavesOut: 'A copy answers strong reads on the lease of the owner, and the others go on without both.',
    test: 'test/slave/protocols/two-phase/two-phase.test.ts',
    edits: [
      {
        file: 'src/slave/protocols/two-phase/two-phase.ts',
        find: '  mayReadFollower: mayReadStrongly,\n',
        replace: '',
      },
    ],
  },
];

export const twoPhase = under('two-phase', bugs);
