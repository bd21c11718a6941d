/** A gateway that stands for one Redis, without one of the rules for direct commands, and for reads between writes. */
import type { Choice } from '../../simulation/plan.ts';
import type { Bug } from '../bug.ts';

const DIRECT = 'src/gateway/direct/direct.ts';
const READS = 'src/gateway/open-reads.ts';

/** A client that hears an error breaks no history, so most of these show only where none is allowed. */
const IN_A_CLUSTER = 'test/gateway/direct/direct.test.ts';
const BY_HAND = 'test/gateway/direct/route.test.ts';

/** Leases run out and fences come while clients send ahead. */
const AHEAD: Choice = {
  servers: 1,
  slaves: 3,
  partitions: 1,
  replication: 'successor',
  everyMs: 1_000,
  troubledMs: 30_000,
  clients: ['gateway-ahead', 'gateway-ahead', 'gateway-ahead', 'gateway-ahead', 'gateway'],
  kinds: ['crash', 'pause', 'slow-link', 'slow-disk', 'rush'],
};

export const direct: readonly Bug[] = [
  {
    name: 'way-changed-with-commands-open',
    rule: 'E11',
    leavesOut: 'A command is direct although an earlier one of its client is still being forwarded.',
    worlds: AHEAD,
    edits: [{ file: DIRECT, find: 'if (this.#open === 0) this.#isDirect', replace: 'this.#isDirect' }],
  },
  {
    name: 'direct-behind-a-refusal',
    rule: 'E11',
    leavesOut:
      'The slave is handed more although it has refused an earlier command, which then cannot be forwarded.',
    test: BY_HAND,
    edits: [{ file: DIRECT, find: '    if (this.#refused.length > 0) return false;\n', replace: '' }],
  },
  {
    name: 'fenced-with-its-last-replies',
    rule: 'F7',
    leavesOut: 'An owner fences itself in the step that answers its last requests, and so refuses the reads.',
    test: 'test/gateway/direct/direct.test.ts',
    edits: [{ file: 'src/slave/replication/drain.ts', find: 'replies.length > 0', replace: 'false' }],
  },
  {
    name: 'overtaken-command-forwarded',
    rule: 'E11',
    leavesOut: 'A refused command is forwarded although a later one was done.',
    test: BY_HAND,
    edits: [{ file: DIRECT, find: ' || attempt.number < this.#lastDone', replace: '' }],
  },
  {
    name: 'read-behind-a-refusal-counts',
    rule: 'E11',
    leavesOut:
      'A read that a fenced owner answers counts as done, so the client hears the refusal of the write before it.',
    test: IN_A_CLUSTER,
    edits: [{ file: DIRECT, find: 'return isRead(work) && ', replace: 'return false && ' }],
  },
  {
    name: 'uncertain-direct-write-forwarded',
    rule: 'E11',
    leavesOut: 'A direct write is sent again although it may have been done.',
    worlds: { ...AHEAD, kinds: ['cut', 'cut-off', 'pause', 'slow-link', 'slow-disk', 'rush'] },
    test: 'test/gateway/direct/route.test.ts',
    edits: [
      {
        file: DIRECT,
        find: 'reply instanceof Failure && refusalIn(reply.text) !== undefined',
        replace:
          "reply instanceof Failure && (refusalIn(reply.text) !== undefined || reply.text.startsWith('UNCERTAIN'))",
      },
    ],
  },
  {
    name: 'write-behind-an-open-read',
    rule: 'E12',
    leavesOut: 'A write is forwarded while a read of its client is open, which then cannot be sent again.',
    test: IN_A_CLUSTER,
    edits: [{ file: READS, find: 'return this.#reads === 0 && ', replace: 'return ' }],
  },
  {
    name: 'long-read-numbered',
    rule: 'E12',
    leavesOut: 'A read goes as a transaction although its replies are too long to be kept.',
    test: IN_A_CLUSTER,
    edits: [{ file: READS, find: ' && this.#shortRepliesDue.get(spec) === 0', replace: '' }],
  },
  {
    name: 'more-open-than-kept',
    rule: 'E12',
    leavesOut: 'A gateway has more writes open than its account keeps replies.',
    test: IN_A_CLUSTER,
    edits: [{ file: READS, find: 'this.#kept.open < KEPT_MAX', replace: 'true' }],
  },
];
