/** Clients that block or watch. */
import type { Bug } from '../bug.ts';

const SERVING = 'src/slave/serving/requests/serving-waiters.ts';
const BLOCKED = 'test/simulation/blocked-at-owner.test.ts';
const WATCHING = 'test/simulation/watching.test.ts';

export const waits: readonly Bug[] = [
  {
    name: 'waiter-served-after-the-batch',
    rule: 'W9',
    leavesOut: 'The next command runs before the blocked client is served, and takes its element away.',
    test: BLOCKED,
    edits: [
      {
        file: 'src/slave/serving/requests/requests.ts',
        find: '    else if (state.ready.size > 0) serveIfHeard(state, batch, replica, at);\n',
        replace: '',
      },
    ],
  },
  {
    name: 'waiter-leaves-before-its-outcome',
    rule: 'W9',
    leavesOut:
      'A client whose time is over is told so at once, and the element that is on its way to it is lost.',
    test: 'test/simulation/waits.test.ts',
    edits: [
      {
        file: 'src/redis/frontend/blocking/blocked-clients.ts',
        find: '    else this.#giveUp(blocked, ending);\n  }\n',
        replace: '    if (this.#isHere(blocked)) this.#giveUp(blocked, ending);\n  }\n',
      },
    ],
  },
  {
    name: 'departed-client-takes-an-element',
    rule: 'W9',
    leavesOut:
      'A blocking command that was sent again takes an element, although its client has left meanwhile.',
    test: 'test/slave/serving/commands/gateway-waiters.test.ts',
    edits: [
      {
        file: 'src/slave/serving/requests/requests.ts',
        find: 'if (hasLeft(waiter))',
        replace: 'if (false)',
      },
    ],
  },
  {
    name: 'short-wait-gets-nothing',
    rule: 'W9',
    leavesOut:
      'A client whose time is over before its command has run gets nil from a list that has elements.',
    test: 'test/slave/serving/commands/gateway-waiters.test.ts',
    edits: [{ file: SERVING, find: ' && waiter.since > 0', replace: '' }],
  },
  {
    name: 'watch-compares-values',
    rule: 'W12',
    leavesOut: 'Writes are not counted, so a key that was set and deleted again passes for unchanged.',
    test: WATCHING,
    edits: [
      {
        file: 'src/slave/owner-state/watched-keys.ts',
        find: 'counter.writes === writes && ',
        replace: '',
      },
    ],
  },
  {
    name: 'watch-overtakes-a-write',
    rule: 'W12',
    leavesOut:
      'A WATCH is answered beside an uncommitted write that is counted already, so the client reads the old value.',
    test: WATCHING,
    edits: [
      {
        file: 'src/slave/serving/commands/transactions.ts',
        find: ' awaitsWrites: true,',
        replace: '',
      },
    ],
  },
  {
    name: 'watch-answered-by-the-tail',
    rule: 'W12',
    leavesOut:
      'In a chain, a WATCH behind an uncommitted write is answered when the tail says that it lacks that write.',
    test: WATCHING,
    edits: [
      {
        file: 'src/slave/serving/requests/requests.ts',
        find: '|| isPlaced ||',
        replace: '|| request.isBehind ||',
      },
    ],
  },
  {
    name: 'watch-outlasts-foreign-entries',
    rule: 'W12',
    leavesOut: 'An owner keeps its watches although its log has got writes that another owner evaluated.',
    test: 'test/slave/serving/links/watches.test.ts',
    edits: [
      {
        file: 'src/slave/replication/history.ts',
        find: "  if (role.kind === 'owner') role.watchedKeys = role.dumpedKeys = undefined;\n",
        replace: '',
      },
    ],
  },
  {
    name: 'delivery-not-cached',
    rule: 'W13',
    leavesOut: 'The next owner knows that an element was taken, but not for whom.',
    test: BLOCKED,
    edits: [
      {
        file: SERVING,
        find: '    dedupTable.noteDelivery(once, bytes, pendingEntry.readView.now);\n',
        replace: '',
      },
    ],
  },
  {
    name: 'waits-not-begun-anew',
    rule: 'W14',
    leavesOut: 'A gateway takes its clients for blocked at an owner that has never heard of them.',
    test: BLOCKED,
    edits: [{ file: 'src/gateway/gateway.ts', find: '      lane.hasWaits ||= isWait;\n', replace: '' }],
  },
  {
    name: 'silent-gateway-served',
    rule: 'W15',
    leavesOut: 'Elements are taken for the clients of a machine that has died without a sound.',
    test: BLOCKED,
    edits: [{ file: SERVING, find: '    areHeard &&= isHeard(gateway, at);\n', replace: '' }],
  },
  {
    name: 'woken-client-has-no-claim',
    rule: 'Y10',
    leavesOut: 'A later RPOP takes the element for which a client was woken.',
    test: 'test/simulation/blocked-in-ring.test.ts',
    edits: [
      {
        file: 'src/slave/serving/requests/requests.ts',
        find: ' ?? claimMetBy(state, replica, request, writeSet)',
        replace: '',
      },
    ],
  },
  {
    name: 'dropped-part-stays-away',
    rule: 'Y10',
    leavesOut:
      'A part that its owner has dropped does not wait again, so its client sleeps beside an element.',
    test: 'test/simulation/blocked-in-ring.test.ts',
    edits: [
      {
        file: 'src/redis/frontend/blocking/spanning-wait.ts',
        find: 'if (!this.#isWithdrawn) this.#enter(part);',
        replace: '',
      },
    ],
  },
  {
    name: 'waiter-does-not-hear-its-job-out',
    rule: 'Y10',
    leavesOut: 'A client is told of its timeout while its job runs, and the element is lost.',
    test: 'test/redis/frontend/blocking/blocking-command.test.ts',
    edits: [
      {
        file: 'src/redis/frontend/blocking/spanning-wait.ts',
        find: "if (this.#stage !== 'waiting') return;",
        replace:
          "if (this.#stage === 'attempting' && this.#isWithdrawn) this.#end('nothing');\n    if (this.#stage !== 'waiting') return;",
      },
    ],
  },
];
