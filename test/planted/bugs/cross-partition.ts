/** Transactions over several partitions. Y9 is in `copies.ts`. */
import type { Bug } from '../bug.ts';

const STEPS = 'test/simulation/transactions/steps.test.ts';

export const crossPartition: readonly Bug[] = [
  {
    name: 'attempt-names-begin-anew',
    rule: 'Y1',
    leavesOut: "A gateway's next start uses the same names, so an old decision commits a new lock.",
    test: STEPS,
    isOfTransactions: true,
    edits: [
      {
        file: 'src/gateway/transactions/coordinator.ts',
        find: 'gateway.id, gateway.start,',
        replace: 'gateway.id, 0,',
      },
    ],
  },
  {
    name: 'command-ignores-locks',
    rule: 'Y2',
    leavesOut: 'A plain command reads or writes a locked key.',
    isOfTransactions: true,
    edits: [
      {
        file: 'src/slave/serving/requests/read-view.ts',
        find: 'run.step !== undefined || !mayHaveLocks(this.#replica)',
        replace: 'true',
      },
    ],
  },
  {
    name: 'only-written-keys-are-locked',
    rule: 'Y2',
    leavesOut: 'A key that a transaction has read or copied can change before the decision.',
    isOfTransactions: true,
    edits: [
      {
        file: 'src/slave/serving/cross-partition/trial.ts',
        find: 'keys: view.used.list()',
        replace: 'keys: effects.map(({ key }) => key)',
      },
    ],
  },
  {
    name: 'flush-drops-decisions',
    rule: 'Y2',
    leavesOut:
      'A flush of the host deletes a decision, so the other partitions take the attempt for aborted.',
    test: STEPS,
    isOfTransactions: true,
    edits: [
      {
        file: 'src/slave/serving/commands/flush.ts',
        find: 'addAll(kept, transactionRecordsOf(replica, committed, changed));',
        replace: '',
      },
    ],
  },
  {
    name: 'step-ignores-locks',
    rule: 'Y3',
    leavesOut: 'A transaction uses a key that another has locked.',
    isOfTransactions: true,
    edits: [
      {
        file: 'src/slave/serving/cross-partition/lock-steps.ts',
        find: 'lockAmong(replicaAt(state, share), keys, inheritedLockOf(step)) !== undefined',
        replace: 'false',
      },
    ],
  },
  {
    name: 'unknown-decision-counts-as-none',
    rule: 'Y4',
    leavesOut: 'A gateway releases the locks without asking the host, which has committed its half.',
    test: STEPS,
    isOfTransactions: true,
    edits: [{ file: 'src/gateway/transactions/committing.ts', find: 'isUnknown(first)', replace: 'false' }],
  },
  {
    name: 'late-decision-is-not-barred',
    rule: 'Y5',
    leavesOut: 'The host commits an attempt whose locks are gone.',
    test: STEPS,
    isOfTransactions: true,
    edits: [
      {
        file: 'src/slave/serving/cross-partition/settling-steps.ts',
        find: "raiseBar('closed', name, writeSet);",
        replace: '',
      },
    ],
  },
  {
    name: 'forgotten-decision-counts-as-none',
    rule: 'Y5',
    leavesOut: 'A gateway that was paused repeats a transaction that another has finished.',
    test: STEPS,
    isOfTransactions: true,
    edits: [
      {
        file: 'src/slave/serving/cross-partition/settling-steps.ts',
        find: "raiseBar('forgotten', name, writeSet)",
        replace: '',
      },
    ],
  },
  {
    name: 'reply-before-finish',
    rule: 'Y6',
    leavesOut: 'The client is answered while its writes are still in locks, so a scan misses them.',
    test: STEPS,
    isOfTransactions: true,
    edits: [
      {
        file: 'src/gateway/transactions/committing.ts',
        find: "trace(txn, 'decided');",
        replace: 'return replyOfTxn(txn);',
      },
    ],
  },
  {
    name: 'old-locks-are-not-reported',
    rule: 'Y7',
    leavesOut: 'The locks of a dead gateway stay.',
    test: STEPS,
    isOfTransactions: true,
    edits: [
      { file: 'src/slave/serving/cross-partition/orphans.ts', find: '...locked.values(), ', replace: '' },
    ],
  },
  {
    name: 'old-decisions-are-not-reported',
    rule: 'Y7',
    leavesOut: 'The decisions of a dead gateway stay.',
    isOfTransactions: true,
    edits: [{ file: 'src/slave/serving/cross-partition/orphans.ts', find: ', ...decided', replace: '' }],
  },
  {
    name: 'check-ignores-writes',
    rule: 'Y8',
    leavesOut: 'A read sees one partition before a transaction, and another after it.',
    test: STEPS,
    isOfTransactions: true,
    edits: [
      {
        file: 'src/slave/serving/cross-partition/read-steps.ts',
        find: '|| mayBeWrittenSince(replica, check)',
        replace: '',
      },
    ],
  },
  {
    name: 'check-ignores-locks',
    rule: 'Y8',
    leavesOut: "A read sees the host's new value, and the old value of a locked key.",
    test: STEPS,
    isOfTransactions: true,
    edits: [
      {
        file: 'src/slave/serving/cross-partition/read-steps.ts',
        find: 'mayAnyBeLocked(replica, check.keys)',
        replace: 'false',
      },
    ],
  },
  {
    name: 'scan-hides-a-locked-key',
    rule: 'Y10',
    leavesOut: 'A scan takes a key for expired that its transaction then makes persistent.',
    test: STEPS,
    isOfTransactions: true,
    edits: [
      {
        file: 'src/slave/replication/locks.ts',
        find: '|| mayBeLocked(replica, key)',
        replace: '',
      },
    ],
  },
  {
    name: 'scan-hides-a-prolonged-key',
    rule: 'W4',
    leavesOut: 'A scan takes a key for expired that an uncommitted write has made persistent.',
    test: STEPS,
    isOfTransactions: true,
    edits: [
      {
        file: 'src/slave/replication/locks.ts',
        find: 'replica.prepared.get(key)?.stored ?? stored',
        replace: 'stored',
      },
    ],
  },
  {
    name: 'locked-key-is-evicted',
    rule: 'Y10',
    leavesOut: 'An evicted key comes back with the end of its transaction.',
    test: STEPS,
    isOfTransactions: true,
    edits: [
      {
        file: 'src/slave/eviction/victims.ts',
        find: 'lockOn(tally.replica, key) !== undefined',
        replace: 'false',
      },
    ],
  },
  {
    name: 'veto-stops-finish',
    rule: 'Y11',
    leavesOut: 'Half of a decided transaction is refused.',
    test: STEPS,
    isOfTransactions: true,
    edits: [
      {
        file: 'src/slave/serving/requests/write-admission.ts',
        find: 'isSettling(request)',
        replace: 'false',
      },
    ],
  },
  {
    name: 'follower-ignores-logged-locks',
    rule: 'Y12',
    leavesOut: 'A follower serves the old value of a key whose transaction is decided.',
    test: STEPS,
    isOfTransactions: true,
    edits: [{ file: 'src/slave/replication/reads.ts', find: '|| isOfTransaction(key)', replace: '' }],
  },
  {
    name: 'waiter-ignores-locks',
    rule: 'Y13',
    leavesOut: 'A blocked client moves an element to a locked key, where the transaction overwrites it.',
    test: STEPS,
    isOfTransactions: true,
    edits: [
      {
        file: 'src/slave/serving/blocking/serving.ts',
        find: 'pendingEntry.readView.lockMetBy(writeSet, command.run) !== undefined',
        replace: 'false',
      },
    ],
  },
  {
    name: 'unlock-wakes-no-waiter',
    rule: 'Y13',
    leavesOut: 'A blocked client that has met a lock sleeps beside its element.',
    test: STEPS,
    isOfTransactions: true,
    edits: [
      { file: 'src/slave/serving/requests/requests.ts', find: 'wakePostponed(state, replica);', replace: '' },
    ],
  },
  {
    name: 'claims-are-ignored',
    rule: 'Y14',
    leavesOut: 'Younger transactions go first, so one that was refused can starve.',
    test: STEPS,
    isOfTransactions: true,
    edits: [
      {
        file: 'src/slave/serving/cross-partition/claims.ts',
        find: 'this.#byKey.size === 0',
        replace: 'true',
      },
    ],
  },
  {
    name: 'lane-overtakes-its-script',
    rule: 'Y15',
    leavesOut: "A pipeline's later commands run before the script that has become a transaction.",
    test: STEPS,
    isOfTransactions: true,
    edits: [
      {
        file: 'src/gateway/lane.ts',
        find: 'lane.lost || lane.heldBy !== undefined ||',
        replace: 'lane.lost ||',
      },
    ],
  },
  {
    name: 'slave-routes-a-script-itself',
    rule: 'L6',
    leavesOut:
      'A script with a random first key runs outside its lane, and is taken for a write that is done.',
    test: STEPS,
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
    name: 'host-is-not-locked-between-attempts',
    rule: 'Y16',
    leavesOut: 'A script that names a key after a new stream id needs another key in each attempt.',
    test: STEPS,
    isOfTransactions: true,
    edits: [
      {
        file: 'src/slave/serving/cross-partition/lock-steps.ts',
        find: 'putLock(step, base, keys, NO_WRITES);',
        replace: '',
      },
    ],
  },
];
