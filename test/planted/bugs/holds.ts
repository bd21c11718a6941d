/** Rounds, at the owners. */
import type { Bug } from '../bug.ts';

const SCENES = 'test/simulation/transactions/owners.test.ts';

export const holds: readonly Bug[] = [
  {
    name: 'lent-key-is-not-held',
    rule: 'Y3',
    leavesOut: 'A round overwrites a write that came after its loan.',
    test: SCENES,
    isOfTransactions: true,
    edits: [
      {
        file: 'src/slave/serving/rounds/holding-steps.ts',
        find: 'for (const key of found.keys ?? []) doing?.hold.keys.set(key, key);',
        replace: '',
      },
    ],
  },
  {
    name: 'steps-are-not-counted',
    rule: 'Y3',
    leavesOut: 'A round goes on although its hold was dropped.',
    test: SCENES,
    isOfTransactions: true,
    edits: [
      {
        file: 'src/slave/serving/rounds/participant.ts',
        find: 'this.#nextStep(round, partition, known) !== number',
        replace: 'false',
      },
    ],
  },
  {
    name: 'dropped-hold-comes-back',
    rule: 'Y3',
    leavesOut:
      'A repeated first step makes a new hold, and the round overwrites what was written in between.',
    test: SCENES,
    isOfTransactions: true,
    edits: [
      {
        file: 'src/slave/serving/rounds/participant.ts',
        find: 'this.#heldFor.get(partition) === round',
        replace: 'false',
      },
    ],
  },
  {
    name: 'hold-outlasts-the-conductor',
    rule: 'Y3',
    leavesOut: 'Writes to a held key fail for as long as the conductor is away.',
    test: SCENES,
    isOfTransactions: true,
    edits: [
      {
        file: 'src/slave/serving/rounds/participant.ts',
        find: 'now >= host.busy.deadlineOf(heardAt(one), patienceMs)',
        replace: 'false',
      },
    ],
  },
  {
    name: 'hold-outlasts-a-fence',
    rule: 'Y3',
    leavesOut: 'A former owner keeps its hold for good.',
    test: SCENES,
    isOfTransactions: true,
    edits: [
      {
        file: 'src/slave/replication/hard-state.ts',
        find: 'replica.prepared.hold = undefined;',
        replace: '',
      },
    ],
  },
  {
    name: 'scan-hides-a-held-key',
    rule: 'Y3',
    leavesOut: 'A scan takes a key for expired that its round then makes persistent.',
    test: SCENES,
    isOfTransactions: true,
    edits: [{ file: 'src/slave/replication/locks.ts', find: '|| mayBeLocked(replica, key)', replace: '' }],
  },
  {
    name: 'held-key-is-evicted',
    rule: 'Y3',
    leavesOut: 'An evicted key comes back with the finish of its round.',
    test: SCENES,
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
    name: 'step-waits-behind-eviction',
    rule: 'Y3',
    leavesOut:
      "A write waits for room, its round's end waits behind it, and the held keys cannot be evicted.",
    test: SCENES,
    isOfTransactions: true,
    edits: [
      {
        file: 'src/slave/serving/requests/requests.ts',
        find: 'evicting.has(replica) &&',
        replace: 'false &&',
      },
    ],
  },
  {
    name: 'seal-waits-for-eviction',
    rule: 'Y3',
    leavesOut: 'A seal waits for the eviction of keys that its own round holds.',
    test: SCENES,
    isOfTransactions: true,
    edits: [
      {
        file: 'src/slave/serving/requests/write-admission.ts',
        find: "room === 'later' && !holdsKeys(replica, request)",
        replace: "room === 'later'",
      },
    ],
  },
  {
    name: 'command-ignores-seals',
    rule: 'Y5',
    leavesOut: 'A client misses an acknowledged round, or the finish overwrites its write.',
    test: SCENES,
    isOfTransactions: true,
    edits: [
      {
        file: 'src/slave/serving/reads/read-view.ts',
        find: 'run.step !== undefined || !mayHaveLocks(this.#replica)',
        replace: 'true',
      },
    ],
  },
  {
    name: 'seal-lacks-the-keys-read',
    rule: 'Y5',
    leavesOut: 'A failover frees a key that a round has read, while another seal is on its way.',
    test: SCENES,
    isOfTransactions: true,
    edits: [
      { file: 'src/slave/serving/rounds/sealing.ts', find: 'keys: others.list()', replace: 'keys: []' },
    ],
  },
  {
    name: 'seal-is-answered-at-once',
    rule: 'Y5',
    leavesOut: 'A round is decided, and a failover then loses one of its seals.',
    test: SCENES,
    isOfTransactions: true,
    edits: [
      {
        file: 'src/slave/serving/rounds/participant.ts',
        find: 'stepping.answerWhenCommitted(write(doing))',
        replace: 'stepping.answer(write(doing))',
      },
    ],
  },
  {
    name: 'follower-ignores-logged-seals',
    rule: 'Y5',
    leavesOut: 'A follower serves the old value of a key whose round is decided.',
    test: SCENES,
    isOfTransactions: true,
    edits: [{ file: 'src/slave/replication/reads.ts', find: '|| isOfTransaction(key)', replace: '' }],
  },
  {
    name: 'veto-stops-finish',
    rule: 'Y5',
    leavesOut: 'Half of a decided round is refused.',
    test: SCENES,
    isOfTransactions: true,
    edits: [
      {
        file: 'src/slave/serving/requests/write-admission.ts',
        find: 'if (isSettling(request))',
        replace: 'if (false)',
      },
    ],
  },
  {
    name: 'rounds-overtake-waiting-commands',
    rule: 'Y5',
    leavesOut: 'Rounds on a hot key starve its other commands.',
    test: SCENES,
    isOfTransactions: true,
    edits: [
      {
        file: 'src/slave/serving/requests/requests.ts',
        find: 'resumeUnlocked(state, replica, (waiting) => onRequest(state, batch, waiting));',
        replace: '',
      },
    ],
  },
  {
    name: 'older-round-is-not-refused',
    rule: 'Y7',
    leavesOut: 'A late step takes the hold from the running round.',
    test: SCENES,
    isOfTransactions: true,
    edits: [
      {
        file: 'src/slave/serving/rounds/participant.ts',
        find: 'if (round > this.#latest) this.#latest = round;',
        replace: 'this.#latest = round;',
      },
    ],
  },
  {
    name: 'waiter-ignores-seals',
    rule: 'Y10',
    leavesOut: 'A blocked client moves an element to a sealed key, where the finish overwrites it.',
    test: SCENES,
    isOfTransactions: true,
    edits: [
      {
        file: 'src/slave/serving/requests/serving-waiters.ts',
        find: 'pendingEntry.readView.lockMetBy(writeSet, command.run) !== undefined',
        replace: 'false',
      },
    ],
  },
  {
    name: 'finish-wakes-no-waiter',
    rule: 'Y10',
    leavesOut: 'A blocked client that has met a seal sleeps beside its element.',
    test: SCENES,
    isOfTransactions: true,
    edits: [
      { file: 'src/slave/serving/requests/requests.ts', find: 'wakePostponed(state, replica);', replace: '' },
    ],
  },
  {
    name: 'staged-pages-stay',
    rule: 'Y11',
    leavesOut: 'An abandoned round leaves the pages of a large value behind.',
    test: SCENES,
    isOfTransactions: true,
    edits: [
      {
        file: 'src/slave/serving/rounds/finishing.ts',
        find: 'record.staged.map(abandonment)',
        replace: '[]',
      },
    ],
  },
  {
    name: 'scan-hides-a-prolonged-key',
    rule: 'W4',
    leavesOut: 'A scan takes a key for expired that an uncommitted write has made persistent.',
    test: SCENES,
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
    name: 'read-passes-an-expired-key',
    rule: 'Y5',
    leavesOut: 'A key is reported as gone that a round has found alive.',
    test: SCENES,
    isOfTransactions: true,
    edits: [
      {
        file: 'src/slave/serving/reads/read-view.ts',
        find: ' && writeSet.expired.length === 0',
        replace: '',
      },
    ],
  },
  {
    name: 'rounds-weigh',
    rule: 'C1',
    leavesOut: 'Seals and answers evict keys far below maxmemory.',
    test: SCENES,
    isOfTransactions: true,
    edits: [
      { file: 'src/redis/keyspace/weight.ts', find: 'if (isOfTransaction(key)) return 0;', replace: '' },
    ],
  },
];
