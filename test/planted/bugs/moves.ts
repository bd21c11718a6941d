/** A move in, without one of its rules. */
import type { Bug } from '../bug.ts';

const BATCHES = 'src/slave/serving/move/batches.ts';
const SIMULATION = 'test/simulation/moving.test.ts';

export const moves: readonly Bug[] = [
  {
    name: 'clients-write-during-a-move',
    rule: 'T1',
    leavesOut:
      'The owner takes a write that the dispatcher has let through, and the stream writes on top of it.',
    test: SIMULATION,
    edits: [
      {
        file: 'src/slave/serving/requests.ts',
        find: 'state.move === undefined ? found : duringMove(state.move, draft, found)',
        replace: 'found',
      },
    ],
  },
  {
    name: 'batch-finds-keys-expired',
    rule: 'T2',
    leavesOut: 'A batch goes by the clock, so a key that the source has prolonged is lost.',
    test: SIMULATION,
    edits: [
      {
        file: 'src/redis/keyspace/draft.ts',
        find: 'isPast(expiresAt, this.expiredUpTo)',
        replace: '!isMark(name) && isPast(expiresAt, this.now)',
      },
      {
        file: 'src/redis/keyspace/draft.ts',
        find: 'import { type Key, keyIn }',
        replace: 'import { isMark, type Key, keyIn }',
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
        file: 'src/redis/types/hash/timed-hash.ts',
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
      { file: 'src/slave/sweep.ts', find: 'keepsExpired(move);', replace: 'move !== undefined;' },
    ],
  },
  {
    name: 'sweep-during-a-move',
    rule: 'T2',
    leavesOut: 'The sweep goes by the clock, and removes keys and marks.',
    test: SIMULATION,
    edits: [
      { file: 'src/slave/sweep.ts', find: 'view === undefined || keepsExpired(move);', replace: 'false;' },
    ],
  },
  {
    name: 'batch-at-any-mark',
    rule: 'T3',
    leavesOut: 'A batch that comes again is done again.',
    test: SIMULATION,
    edits: [{ file: BATCHES, find: 'mark !== from || from === to', replace: 'from === to' }],
  },
  {
    name: 'late-batch-is-done',
    rule: 'T3',
    leavesOut: 'Only the last batch is recognised, so an older one is done again.',
    test: SIMULATION,
    edits: [{ file: BATCHES, find: 'mark !== from || from === to', replace: 'mark === to || from === to' }],
  },
  {
    name: 'batch-goes-on-after-an-error',
    rule: 'T4',
    leavesOut: 'A command that fails is passed over, and the data differs from that of the source.',
    test: 'test/slave/serving/move/batches.test.ts',
    edits: [
      {
        file: BATCHES,
        find: '    if (reply instanceof Failure) throw new Refusal(failedInBatch(index, reply.text));\n',
        replace: '',
      },
    ],
  },
];
