/** Reads without one of their rules: the clock by which keys expire, and what a copy may show. */
import type { Bug } from '../bug.ts';
import { COPYING, CRASHES, CUTS, MORTALS } from '../worlds.ts';

const PLAIN_READS = 'src/slave/serving/commands/plain-reads.ts';
const REPLICA = 'src/slave/replication/replica.ts';

export const reads: readonly Bug[] = [
  {
    name: 'clock-goes-back',
    rule: 'W4',
    leavesOut:
      "A partition's clock follows the wall clock of its owner back, and what has expired is not removed: it reappears.",
    worlds: { ...CRASHES, kinds: ['wall-jump', 'wall-slip', 'crash', 'drain'], clients: MORTALS },
    test: 'test/slave/replication/leases.test.ts',
    edits: [
      {
        file: REPLICA,
        find: '  if (heard > clockOf(replica, now)) replica.clock = { stamp: heard, at: now };\n',
        replace: '  replica.clock = { stamp: heard, at: now };\n',
      },
      {
        file: 'src/slave/serving/reads/committed-reads.ts',
        find: "  if (isOwner) return 'later';\n",
        replace: '  if (isOwner) return reply;\n',
      },
    ],
  },
  {
    name: 'instants-by-the-clock-of-the-partition',
    rule: 'W4',
    leavesOut:
      'An instant that a client names is compared with a clock that was wrong once, and so ahead for ever.',
    worlds: { kinds: ['wall-slip', 'crash'] },
    test: 'test/redis/keyspace/time.test.ts',
    edits: [
      {
        file: 'src/redis/keyspace/time.ts',
        find: 'aheadMs: aheadMs < AHEAD_MS_MIN ? 0 : aheadMs',
        replace: 'aheadMs: aheadMs < AHEAD_MS_MIN ? 0 : 0',
      },
    ],
  },
  {
    name: 'expired-not-removed',
    rule: 'W4',
    leavesOut: 'A key whose time is over is answered absent before its removal is history.',
    test: 'test/slave/serving/requests/requests.test.ts',
    edits: [
      {
        file: 'src/slave/serving/reads/committed-reads.ts',
        find: "  if (isOwner) return 'later';\n",
        replace: '  if (isOwner) return reply;\n',
      },
    ],
  },
  {
    name: 'copy-read-without-a-promise',
    rule: 'W5',
    leavesOut:
      'A copy answers READONLY reads without a live promise of its owner: cut off, it shows the past for ever.',
    worlds: CUTS,
    edits: [
      {
        file: REPLICA,
        find: 'now < progress.heldUntil || progress.confirmedAt >= since',
        replace: 'now < Infinity',
      },
    ],
  },
  {
    name: 'learner-answers-reads',
    rule: 'W5',
    leavesOut: 'A learner answers READONLY reads, though its snapshot is not whole.',
    worlds: COPYING,
    edits: [
      {
        file: REPLICA,
        find: '  if (!isCaughtUp(replica)) return false;\n',
        replace:
          "  if (replica.role.kind === 'learner') return true;\n  if (!isCaughtUp(replica)) return false;\n",
      },
    ],
  },
  {
    name: 'plain-reads-before-the-clock',
    rule: 'P4',
    leavesOut: 'Plain reads are answered if the leases held before they were read, not after.',
    test: 'test/slave/serving/commands/plain-reads.test.ts',
    guardedBy:
      'the order of events: the command had come before the first look, so its client sees a value that was current while it waited.',
    edits: [{ file: PLAIN_READS, find: '(now >= this.#until', replace: '(this.#now >= this.#until' }],
  },
  {
    name: 'cache-of-the-past',
    rule: 'P4',
    leavesOut: 'What was read lately is still answered after it was changed.',
    edits: [
      {
        file: 'src/slave/tables/tables.ts',
        find: '    memory.forgetAt(effect.buffer, effect.keyFrom, effect.keyTo, effect.database);\n',
        replace: '',
      },
    ],
  },
];
