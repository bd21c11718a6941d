/** Clients that hang up, and servers that stand still. */
import type { Bug } from '../bug.ts';

const CONNECTION = 'src/redis/frontend/connections/io/connection.ts';
const test = 'test/simulation/hang-ups.test.ts';

export const hangUps: readonly Bug[] = [
  {
    name: 'reset-drops-the-pipeline',
    rule: 'E13',
    leavesOut: 'The commands of a client that sends and closes are dropped at the first reply.',
    test,
    edits: [{ file: CONNECTION, find: 'if (hasCommands && ', replace: 'if (false && ' }],
  },
  {
    name: 'newcomer-overtakes-a-departure',
    rule: 'E13',
    leavesOut: "A client's next connection overtakes the commands that it has sent before it closed.",
    test,
    edits: [
      {
        file: 'src/redis/frontend/connections/input-end.ts',
        find: 'this.#mayWait &&= this.#deps.departures.areAny',
        replace: 'this.#mayWait = false',
      },
    ],
  },
  {
    name: 'given-up-write-is-sent-again',
    rule: 'E13',
    leavesOut: 'A write that was given up goes to the next owner, and overwrites a later one.',
    test,
    edits: [
      {
        file: 'src/gateway/withdrawals.ts',
        find: 'forward.isAbandoned ||= forward.client === client;',
        replace: 'void forward;',
      },
    ],
  },
  {
    name: 'standstill-goes-unnoticed',
    rule: 'E14',
    leavesOut: 'A server wakes, and forwards a write that its client has given up.',
    test,
    edits: [
      {
        file: 'src/gateway/standstill.ts',
        find: 'passedMs - workedMs >= this.failureTimeoutMs',
        replace: 'false',
      },
    ],
  },
  {
    name: 'backlog-outlasts-a-standstill',
    rule: 'E14',
    leavesOut: 'A woken server accepts a connection that has waited for it, and runs its old write.',
    test,
    edits: [
      {
        file: 'src/redis/frontend/connections/io/clients.ts',
        find: 'this.#stale.left = queuedMax;',
        replace: '',
      },
    ],
  },
  {
    name: 'dead-machine-keeps-its-links',
    rule: 'E14',
    leavesOut: 'A write from a machine that was declared dead arrives late, and overwrites a later one.',
    test,
    edits: [{ file: 'src/slave/serving/links/dead-gateways.ts', find: 'dead.length === 0', replace: 'true' }],
  },
  {
    name: 'long-turn-goes-unnoticed',
    rule: 'E13',
    leavesOut: 'A busy gateway forwards a write that its client has given up meanwhile.',
    test,
    edits: [
      { file: 'src/gateway/standstill.ts', find: 'if (passedMs >= GIVEN_UP_MS)', replace: 'if (false)' },
    ],
  },
  {
    name: 'waiting-newcomer-never-gives-up',
    rule: 'E13',
    leavesOut: 'A busy gateway runs the write of a new client that has given up behind a departed one.',
    test,
    edits: [
      { file: 'src/redis/frontend/connections/input-end.ts', find: ' || inputBytes > 0 ?', replace: ' ?' },
    ],
  },
  {
    name: 'unread-newcomer-never-gives-up',
    rule: 'E13',
    leavesOut: 'A new client with a large write gives up behind a departed one, and the write runs.',
    test: 'test/redis/frontend/connections/input-end.test.ts',
    edits: [
      { file: 'src/redis/frontend/connections/input-end.ts', find: 'client.lookForEnd();', replace: '' },
    ],
  },
  {
    name: 'any-hang-up-in-a-long-turn-gives-up',
    rule: 'E13',
    leavesOut: 'A busy gateway drops the write of a client that has sent and closed.',
    test,
    edits: [
      {
        file: 'src/redis/frontend/connections/input-end.ts',
        find: "silenceMs >= GIVEN_UP_MS ? 'yes' : 'no'",
        replace: "'yes'",
      },
    ],
  },
];
