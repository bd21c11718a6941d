/** Rounds that take long, and jobs that are given up. */
import type { Bug } from '../bug.ts';

const SCENES = 'test/simulation/transactions/long-rounds.test.ts';

export const longRounds: readonly Bug[] = [
  {
    name: 'job-is-not-recalled',
    rule: 'Y2',
    leavesOut: "A job that was given up behind a long round overwrites its client's later write.",
    test: SCENES,
    isOfTransactions: true,
    edits: [
      { file: 'src/gateway/commands/gateway-commands.ts', find: 'this.waves.recall(client);', replace: '' },
    ],
  },
  {
    name: 'job-outlives-its-link',
    rule: 'Y2',
    leavesOut: "A dead gateway's job overwrites its client's later write.",
    test: SCENES,
    isOfTransactions: true,
    edits: [{ file: 'src/slave/serving/conductor/jobs.ts', find: 'connection.isClosing || ', replace: '' }],
  },
  {
    name: 'recalled-job-is-decided',
    rule: 'Y2',
    leavesOut: "A job whose last step was late overwrites its client's later write.",
    test: SCENES,
    isOfTransactions: true,
    edits: [
      { file: 'src/slave/serving/conductor/attempt.ts', find: '    checkRecalls(results);\n', replace: '' },
    ],
  },
  {
    name: 'patience-does-not-grow',
    rule: 'Y6',
    leavesOut: 'A short pause of an owner abandons a long round.',
    test: SCENES,
    isOfTransactions: true,
    edits: [
      {
        file: 'src/slave/serving/conductor/owners.ts',
        find: 'patienceMsOf(now - round.beganAt, usualMs)',
        replace: 'patienceMsOf(0, usualMs)',
      },
    ],
  },
  {
    name: 'old-hold-is-dropped-early',
    rule: 'Y3',
    leavesOut: 'A late message of the conductor abandons a long round.',
    test: SCENES,
    isOfTransactions: true,
    edits: [
      { file: 'src/slave/serving/rounds/participant.ts', find: 'heardAt(one) - hold.beganAt', replace: '0' },
    ],
  },
  {
    name: 'replaced-owner-is-awaited',
    rule: 'Y6',
    leavesOut: 'A long round keeps all others waiting for an owner that has been replaced.',
    test: SCENES,
    isOfTransactions: true,
    edits: [
      {
        file: 'src/slave/serving/conductor/owners.ts',
        find: 'this.#linkedOwnerOf(partition) === owner',
        replace: 'true',
      },
    ],
  },
  {
    name: 'job-time-begins-at-its-sending',
    rule: 'Y6',
    leavesOut: 'A long job gets no second try.',
    test: SCENES,
    isOfTransactions: true,
    edits: [
      {
        file: 'src/gateway/waves/waves.ts',
        find: 'for (const item of items) item.since ??= sentAt;',
        replace: 'for (const item of items) item.obstructedAt = item.since ??= sentAt;',
      },
    ],
  },
  {
    name: 'muted-client-gives-up',
    rule: 'E13',
    leavesOut: 'A client that wants no replies loses its commands behind a long round.',
    test: SCENES,
    isOfTransactions: true,
    edits: [
      {
        file: 'src/redis/frontend/connections/input-end.ts',
        find: '  return wantsReply;\n',
        replace: '  return true;\n',
      },
    ],
  },
  {
    name: 'recall-is-sent-once',
    rule: 'Y2',
    leavesOut: "A recall is lost with its link, and the job overwrites its client's later write.",
    test: SCENES,
    isOfTransactions: true,
    edits: [
      {
        file: 'src/gateway/waves/batches.ts',
        find: '() => this.#repeatRecalls(flying)',
        replace: '() => undefined',
      },
    ],
  },
];
