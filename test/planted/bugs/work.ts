/** Scripts, and clients that wait for elements, without one of their rules. */
import type { Bug } from '../bug.ts';

const WRITE_SET = 'src/redis/keyspace/write-set.ts';

export const work: readonly Bug[] = [
  {
    name: 'failed-script-leaves-its-writes',
    rule: 'L2',
    leavesOut: 'What a script has written before an error ended it stays.',
    edits: [
      {
        file: 'src/redis/frontend/scripting/interpreter.ts',
        find: 'isKept(ending, errors) || writeSet.isFromSource',
        replace: 'true',
      },
    ],
  },
  {
    name: 'failing-script-is-undone-by-default',
    rule: 'L2',
    leavesOut: 'A script that raises an error loses its writes, although nobody has asked for that.',
    test: 'test/redis/frontend/scripting/interpreter.test.ts',
    edits: [
      {
        file: 'src/redis/frontend/scripting/outcomes.ts',
        find: "errors !== 'undo'",
        replace: "errors === 'keep'",
      },
    ],
  },
  {
    name: 'keyless-script-is-numbered-in-a-ring',
    rule: 'O1',
    leavesOut: 'A numbered script may find another first key, in a partition that does not know its writer.',
    test: 'test/slave/serving/commands/command-keys.test.ts',
    edits: [{ file: 'src/redis/commands/piazza/once.ts', find: 'partitions > 1 &&', replace: 'false &&' }],
  },
  {
    name: 'deposed-owner-drops-its-events',
    rule: 'M12',
    leavesOut: 'An owner steps down with uncommitted entries, and nobody learns that their events are lost.',
    test: 'test/slave/replication/key-changes.test.ts',
    edits: [
      {
        file: 'src/slave/replication/key-changes.ts',
        find: 'this.#told.push(LOST_EVENTS)',
        replace: 'void LOST_EVENTS',
      },
    ],
  },
  {
    name: 'broken-link-drops-events',
    rule: 'M12',
    leavesOut: "An owner's link for reports breaks, and the subscribers of its events stay connected.",
    test: 'test/gateway/change-subscription.test.ts',
    edits: [
      {
        file: 'src/gateway/change-subscription.ts',
        find: 'this.isOn && this.#sources.has(slave)',
        replace: 'false',
      },
    ],
  },
  {
    name: 'transaction-publishes-after-its-commit',
    rule: 'L12',
    leavesOut: "The client's server publishes for a transaction that writes, so its death loses the message.",
    test: 'test/redis/frontend/session/dispatcher.test.ts',
    edits: [
      {
        file: 'src/redis/frontend/pubsub/transactions.ts',
        find: "spec.kind === 'write'",
        replace: 'isScript(spec)',
      },
    ],
  },
  {
    name: 'imitated-limit-undoes-transaction',
    rule: 'L3',
    leavesOut: "A limit is known by its text, so a script's own error undoes its transaction.",
    test: 'test/redis/frontend/scripting/outcomes.test.ts',
    edits: [
      {
        file: 'src/slave/serving/writes/transaction.ts',
        find: 'isLimit(reply)',
        replace: "reply.text.startsWith('LIMIT ')",
      },
    ],
  },
  {
    name: 'passed-limit-keeps-transaction',
    rule: 'L3',
    leavesOut: 'A limit that a script passes on loses its kind, so the rest of its transaction is done.',
    test: 'test/redis/frontend/scripting/outcomes.test.ts',
    edits: [
      { file: 'src/redis/frontend/scripting/outcomes.ts', find: 'passed.kind,', replace: "'ordinary'," },
    ],
  },
  {
    name: 'undone-function-keeps-its-variables',
    rule: 'L9',
    leavesOut: "A function that is undone leaves its changes in its library's variables.",
    test: 'test/slave/serving/guards/evaluation.test.ts',
    edits: [{ file: WRITE_SET, find: '    this.undoVariables();\n', replace: '' }],
  },
  {
    name: 'abandoned-round-keeps-variables',
    rule: 'L9',
    leavesOut: "A function changes its library's variables in a round that is abandoned.",
    test: 'test/simulation/transactions/functions.test.ts',
    edits: [
      {
        file: 'src/slave/serving/conductor/attempt.ts',
        find: '    undo();\n',
        replace: '',
      },
    ],
  },
  {
    name: 'long-script-overtaken',
    rule: 'L11',
    leavesOut: 'A script that is interrupted waits alone, so the commands behind it run first.',
    test: 'test/redis/frontend/scripting/long-scripts.test.ts',
    edits: [
      {
        file: 'src/slave/serving/requests/requests.ts',
        find: '    parkForCooldown(state, replica, request);\n',
        replace: '    host.out.afterDurable(() => parkForCooldown(state, replica, request));\n',
      },
    ],
  },
  {
    name: 'transaction-subscribes-late',
    rule: 'L12',
    leavesOut: 'SUBSCRIBE in a transaction begins only when the owner has answered, and misses messages.',
    test: 'test/redis/frontend/transactions/stepwise-exec.test.ts',
    edits: [
      {
        file: 'src/redis/frontend/transactions/early-effects.ts',
        find: '    this.#subscribe();\n',
        replace: '',
      },
    ],
  },
  {
    name: 'script-done-by-half',
    rule: 'L1',
    leavesOut: 'Of all strings that a script has written, only the first gets into the log.',
    edits: [
      {
        file: WRITE_SET,
        find: "    this.#workspace.add({ kind: 'put', key, value: record, isCollection, expiresAt });\n",
        replace: `    if (!this.isInScript || isCollection || this.effects.length === 0)
      this.#workspace.add({ kind: 'put', key, value: record, isCollection, expiresAt });
`,
      },
    ],
  },
];
