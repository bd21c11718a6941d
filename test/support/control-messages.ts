/** Control messages of every kind, both ways, for the laws of their codec. */
import fc from 'fast-check';

import type { FromSlave, ToSlave } from '../../src/common/message/control.ts';
import type { FromServer, ToServer } from '../../src/common/message/servers.ts';
import { configurations, epochs, counts, members, names, partitions, slaves, stores } from './wire-values.ts';

const safe = fc.oneof(
  fc.nat(),
  fc.maxSafeNat(),
  fc.constantFrom(0, 2 ** 31, 2 ** 32, Number.MAX_SAFE_INTEGER),
);
const ms = fc.oneof(fc.double({ min: 0, max: 1e9, noNaN: true }), fc.nat());
const ports = fc.constantFrom(0, 1, 65_535);
const phrases = fc.oneof(
  fc.string({ unit: 'grapheme', maxLength: 200 }).filter((text) => text.length <= 1_024),
  fc.constantFrom('', 'ü'.repeat(1_024), '__proto__'),
);
const kind = <Kind extends string>(arg: Kind): { readonly kind: fc.Arbitrary<Kind> } => ({
  kind: fc.constant(arg),
});
const lists = <T>(item: fc.Arbitrary<T>): fc.Arbitrary<readonly T[]> => fc.array(item, { maxLength: 4 });
const zones = fc.option(slaves, { nil: undefined });

const boots = fc.record({ count: safe, nonce: names });
const adopted = { partition: partitions, configuration: configurations };
const records = fc.record({
  id: slaves,
  store: stores,
  boot: boots,
  host: phrases,
  port: ports,
  peerPort: ports,
  readPort: fc.option(ports, { nil: undefined }),
  pid: safe,
  zone: zones,
  stage: fc.constantFrom('joining', 'alive', 'suspect', 'dead', 'draining'),
});
const settings = fc.record({
  partitions: fc.constantFrom(1, 256, 16_384),
  replicas: fc.constantFrom(0, 2, 1_000),
  minCopies: fc.constantFrom(0, 1, 16),
  tokens: fc.nat({ max: 1_024 }),
  replication: fc.constant('successor' as const),
  heartbeatMs: ms,
  failureTimeoutMs: ms,
  leaseMs: ms,
  databases: fc.integer({ min: 1, max: 16_384 }),
  scriptErrors: fc.constantFrom('undo', 'keep'),
  requestTimeoutMs: ms,
});
const replies = fc.record({
  partition: partitions,
  end: fc.record({ epoch: epochs, seq: counts }),
  adopted: configurations,
  leases: lists(fc.record({ slave: slaves, ms })),
  unknownLeasesMs: ms,
});

const registrations: fc.Arbitrary<FromSlave> = fc.record({
  ...kind('register'),
  clusterId: fc.option(names, { nil: undefined }),
  slave: slaves,
  store: stores,
  boot: boots,
  kernelBoot: phrases,
  isSameKernelBoot: fc.boolean(),
  durability: fc.constantFrom('fsync', 'os', 'memory'),
  host: phrases,
  port: ports,
  peerPort: ports,
  readPort: ports,
  registeredForMs: safe,
  pid: safe,
  version: phrases,
  isLeaving: fc.boolean(),
  zone: zones,
  epoch: epochs,
  adopted: lists(fc.record(adopted)),
});

export const fromSlaves: fc.Arbitrary<FromSlave> = fc.oneof(
  registrations,
  fc.record({ ...kind('fenced'), epoch: epochs, answers: lists(replies) }),
  fc.record({ ...kind('outdated'), partition: partitions, epoch: epochs }),
  fc.record({ ...kind('users-heard'), version: safe }),
  fc.record({ ...kind('request'), number: safe, by: phrases, words: lists(phrases) }),
  fc.record({ ...kind('serving'), items: lists(fc.record({ partition: partitions, epoch: epochs })) }),
  fc.record({ ...kind('grown'), ...adopted }),
  fc.record({ ...kind('grow-dropped'), partition: partitions, epoch: epochs, why: phrases }),
  fc.record({ ...kind('unfit'), partition: partitions, epoch: epochs, slave: slaves }),
  fc.record({
    ...kind('report'),
    ownKeys: safe,
    previousKeys: safe,
    ownPartitions: safe,
    ownBytes: safe,
    previousPartitions: safe,
    previousBytes: safe,
    isLowOnSpace: fc.boolean(),
    commands: safe,
    copiedBytes: safe,
    writeTimes: fc.record({ writes: safe, loggedUs: safe, storedUs: safe, committedUs: safe }),
    uncertain: fc.option(lists(fc.record({ cause: fc.constantFrom('copy-slow', 'x'), count: safe })), {
      nil: undefined,
    }),
  }),
  fc.record({ ...kind('vetoing'), isOn: fc.boolean() }),
  fc.record(kind('hand-over')),
  fc.record({ ...kind('fatal-command'), command: fc.nat() }),
  fc.record(kind('step-down')),
  fc.record(kind('leaving')),
  fc.record({
    ...kind('digests'),
    items: lists(
      fc.record({
        partition: partitions,
        digests: lists(fc.record({ epoch: epochs, seq: counts, count: safe, digest: safe })),
      }),
    ),
  }),
  fc.record({ ...kind('damaged'), partitions: lists(partitions), why: phrases }),
  fc.record(kind('other-history')),
  fc.record({ ...kind('failed'), why: phrases }),
);

