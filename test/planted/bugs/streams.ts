/** Streams without one of their rules. */
import type { Bug } from '../bug.ts';
import { RESENDING } from '../worlds.ts';

const [SOURCES, TESTS] = ['src/redis/datatypes/stream', 'test/redis/datatypes/stream'];

const BLOCKED = 'test/simulation/blocked-in-ring.test.ts';

export const streams: readonly Bug[] = [
  {
    name: 'stream-ids-by-the-partition-clock',
    rule: 'X1',
    leavesOut: 'Ids follow the clock of the partition, which stays ahead once a machine was.',
    test: `${TESTS}/entries.test.ts`,
    edits: [
      {
        file: `${SOURCES}/entries.ts`,
        find: 'Math.floor(wallTimeOf(time))',
        replace: 'Math.floor(time.now)',
      },
    ],
  },
  {
    name: 'stream-ids-by-the-clock-alone',
    rule: 'X1',
    leavesOut: 'An id is the time, also if the last one is not lower.',
    worlds: { ...RESENDING, kinds: ['wall-jump', 'crash', 'rush'], troubledMs: 20_000 },
    edits: [
      {
        file: `${SOURCES}/entries.ts`,
        find: 'if (isBelow(last, id)) return id;',
        replace: "if (wanted === 'any' || isBelow(last, id)) return id;",
      },
    ],
  },
  {
    name: 'stream-forgets-its-last-id',
    rule: 'X1',
    leavesOut: 'The last id is that of the last entry, so the id of a removed one is given again.',
    test: `${TESTS}/entries.test.ts`,
    edits: [
      { file: `${SOURCES}/stream.ts`, find: 'higherOf(lastIdIn(head), this.topId)', replace: 'this.topId' },
    ],
  },
  {
    name: 'delivered-entries-not-kept',
    rule: 'X3',
    leavesOut: 'The reply to XREADGROUP is not kept, so with NOACK a failover loses its entries.',
    test: `${TESTS}/group-commands.test.ts`,
    edits: [{ file: `${SOURCES}/reading.ts`, find: '    takes: true,\n', replace: '' }],
  },
  {
    name: 'dollar-sent-again',
    rule: 'X4',
    leavesOut: 'A woken reader says $ again, and so passes over the entry that has woken it.',
    test: BLOCKED,
    edits: [{ file: `${SOURCES}/blocking.ts`, find: '  resolve,\n', replace: '' }],
  },
  {
    name: 'readers-in-one-queue',
    rule: 'X5',
    leavesOut: 'Readers are woken in turns, so one that finds nothing keeps those behind it waiting.',
    test: BLOCKED,
    edits: [{ file: `${SOURCES}/blocking.ts`, find: "wakes: 'all'", replace: "wakes: 'first'" }],
  },
  {
    name: 'groups-in-one-queue',
    rule: 'X5',
    leavesOut: 'The consumers of all groups are one queue.',
    test: BLOCKED,
    edits: [{ file: `${SOURCES}/blocking.ts`, find: "options.group?.toString('latin1')", replace: "''" }],
  },
  {
    name: 'blocked-reader-asks-a-replica',
    rule: 'X6',
    leavesOut: 'A woken reader may ask a replica that does not have the entry yet, and sleeps on.',
    test: 'test/gateway/commands/gateway-commands.test.ts',
    edits: [{ file: 'src/gateway/commands/forwarder.ts', find: 'atOwner(plan)', replace: 'plan' }],
  },
  {
    name: 'consumers-wake-each-other',
    rule: 'X7',
    leavesOut: 'A change without a keyspace event wakes consumers, too.',
    test: `${TESTS}/blocking.test.ts`,
    edits: [
      {
        file: `${SOURCES}/blocking.ts`,
        find: 'event === MODIFIED || ',
        replace: '',
      },
    ],
  },
  {
    name: 'each-poll-is-a-write',
    rule: 'X7',
    leavesOut: 'A consumer that gets nothing is noted each time.',
    test: `${TESTS}/group-commands.test.ts`,
    edits: [{ file: `${SOURCES}/opening.ts`, find: 'const SEEN_MS = 1_000;', replace: 'const SEEN_MS = 0;' }],
  },
  {
    name: 'duplicate-by-the-target-of-a-move',
    rule: 'X9',
    leavesOut: 'The target of a move drops an entry because it still remembers the message.',
    test: 'test/redis/datatypes/stream/producers.test.ts',
    edits: [
      {
        file: 'src/redis/datatypes/stream/entries.ts',
        find: "writeSet.isFromSource ? addition.wanted === 'any' : known !== undefined",
        replace: 'known !== undefined',
      },
    ],
  },
];
