/** A move in, without one of its rules. */
import type { Bug } from '../bug.ts';

const BATCHES = 'src/slave/serving/writes/move-batches.ts';
const SIMULATION = 'test/simulation/moving.test.ts';
const APPLIER = 'test/transfer/apply/applier.test.ts';
const STALE_KEYS = 'test/transfer/apply/stale-keys-law.test.ts';

/** One edit of a file below `src/transfer`. */
const inTransfer = (file: string, find: string, replace: string): Bug['edits'] => [
  { file: `src/transfer/${file}.ts`, find, replace },
];

export const moves: readonly Bug[] = [
  {
    name: 'clients-write-during-a-move',
    rule: 'T1',
    leavesOut:
      'The owner takes a write that the dispatcher has let through, and the stream writes on top of it.',
    test: SIMULATION,
    edits: [
      {
        file: 'src/slave/serving/requests/requests.ts',
        find: 'duringMove(state, writeSet, reply)',
        replace: 'reply',
      },
    ],
  },
  {
    name: 'end-keeps-a-partial-copy',
    rule: 'T1',
    leavesOut: "END lets clients write to a copy that has only parts of the source's transactions.",
    test: 'test/common/move.test.ts',
    edits: [{ file: 'src/common/move.ts', find: '  end: { out:', replace: "  end: { in: 'ended', out:" }],
  },
  {
    name: 'batch-finds-keys-expired',
    rule: 'T2',
    leavesOut: 'A batch goes by the clock, so a key that the source has prolonged is lost.',
    test: SIMULATION,
    edits: [
      {
        file: 'src/redis/keyspace/write-set.ts',
        find: 'Entry): void {\n    if (isPast(expiresAt, this.expiredUpTo))',
        replace: 'Entry): void {\n    if (!isAppliedOffset(name) && isPast(expiresAt, this.now))',
      },
      {
        file: 'src/redis/keyspace/write-set.ts',
        find: 'import { type Key, keyIn }',
        replace: 'import { isAppliedOffset, type Key, keyIn }',
      },
    ],
  },
  {
    name: 'batch-finds-fields-expired',
    rule: 'T2',
    leavesOut: 'The same with the fields of a hash.',
    test: SIMULATION,
    edits: [
      {
        file: 'src/redis/datatypes/hash/timed-hash.ts',
        find: 'isPast(time, this.#data.expiredUpTo)',
        replace: 'isPast(time, this.#data.now)',
      },
    ],
  },
  {
    name: 'read-removes-during-a-move',
    rule: 'T2',
    leavesOut: "A client's read removes the expired key that it meets, before the source has prolonged it.",
    test: SIMULATION,
    edits: [
      { file: 'src/common/move.ts', find: "isUnderWay(one) && one.stage !== 'out';", replace: 'false;' },
      {
        file: 'src/slave/housekeeping/sweep.ts',
        find: 'keepsExpired(move);',
        replace: 'move !== undefined;',
      },
    ],
  },
  {
    name: 'sweep-during-a-move',
    rule: 'T2',
    leavesOut: 'The sweep goes by the clock, and removes keys and marks.',
    test: SIMULATION,
    edits: [
      {
        file: 'src/slave/housekeeping/sweep.ts',
        find: 'view === undefined || keepsExpired(move);',
        replace: 'false;',
      },
    ],
  },
  {
    name: 'batch-at-any-mark',
    rule: 'T3',
    leavesOut: 'A batch that comes again is done again.',
    test: SIMULATION,
    edits: [{ file: BATCHES, find: 'appliedOffset !== from || from === to', replace: 'from === to' }],
  },
  {
    name: 'late-batch-is-done',
    rule: 'T3',
    leavesOut: 'Only the last batch is recognised, so an older one is done again.',
    test: SIMULATION,
    edits: [
      {
        file: BATCHES,
        find: 'appliedOffset !== from || from === to',
        replace: 'appliedOffset === to || from === to',
      },
    ],
  },
  {
    name: 'missing-json-path-is-passed-over',
    rule: 'T4',
    leavesOut: 'A JSON write along a path that the source has created changes nothing, and gives no error.',
    test: 'test/slave/serving/writes/move-batches.test.ts',
    edits: [{ file: BATCHES, find: 'refusal ?? runPart(', replace: 'runPart(' }],
  },
  {
    name: 'batch-goes-on-after-an-error',
    rule: 'T4',
    leavesOut: 'A command that fails is passed over, and the data differs from that of the source.',
    test: 'test/slave/serving/writes/move-batches.test.ts',
    edits: [
      {
        file: BATCHES,
        find: '    if (reply instanceof Failure) throw new CommandError(failedInBatch(index, reply.text));\n',
        replace: '',
      },
    ],
  },
  {
    name: 'start-repeats-what-marks-cover',
    rule: 'T5',
    leavesOut: 'A start queues commands below the mark, and they are done twice.',
    test: APPLIER,
    edits: inTransfer('apply/partition-queues', 'if (queue.appliedOffset >= position) continue;', ''),
  },
  {
    name: 'command-is-not-divided',
    rule: 'T6',
    leavesOut: 'MSET across partitions goes to the partition of its first key.',
    test: APPLIER,
    edits: inTransfer('apply/routing', 'if (isTogether && !hasSkipped)', 'if (!hasSkipped)'),
  },
  {
    name: 'flush-is-passed-over',
    rule: 'T7',
    leavesOut: 'The move goes on after FLUSHALL, and keeps what the source has deleted.',
    test: APPLIER,
    edits: inTransfer(
      'apply/stream-reader',
      "if (this.#beginsAnew(name)) return { kind: 'flushed', command: name.toUpperCase() };",
      'if (this.#beginsAnew(name)) return undefined;',
    ),
  },
  {
    name: 'migration-is-passed-over',
    rule: 'T8',
    leavesOut: 'The move goes on while keys change their master.',
    test: APPLIER,
    edits: inTransfer(
      'apply/stream-reader',
      'if (MIGRATING.has(name))\n',
      'if (MIGRATING.has(name)) return undefined;\n    if (MIGRATING.has(name))\n',
    ),
  },
  {
    name: 'offset-is-ahead-of-commits',
    rule: 'T9',
    leavesOut: 'What was only read is acknowledged, so WAIT at the source and the cut-over go on too early.',
    test: APPLIER,
    edits: inTransfer(
      'apply/partition-queues',
      'return this.#oldest?.start ?? this.#position;',
      'return this.#position;',
    ),
  },
  {
    name: 'fence-stays-after-a-failure',
    rule: 'T10',
    leavesOut: 'A cut-over that fails leaves the source without writers.',
    test: 'test/transfer/move/cut-over.test.ts',
    edits: inTransfer('move/cut-over', 'await plan.fence.lift();', ''),
  },
  {
    name: 'marks-pass-before-stale-keys-are-durable',
    rule: 'T11',
    leavesOut: 'A restart forgets a stale key, whose command is never applied.',
    test: STALE_KEYS,
    edits: inTransfer(
      'apply/stale-rounds',
      'return this.#version === this.#deps.stale.version;',
      'return true;',
    ),
  },
  {
    name: 'copy-comes-before-the-mark',
    rule: 'T11',
    leavesOut: 'A command from before the copy is applied on top of it.',
    test: STALE_KEYS,
    edits: inTransfer('apply/stale-rounds', 'if (areBehind()) await sender.until(() => !areBehind());', ''),
  },
  {
    name: 'copy-is-trusted-at-once',
    rule: 'T11',
    leavesOut: 'Writes that the copy has already are applied again.',
    test: STALE_KEYS,
    edits: inTransfer('apply/stale-rounds', 'stream.point.offset >= end ||', 'end >= 0 ||'),
  },
  {
    name: 'written-key-is-not-copied-again',
    rule: 'T11',
    leavesOut: 'A write during the copy is lost.',
    test: STALE_KEYS,
    edits: inTransfer('apply/stale-keys', 'if (known.writtenAt > offset) continue;', ''),
  },
];
