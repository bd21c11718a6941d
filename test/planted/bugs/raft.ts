/** Raft without one of its rules. */
import type { Bug } from '../bug.ts';
import { CRASHES, CUTS, under } from '../worlds.ts';

const ELECTIONS = 'src/slave/protocols/raft/elections.ts';
const MEMBERS = 'src/slave/protocols/raft/members.ts';
const RAFT = 'src/slave/protocols/raft/raft.ts';
const HARD_STATE = 'src/slave/replication/hard-state.ts';

const bugs: readonly Bug[] = [
  {
    name: 'supports-two-in-an-epoch',
    rule: 'R1',
    leavesOut: 'A member supports everybody who asks under the same epoch: there may be two owners.',
    worlds: CUTS,
    edits: [{ file: ELECTIONS, find: 'item.epoch > fenced || isRepeated', replace: 'item.epoch >= fenced' }],
  },
  {
    name: 'support-not-durable',
    rule: 'R1',
    leavesOut: 'A member says yes before its disk has it, and supports another candidate after a crash.',
    worlds: CRASHES,
    edits: [
      {
        file: ELECTIONS,
        find: `  fence(replica, number, host, () => {
    answer(replica, from, { ...item, isGiven }, host);
  });`,
        replace: `  fence(replica, number, host, noop);
  answer(replica, from, { ...item, isGiven }, host);`,
      },
    ],
  },
  {
    name: 'supports-a-shorter-log',
    rule: 'R1',
    leavesOut: 'A candidate is supported whatever it lacks.',
    worlds: CUTS,
    test: 'test/slave/protocols/raft/elections.test.ts',
    edits: [
      {
        file: ELECTIONS,
        find: 'return isNew && isWhole && ',
        replace: 'return isNew && (isWhole || true) && ',
      },
    ],
  },
  {
    name: 'supports-in-spite-of-its-lease',
    rule: 'R2',
    leavesOut: 'A lease does not keep its giver from electing another owner.',
    worlds: CUTS,
    edits: [
      {
        file: ELECTIONS,
        find: '  for (const [slave, until] of given) if (slave !== to && until > now) return true;\n',
        replace: '  for (const until of given.values()) if (until < 0) return true;\n',
      },
    ],
  },
  {
    name: 'stands-in-spite-of-its-lease',
    rule: 'R2',
    leavesOut: 'A member that has heard from the owner again goes on with its election.',
    worlds: CUTS,
    test: 'test/slave/protocols/raft/elections.test.ts',
    edits: [
      { file: ELECTIONS, find: 'if (!isBound(replica, host.self.slave, released, host))\n', replace: '\n' },
    ],
  },
  {
    name: 'supports-right-after-its-start',
    rule: 'R3',
    leavesOut: 'A member that has restarted believes that it gave no lease.',
    test: 'test/slave/protocols/raft/elections.test.ts',
    edits: [
      {
        file: ELECTIONS,
        find: ' || now < after(startedAt, leaseMs)) return true;',
        replace: ') return true;',
      },
    ],
  },
  {
    name: 'forgets-what-was-wiped',
    rule: 'R5',
    leavesOut:
      'A member that has lost its log to a new copy supports candidates that lack what it had acknowledged.',
    test: 'test/slave/protocols/raft/elections.test.ts',
    edits: [
      {
        file: HARD_STATE,
        find: "role.kind !== 'learner' && comparePositions",
        replace: 'false && comparePositions',
      },
    ],
  },
  {
    name: 'commits-an-older-epoch',
    rule: 'R8',
    leavesOut: 'An entry of an older epoch is committed as soon as a majority holds it.',
    test: 'test/slave/protocols/raft/raft.test.ts',
    edits: [
      {
        file: RAFT,
        find: '  if (log.epochAt(held) !== configuration.epoch) return;\n',
        replace: "  if (role.phase === 'catching-up' && held === 0 && configuration.epoch > 1) return;\n",
      },
    ],
  },
  {
    name: 'a-minority-commits',
    rule: 'R8',
    leavesOut: 'One member too few is enough.',
    worlds: { ...CRASHES, troubledMs: 5_000 },
    edits: [{ file: RAFT, find: ')], needed + 1);', replace: ')], Math.max(1, needed));' }],
  },
  {
    name: 'leads-without-leases',
    rule: 'R9',
    leavesOut: 'An owner answers as long as nobody tells it that there is another one.',
    worlds: CUTS,
    edits: [
      {
        file: 'src/slave/replication/leases.ts',
        find: 'if (needed < peers.size && needed > 0)',
        replace: 'if (needed < peers.size) return FOREVER;\n  if (needed < 0)',
      },
    ],
  },
  {
    name: 'goes-on-after-take-over',
    rule: 'R10',
    leavesOut: 'An owner that has named its heir goes on answering.',
    test: 'test/slave/protocols/raft/members.test.ts',
    edits: [
      {
        file: MEMBERS,
        find: '    fence(replica, highest, host, noop);\n',
        replace:
          '    role.heir = undefined;\n    noop();\n    if (highest === 0) fence(replica, highest, host, noop);\n',
      },
    ],
  },
  {
    name: 'binds-for-ever',
    rule: 'R11',
    leavesOut: 'An owner that hears nobody goes on asking for leases, and is given them.',
    test: 'test/slave/protocols/raft/elections.test.ts',
    edits: [
      {
        file: ELECTIONS,
        find: 'if (heard < needed && !isFenced(replica))',
        replace: 'if (heard < 0 && !isFenced(replica))',
      },
    ],
  },
  {
    name: 'says-nothing-of-a-newer-epoch',
    rule: 'R12',
    leavesOut: 'A member that is fenced at a newer epoch ignores the owner, and is never brought in sync.',
    test: 'test/slave/protocols/raft/elections.test.ts',
    edits: [
      {
        file: ELECTIONS,
        find: 'if (isOutranked && !item.isGiven && ',
        replace: 'if (isOutranked && item.isGiven && ',
      },
    ],
  },
  {
    name: 'changes-members-before-it-is-open',
    rule: 'R13',
    leavesOut: 'An owner changes its list again before anybody can know of the last change.',
    test: 'test/slave/protocols/raft/members.test.ts',
    edits: [
      {
        file: MEMBERS,
        find: "role.phase !== 'open' || isFenced(replica)) return;\n  // The request",
        replace: "role.phase === 'closed' || isFenced(replica)) return;\n  // The request",
      },
      {
        file: MEMBERS,
        find: 'if (!isOpen(replica) || isFenced(replica) || ',
        replace: 'if (isFenced(replica) || ',
      },
    ],
  },
  {
    name: 'fills-before-it-has-logged',
    rule: 'R8',
    leavesOut:
      'An owner writes to its tables what its own log does not have yet: after a crash the two do not match.',
    test: 'test/slave/protocols/raft/raft.test.ts',
    edits: [
      {
        file: 'src/slave/replication/checkpointer.ts',
        find: ' && isLogged(replica);',
        replace: ';',
      },
    ],
  },
];

export const raft = under('raft', bugs);
