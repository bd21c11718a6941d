/** Rounds, at gateways and at the conductor. */
import type { Bug } from '../bug.ts';

const SCENES = 'test/simulation/transactions/rounds.test.ts';

export const rounds: readonly Bug[] = [
  {
    name: 'wave-takes-several-lanes',
    rule: 'Y1',
    leavesOut: "A connection's commands for different partitions overtake each other.",
    test: SCENES,
    isOfTransactions: true,
    edits: [
      {
        file: 'src/gateway/waves/wave-shapes.ts',
        find: 'if (!isSame && !item.isUnordered) return count;',
        replace: '',
      },
    ],
  },
  {
    name: 'lane-overtakes-its-script',
    rule: 'Y1',
    leavesOut: "A pipeline's later commands run before the script that has become a job.",
    test: SCENES,
    isOfTransactions: true,
    edits: [{ file: 'src/gateway/lane.ts', find: 'state.diverted.add(strayed.client);', replace: '' }],
  },
  {
    name: 'write-follows-an-unanswered-read',
    rule: 'Y14',
    leavesOut: 'A write enters the lane behind a read of its client, which a failover then fails.',
    test: 'test/gateway/waves/waves.test.ts',
    isOfTransactions: true,
    edits: [
      {
        file: 'src/gateway/waves/unanswered-reads.ts',
        find: "if (routed?.kind !== 'single' || !routed.write) return false;",
        replace: "if (routed?.kind !== 'single' || routed.request >= 0) return false;",
      },
    ],
  },
  {
    name: 'later-read-is-not-repeated',
    rule: 'E8',
    leavesOut: "A read is sent again without its client's later reads, which then show older data.",
    test: 'test/gateway/lane.test.ts',
    edits: [
      {
        file: 'src/gateway/lane.ts',
        find: 'rereading?.has(client) === true',
        replace: 'rereading?.has(client) === false',
      },
    ],
  },
  {
    name: 'pipelines-wait-for-the-conductor',
    rule: 'Y1',
    leavesOut: 'The loss of partition 0 stops the pipelines of all others.',
    test: SCENES,
    isOfTransactions: true,
    edits: [
      {
        file: 'src/gateway/waves/batches.ts',
        find: 'clock.now() - this.#flying.sentAt >= STALLED_SHARE * requestTimeoutMs',
        replace: 'false',
      },
    ],
  },
  {
    name: 'answer-is-not-recalled',
    rule: 'Y2',
    leavesOut: 'A gateway that has lost an answer is told that nothing has run, and sends the jobs again.',
    test: SCENES,
    isOfTransactions: true,
    edits: [
      {
        file: 'src/slave/serving/conductor/decision.ts',
        find: 'else if (lead === 0) Object.assign(batch, { jobs: [], answer: known?.answer });',
        replace: '',
      },
    ],
  },
  {
    name: 'inquiry-is-not-logged',
    rule: 'Y2',
    leavesOut: 'A late batch runs after its gateway was told that it has not.',
    test: SCENES,
    isOfTransactions: true,
    edits: [{ file: 'src/slave/serving/conductor/decision.ts', find: 'jobs.length === 0 || ', replace: '' }],
  },
  {
    name: 'older-batch-is-not-refused',
    rule: 'Y2',
    leavesOut: 'A late batch runs after the next one, which had the same jobs.',
    test: SCENES,
    isOfTransactions: true,
    edits: [
      {
        file: 'src/slave/serving/conductor/decision.ts',
        find: 'known.start - batch.start || known.number - batch.number;',
        replace: '-Math.abs(known.start - batch.start || known.number - batch.number);',
      },
    ],
  },
  {
    name: 'watch-ignores-earlier-jobs',
    rule: 'Y4',
    leavesOut: 'Two EXECs of one round both win.',
    test: SCENES,
    isOfTransactions: true,
    edits: [
      {
        file: 'src/slave/serving/conductor/tangled-jobs.ts',
        find: ' && !this.#calls.hasWritten(keys)',
        replace: '',
      },
    ],
  },
  {
    name: 'watch-ignores-its-owner',
    rule: 'Y4',
    leavesOut: 'An EXEC runs although a command at the owner has changed a watched key.',
    test: SCENES,
    isOfTransactions: true,
    edits: [
      {
        file: 'src/slave/serving/conductor/tangled-jobs.ts',
        find: 'keys !== undefined && !this.#calls.hasWritten(keys)',
        replace: '!this.#calls.hasWritten(keys ?? [])',
      },
    ],
  },
  {
    name: 'silent-owner-is-left-out',
    rule: 'Y6',
    leavesOut: 'A round is decided without one of its seals.',
    test: SCENES,
    isOfTransactions: true,
    edits: [
      {
        file: 'src/slave/serving/conductor/owners.ts',
        find: 'if (outcome === undefined) return silent(partition);',
        replace: 'if (outcome === undefined) return undefined;',
      },
    ],
  },
  {
    name: 'outcome-of-any-step-counts',
    rule: 'Y6',
    leavesOut: 'A repeated outcome of a loan is taken for that of the seal.',
    test: SCENES,
    isOfTransactions: true,
    edits: [
      {
        file: 'src/slave/serving/conductor/owners.ts',
        find: ' && waiting.round.steps.get(partition) === number + 1',
        replace: '',
      },
    ],
  },
  {
    name: 'refused-transaction-stays-sealed',
    rule: 'Y6',
    leavesOut: 'A transaction that has met a limit at one owner takes effect at the others.',
    test: SCENES,
    isOfTransactions: true,
    edits: [
      {
        file: 'src/slave/serving/conductor/plain-jobs.ts',
        find: 'this.#mustRepeat ||= !job.isRead;',
        replace: '',
      },
    ],
  },
  {
    name: 'all-jobs-of-a-round-are-refused',
    rule: 'Y6',
    leavesOut: "One job's limit fails the jobs of other clients.",
    test: 'test/slave/serving/conductor/setbacks.test.ts',
    edits: [
      { file: 'src/slave/serving/conductor/setbacks.ts', find: 'jobs.length === 1 ?', replace: 'true ?' },
    ],
  },
  {
    name: 'refused-wave-is-not-halved',
    rule: 'Y6',
    leavesOut: "One command's limit fails the other commands of its pipeline.",
    test: 'test/gateway/waves/waves.test.ts',
    edits: [
      {
        file: 'src/gateway/waves/waves.ts',
        find: "(result.kind === 'refused' || result.kind === 'obstructed') &&",
        replace: "result.kind === 'obstructed' &&",
      },
    ],
  },
  {
    name: 'answer-before-decision',
    rule: 'Y6',
    leavesOut: 'A client is answered, and a failover then loses the decision.',
    test: SCENES,
    isOfTransactions: true,
    edits: [
      {
        file: 'src/slave/serving/conductor/conductor.ts',
        find: 'ledger = writeDecision(base, { round, done, batches });',
        replace: 'ledger = writeDecision(base, { round, done, batches }); answer(batches);',
      },
    ],
  },
  {
    name: 'header-before-decision',
    rule: 'Y6',
    leavesOut: 'An owner applies a round whose decision can still be lost.',
    test: SCENES,
    isOfTransactions: true,
    edits: [
      {
        file: 'src/slave/serving/conductor/conductor.ts',
        find: 'ledger = writeDecision(base, { round, done, batches });',
        replace:
          'this.#owners.ledger = ledger = writeDecision(base, { round, done, batches }); this.#end(round);',
      },
    ],
  },
  {
    name: 'ledger-has-only-the-last-round',
    rule: 'Y6',
    leavesOut: 'An owner that has missed a header drops its seal of a decided round.',
    test: SCENES,
    isOfTransactions: true,
    edits: [
      {
        file: 'src/slave/serving/conductor/decision.ts',
        find: 'stored === undefined ? [] : recordIn(LEDGER, stored.value)',
        replace: '[]',
      },
    ],
  },
  {
    name: 'every-seal-is-applied',
    rule: 'Y7',
    leavesOut: 'An owner applies its part of an abandoned round.',
    test: SCENES,
    isOfTransactions: true,
    edits: [{ file: 'src/slave/serving/rounds/participant.ts', find: 'sealed === decided', replace: 'true' }],
  },
  {
    name: 'owner-asks-for-no-header',
    rule: 'Y7',
    leavesOut: 'A seal stays if its header is lost.',
    test: SCENES,
    isOfTransactions: true,
    edits: [
      {
        file: 'src/slave/serving/rounds/participant.ts',
        find: 'waiting.length > 0 && conductor !== undefined',
        replace: 'false',
      },
    ],
  },
  {
    name: 'unknown-ledger-counts-as-empty',
    rule: 'Y7',
    leavesOut: 'A new conductor makes an owner drop its seal of a decided round.',
    test: SCENES,
    isOfTransactions: true,
    edits: [
      {
        file: 'src/slave/serving/conductor/owners.ts',
        find: "ledger && (ledger.get(partition) ?? '')",
        replace: "ledger?.get(partition) ?? ''",
      },
    ],
  },
  {
    name: 'reading-round-is-not-confirmed',
    rule: 'Y8',
    leavesOut: 'A script reads one partition before a failover, and another one after later writes.',
    test: SCENES,
    isOfTransactions: true,
    edits: [
      {
        file: 'src/slave/serving/conductor/attempt.ts',
        find: 'if (!sealsReads) yield* confirm(',
        replace: 'if (!sealsReads && mayWrite) yield* confirm(',
      },
    ],
  },
  {
    name: 'uncommitted-loan-is-not-awaited',
    rule: 'Y8',
    leavesOut: 'A script returns a value that a failover can still lose.',
    test: SCENES,
    isOfTransactions: true,
    edits: [
      { file: 'src/slave/serving/conductor/attempt.ts', find: 'tangled?.unsettled ?? []', replace: '[]' },
    ],
  },
  {
    name: 'cut-holds-no-keys',
    rule: 'Y8',
    leavesOut: 'DBSIZE counts one partition before two writes, and another one after them.',
    test: SCENES,
    isOfTransactions: true,
    edits: [
      { file: 'src/slave/serving/rounds/holding-steps.ts', find: 'hold.hasAllKeys = true;', replace: '' },
    ],
  },
  {
    name: 'check-ignores-writes',
    rule: 'Y9',
    leavesOut: 'A read sees one partition before a round, and another one after it.',
    test: SCENES,
    isOfTransactions: true,
    edits: [
      {
        file: 'src/slave/serving/rounds/written-keys.ts',
        find: 'keysWrittenSince(replica, from, SEARCHED_BYTES_MAX, upTo)',
        replace: 'new KeyMap()',
      },
    ],
  },
  {
    name: 'check-ignores-seals',
    rule: 'Y9',
    leavesOut:
      'A read sees a round in the partition that has finished it, and the old value of a sealed key.',
    test: SCENES,
    isOfTransactions: true,
    edits: [
      {
        file: 'src/slave/serving/rounds/written-keys.ts',
        find: 'for (const { effects } of sealed) for (const { key } of effects) written.set(key, key);',
        replace: '',
      },
    ],
  },
  {
    name: 'slave-routes-a-script-itself',
    rule: 'L6',
    leavesOut:
      'A script whose first key varies runs outside its lane, and is taken for a write that is done.',
    test: SCENES,
    isOfTransactions: true,
    edits: [
      {
        file: 'src/slave/serving/commands/command-keys.ts',
        find: 'client.routingKey === undefined',
        replace: 'true',
      },
    ],
  },
  {
    name: 'counted-partition-is-not-confirmed',
    rule: 'Y5',
    leavesOut: 'A transaction counts one partition before two writes, and another one after them.',
    test: SCENES,
    isOfTransactions: true,
    edits: [
      {
        file: 'src/slave/serving/conductor/attempt.ts',
        find: 'if (!sealsReads) yield* confirm(',
        replace: 'if (!mayWrite) yield* confirm(',
      },
    ],
  },
  {
    name: 'count-seals-all-keys',
    rule: 'Y5',
    leavesOut: 'The loss of partition 0 makes the keys of all others unavailable.',
    test: SCENES,
    isOfTransactions: true,
    edits: [
      {
        file: 'src/slave/serving/rounds/sealing.ts',
        find: 'tangled?.databases !== undefined;',
        replace: 'hold.hasAllKeys;',
      },
    ],
  },
  {
    name: 'read-waits-for-a-reading-seal',
    rule: 'Y5',
    leavesOut: 'The loss of partition 0 makes keys unreadable that a round has only read.',
    test: SCENES,
    isOfTransactions: true,
    edits: [
      {
        file: 'src/slave/serving/reads/read-view.ts',
        find: 'lock?.spares?.(key) !== true',
        replace: 'true',
      },
    ],
  },
];
