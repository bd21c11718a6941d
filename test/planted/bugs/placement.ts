/** The placement, and the shared flush that it makes possible, without one of their rules. */
import type { Bug } from '../bug.ts';

const PLACEMENT = 'src/coordination/placement/placement.ts';
const SUCCESSORS = 'src/coordination/placement/successors.ts';
const COMMIT = 'src/slave/persistence/log-commit.ts';
const GROUP = 'src/common/commit-group.ts';
const PLAIN = 'src/gateway/commands/plain-commands.ts';

const OF_PLACEMENT = 'test/coordination/placement/placement.test.ts';
const OF_SUCCESSORS = 'test/coordination/placement/successors.test.ts';
const OF_COMMIT = 'test/slave/persistence/log-commit.test.ts';
const OF_GROUPS = 'test/common/commit-group.test.ts';
const OF_PLAIN = 'test/gateway/commands/plain-commands.test.ts';

export const placement: readonly Bug[] = [
  {
    name: 'owners-have-no-shares',
    rule: 'Z8',
    leavesOut: 'One slave of three owns half of 16 partitions.',
    test: OF_PLACEMENT,
    edits: [{ file: PLACEMENT, find: 'tokens > 1 ? evenShares', replace: 'tokens > 1_024 ? evenShares' }],
  },
  {
    name: 'followers-are-the-first-slaves',
    rule: 'Z9',
    leavesOut: "One slave follows all others, and no `previous` is a predecessor's `own`.",
    test: OF_PLACEMENT,
    edits: [
      {
        file: SUCCESSORS,
        find: '[...order.slice(at), ...order.slice(0, at)]',
        replace: '[owner, ...order.filter((_, other) => other !== at)]',
      },
    ],
  },
  {
    name: 'zones-take-no-turns',
    rule: 'Z9',
    leavesOut: "The slave behind a run of another zone's slaves holds the replicas of them all.",
    test: OF_SUCCESSORS,
    edits: [{ file: SUCCESSORS, find: 'domainOf(slave) ?? index', replace: 'index' }],
  },
  {
    name: 'successor-in-the-same-zone',
    rule: 'Z7',
    leavesOut: 'Slaves of a large zone hold all replicas of a partition.',
    test: OF_SUCCESSORS,
    edits: [{ file: SUCCESSORS, find: 'wanted, locations),', replace: 'wanted, new Map()),' }],
  },
  {
    name: 'tables-overtake-a-waiting-commit',
    rule: 'I19',
    leavesOut: 'A crash leaves tables that are ahead of the log.',
    test: OF_COMMIT,
    edits: [{ file: COMMIT, find: '!isUrgent && ', replace: '' }],
  },
  {
    name: 'commit-waits-beyond-the-acknowledgement',
    rule: 'I19',
    leavesOut: "A write waits for a timer, although only its owner's flush is missing.",
    test: OF_COMMIT,
    edits: [{ file: COMMIT, find: "message.kind === 'commit' ||", replace: "message.kind === 'ack' ||" }],
  },
  {
    name: 'commit-waits-beyond-its-deadline',
    rule: 'I19',
    leavesOut: 'A stream of requests keeps a commit waiting.',
    test: OF_COMMIT,
    edits: [{ file: COMMIT, find: 'now < commit.until', replace: 'now <= commit.until' }],
  },
  {
    name: 'owner-flushes-alone',
    rule: 'I19',
    leavesOut: 'A commit group costs each slave two flushes.',
    test: OF_GROUPS,
    edits: [{ file: COMMIT, find: 'const WAIT_MS_MAX = 2;', replace: 'const WAIT_MS_MAX = 0;' }],
  },
  {
    name: 'group-waits-for-a-slow-slave',
    rule: 'W18',
    leavesOut: "A slow slave sets the pace of other slaves' clients.",
    test: OF_GROUPS,
    edits: [{ file: GROUP, find: 'const SLOW_FACTOR = 1.5;', replace: 'const SLOW_FACTOR = 100;' }],
  },
  {
    name: 'fast-path-passes-a-transaction',
    rule: 'Y1',
    leavesOut: 'A `GET` overtakes the `MSET` before it.',
    test: OF_PLAIN,
    edits: [{ file: PLAIN, find: 'if (!this.#gateway.isInOrder(client)) return false;', replace: '' }],
  },
];