const views = fc.record({
  epoch: epochs,
  settings,
  slaves: lists(records),
  configurations: lists(configurations),
});

export const toSlaves: fc.Arbitrary<ToSlave> = fc.oneof(
  fc.record({
    ...kind('registered'),
    clusterId: names,
    view: views,
  }),
  fc.record({
    ...kind('refused'),
    why: phrases,
    isFinal: fc.boolean(),
    leader: fc.option(phrases, { nil: undefined }),
  }),
  fc.record({
    ...kind('users'),
    version: safe,
    lines: lists(phrases),
    libraries: fc.option(lists(phrases), { nil: undefined }),
    dump: fc.constantFrom(undefined, { by: 'a', stage: 'loading' } as const),
  }),
  fc.record({ ...kind('calm'), epoch: epochs, partitions: lists(partitions) }),
  fc.record({ ...kind('veto'), isOn: fc.boolean() }),
  fc.record(kind('drain')),
  fc.record({ ...kind('drain-refused'), why: phrases }),
  fc.record(kind('drained')),
  fc.record(kind('stepped-down')),
  fc.record({
    ...kind('view'),
    epoch: epochs,
    slaves: lists(records),
    gone: lists(slaves),
    configurations: lists(fc.record(adopted)),
  }),
  fc.record({ ...kind('fence'), epoch: epochs, partitions: lists(partitions) }),
  fc.record({
    ...kind('grow'),
    epoch: epochs,
    partition: partitions,
    base: epochs,
    members,
    ownerNonce: names,
  }),
  fc.record({ ...kind('drop-grow'), partition: partitions, epoch: epochs }),
  fc.record({ ...kind('irreplaceable'), partitions: lists(partitions) }),
  fc.record({ ...kind('diverged'), partition: partitions }),
  fc.record(kind('rebuild')),
  fc.record(kind('buried')),
  fc.record({ ...kind('clock'), wallMs: fc.integer() }),
  fc.record({ ...kind('busy'), slaves: fc.array(slaves, { maxLength: 5 }) }),
  fc.record({
    ...kind('busy'),
    slaves: fc.array(slaves, { maxLength: 5 }),
    suspects: fc.array(fc.record({ slave: slaves, command: fc.nat() }), { maxLength: 5 }),
  }),
  fc.record({ ...kind('quarantine'), slave: slaves, command: fc.nat() }),
  fc.record({ ...kind('reply'), number: safe, reply: fc.option(phrases, { nil: undefined }) }),
);

const places = { port: ports, peerPort: ports, httpPort: ports };
const positions = fc.record({ term: epochs, number: epochs });
const marks = fc.record({
  term: epochs,
  at: positions,
  isWhole: fc.boolean(),
  lists: fc.array(lists(stores), { maxLength: 2 }),
});

export const fromServers: fc.Arbitrary<FromServer> = fc.oneof(
  fc.record({
    ...kind('server-hello'),
    ...places,
    start: names,
    isLed: fc.boolean(),
    clusterId: fc.option(names, { nil: undefined }),
    version: phrases,
    voter: fc.record({ store: stores, mark: marks, proof: phrases }),
  }),
  fc.record({ ...kind('hears'), isLed: fc.boolean(), users: safe, slackMs: ms }),
);

const infoParts = fc.record({ title: phrases, lines: lists(fc.record({ name: phrases, value: phrases })) });

export const toServers: fc.Arbitrary<ToServer> = fc.oneof(
  fc.record({
    ...kind('server-welcome'),
    store: stores,
    others: lists(fc.record({ store: stores, host: phrases, port: ports })),
    info: fc.option(lists(infoParts), { nil: undefined }),
    entry: fc.option(phrases, { nil: undefined }),
  }),
  fc.record({ ...kind('leads'), ...places, term: epochs, clusterId: names, view: views }),
  fc.record({ ...kind('lost'), partitions: lists(partitions) }),
);
