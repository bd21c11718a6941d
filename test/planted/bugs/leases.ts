/** Promises without one of their rules: from when, for what and how long they count, and who looks at them. */
import { LONGEST_LEASES } from '../../simulation/plan.ts';
import type { Bug } from '../bug.ts';
import { CRASHES, CUTS } from '../worlds.ts';

const FENCING = 'src/coordination/reconfiguration/fencing.ts';
const LEASES = 'src/slave/replication/leases.ts';
const REPLICA = 'src/slave/replication/replica.ts';
const AUTHORITY = 'src/slave/serving/guards/authority.ts';
const DATA_COMMANDS = 'src/slave/serving/commands/data-commands.ts';

export const leases: readonly Bug[] = [
  {
    name: 'serves-on-expired-promises',
    rule: 'P4',
    leavesOut: 'An open owner answers whether its promises are over or not.',
    worlds: CUTS,
    edits: [
      {
        file: REPLICA,
        find: '  now < replica.authorityUntil && isOpen(replica);',
        replace: '  now < Infinity && isOpen(replica);',
      },
    ],
  },
  {
    name: 'no-look-after-the-read',
    rule: 'P4',
    leavesOut:
      'Authority is looked at before a read and not after it: the process may have stood still in between.',
    test: 'test/slave/serving/commands/data-commands.test.ts',
    edits: [
      {
        file: DATA_COMMANDS,
        find: "    if (refusalBehind !== undefined) return refusalBehind;\n    if (!this.#host.isAwake()) return 'later';\n",
        replace: '',
      },
    ],
  },
  {
    name: 'no-look-after-the-wait',
    rule: 'P4',
    leavesOut: 'What waited in the machine and tells of state is answered without a look at the promises.',
    worlds: CUTS,
    edits: [
      {
        file: 'src/slave/replication/history.ts',
        find: 'isLogged || isAuthority(replica, now) || isConfirmed(replica, at)',
        replace: 'true',
      },
      {
        file: DATA_COMMANDS,
        find: 'return readRefusalOf(this.#state, inFlight, now, at) ?? reply;',
        replace: 'return reply;',
      },
    ],
  },
  {
    name: 'confirmed-before-it-was-asked',
    rule: 'P4',
    leavesOut: 'A request is answered on what others said to a question that left before the request came.',
    worlds: CUTS,
    edits: [
      {
        file: REPLICA,
        find: 'if (confirmedAt < since && ',
        replace: 'if (confirmedAt < 0 && ',
      },
    ],
  },
  {
    name: 'vouched-for-before-it-was-asked',
    rule: 'P7',
    leavesOut: 'A closed owner reads on an older word of the coordination server.',
    worlds: CUTS,
    edits: [{ file: AUTHORITY, find: 'role.confirmedAt >= since', replace: 'role.confirmedAt >= 0' }],
  },
  {
    name: 'vouched-for-whoever-asks',
    rule: 'P7',
    leavesOut: 'The coordination server says yes without looking whether somebody else has become the owner.',
    guardedBy:
      'The order of a link: a slave hears of the newer configuration before it gets this answer, and then it no longer asks as the owner.',
    test: 'test/coordination/coordinator.test.ts',
    edits: [
      {
        file: 'src/coordination/coordinator.ts',
        find: 'partitions: question.partitions.filter(isStillOwner)',
        replace: 'partitions: question.partitions',
      },
    ],
  },
  {
    name: 'reads-before-it-was-ever-open',
    rule: 'P7',
    leavesOut:
      'A new owner reads while its members catch up: the one before may have answered more than it knows to be committed.',
    worlds: CRASHES,
    edits: [
      {
        file: 'src/slave/replication/role.ts',
        find: 'isEstablished: before?.isEstablished ?? false',
        replace: 'isEstablished: true',
      },
    ],
  },
  {
    name: 'promise-from-its-receipt',
    rule: 'P3',
    leavesOut: 'A promise counts from when it arrives, not from when it was asked for.',
    edits: [
      {
        file: LEASES,
        find: 'instant(askedAt + holdsMs)',
        replace: 'instant(host.now + holdsMs)',
      },
    ],
  },
  {
    name: 'promise-of-any-epoch',
    rule: 'P2',
    leavesOut:
      'Promises are given to a slave, whatever epoch it names: an old owner lives on its former copy.',
    worlds: CUTS,
    edits: [
      {
        file: LEASES,
        find: '    if (replica === undefined || replica.configuration.epoch !== epoch) continue;\n',
        replace: '    if (replica === undefined) continue;\n',
      },
      { file: LEASES, find: '!mayGive || !replica.peers.has(to)', replace: '!mayGive' },
      {
        file: 'src/slave/inputs/peer-input.ts',
        find: 'onPing((index) => sharedAt(state, speaker, index), ',
        replace: 'onPing((index) => state.replicas[index], ',
      },
    ],
  },
  {
    name: 'drift-not-counted-off',
    rule: 'P1',
    leavesOut: 'Clocks are taken to run alike: a slow one keeps a promise that a fast one has seen end.',
    worlds: { ...CUTS, pace: LONGEST_LEASES },
    edits: [
      {
        file: LEASES,
        find: 'host.leaseMs * (1 - DRIFT) - SLEEP_ALLOWANCE_MS',
        replace: 'host.leaseMs - SLEEP_ALLOWANCE_MS',
      },
      {
        file: FENCING,
        find: 'at + reply.unknownLeasesMs * (1 + DRIFT)',
        replace: 'at + reply.unknownLeasesMs',
      },
      { file: FENCING, find: 'at + ms * (1 + DRIFT)', replace: 'at + ms' },
    ],
  },
  {
    name: 'promises-outlive-a-sleep',
    rule: 'P5',
    leavesOut: 'A machine that slept takes up its promises where its clock stood still.',
    worlds: { ...CUTS, kinds: ['sleep'] },
    edits: [
      {
        file: 'src/slave/slave.ts',
        find: '      state.host.sleptAt = input.now;\n      for (const replica of replicasOf(state)) dropHeld(replica);\n',
        replace: '',
      },
    ],
  },
  {
    name: 'short-sleeps-not-counted-off',
    rule: 'P5',
    leavesOut:
      'A sleep too short to be seen is taken for none: the promise of him who did not sleep ends before.',
    worlds: { ...CUTS, kinds: ['nap'], everyMs: 200 },
    edits: [
      {
        file: LEASES,
        find: 'host.leaseMs * (1 - DRIFT) - SLEEP_ALLOWANCE_MS',
        replace: 'host.leaseMs * (1 - DRIFT)',
      },
    ],
  },
];
