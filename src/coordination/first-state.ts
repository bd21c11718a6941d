/** The coordinator's initial state: the contents of the metadata log, with no slave connected yet. */
import { librariesFrom } from '../redis/frontend/scripting/libraries.ts';
import { linesOf, openUsers, usersFrom } from '../redis/acl/users.ts';
import type { Partition, SlaveId } from '../common/ids.ts';
import { invariant } from '../common/invariant.ts';
import { Deque } from '../common/util/deque.ts';
import { named, partsOf, type Phrase, phrase, ringText } from '../common/text/phrase.ts';
import { type Instant, LONG_AGO } from '../common/time.ts';
import type { Configuration, SlaveRecord, Stage } from '../common/view.ts';
import { add, chronicleOf } from './reporting/event-log.ts';
import { newSum } from './reporting/reported-sum.ts';
import { QUIET_POLICY, endGrace, newGrace, noteStop, type Policy } from './membership/grace.ts';
import { init as initTally, step as stepTally } from './health/heartbeat-tally.ts';
import { type ClusterMetadata, slaveGone } from './metadata-log.ts';
import { listedSlavesOf } from './metadata-log-migration.ts';
import { noNewcomers } from './membership/newcomers.ts';
import { emptyRing } from './placement/ring.ts';
import { noSums } from './reporting/sums.ts';
import type { Closing, State, Timed } from './state.ts';
import { noSicknesses } from './health/signs.ts';

/** The slave stages that are restored from the metadata log. Slaves in any other stage start as `suspect`. */
const KEPT_STAGES: ReadonlySet<Stage> = new Set(['dead', 'draining']);

const epochsIn = (metadata: ClusterMetadata): Pick<State, 'lostEpochs' | 'intentions' | 'removals'> => ({
  lostEpochs: metadata.lostEpochs,
  intentions: new Map(metadata.intentions),
  removals: new Map(metadata.removals),
});

export function init(metadata: ClusterMetadata, { now, wall }: Timed, policy: Policy = QUIET_POLICY): State {
  const { clusterId, settings, configurations, lastNumber } = metadata;
  invariant(configurations.length === settings.partitions, 'each partition has a configuration');
  // Slaves in the metadata log may be alive. They get one full failure timeout to send a heartbeat.
  const { slaves, surplus } = listedSlavesOf(metadata);
  const view = { clusterId, epoch: lastNumber, settings, slaves: unheard(slaves), configurations };
  const state: State = {
    now,
    wall,
    view,
    announced: view,
    lastNumber,
    ...epochsIn(metadata),
    durableNumber: lastNumber,
    absentServers: [],
    areVotesMoving: false,
    failedStores: new Set(metadata.failedStores),
    sessions: new Map(),
    links: new Map(),
    newcomers: noNewcomers(),
    tally: initTally(settings, now),
    fences: new Map(),
    grows: new Map(),
    membersRequests: new Map(),
    serving: new Map(),
    closed: new Map(neverGivenOut(configurations, now)),
    concluding: new Map(),
    unfit: new Map(),
    diverged: new Map(),
    resting: new Map(),
    lost: new Map(),
    target: [],
    placement: [],
    placed: slaves.filter(({ stage }) => stage === 'dead').map(({ id }) => id),
    grace: newGrace(policy),
    graceEnd: now,
    parting: new Set(),
    stopping: new Map(),
    busy: { at: LONG_AGO, slaves: new Map(), told: new Set(), toldAt: LONG_AGO, suspects: new Map() },
    sicknesses: noSicknesses(now),
    vetoes: new Map(),
    users: usersOf(metadata),
    unused: new Set(),
    departedLookAt: now,
    startedAt: now,
    layout: { ring: emptyRing, locations: new Map() },
    planFrom: (now + settings.failureTimeoutMs) as Instant,
    gatherBy: now,
    mustPlan: true,
    planAgainFrom: now,
    health: 'unavailable',
    chronicle: startedChronicle(metadata, wall),
    lastBackupAt: metadata.lastBackupAt ?? 0,
    archive: metadata.archive,
    sums: noSums(),
    copied: newSum(),
    answered: newSum(),
    nextTick: now,
    changes: surplus.map(({ id }) => slaveGone(id)),
    continuations: [],
    underWay: new Deque(),
    effects: [],
    changedSlaves: new Set(),
    changedPartitions: new Set(),
  };
  awaitSlaves(state, metadata);
  return state;
}

const unheard = (slaves: readonly SlaveRecord[]): ReadonlyMap<SlaveId, SlaveRecord> =>
  new Map(
    slaves.map((one) => [one.id, { ...one, stage: KEPT_STAGES.has(one.stage) ? one.stage : 'suspect' }]),
  );

function awaitSlaves(state: State, { silent }: ClusterMetadata): void {
  const { now } = state;
  for (const { id: slave, store, boot, stage, isGivenUp = false } of state.view.slaves.values()) {
    // The metadata log records a slave as dead only if the slave has stepped down, was forgotten by an operator, or has
    // a log that conflicts with the cluster's history. Restart the grace period in which the slave may rejoin.
    if (stage === 'dead') {
      noteStop(state.grace, slave, now);
      if (isGivenUp) endGrace(state.grace, slave);
      continue;
    }
    // A slave's heartbeats count even before its link is back, since it may still be waiting to dial again.
    stepTally(state.tally, { kind: 'enrolled', slave, store, bootNonce: boot.nonce, now });
    stepTally(state.tally, { kind: 'link-closed', slave });
    if (slave === silent) stepTally(state.tally, { kind: 'silent-before', slave });
  }
}

function startedChronicle(metadata: ClusterMetadata, wall: Timed['wall']): State['chronicle'] {
  const chronicle = chronicleOf(metadata.events);
  const said = startPhrase(metadata);
  add(chronicle, { at: wall, level: 'info', kind: 'started', text: ringText(said), parts: partsOf(said) });
  return chronicle;
}

function startPhrase({ server, lastNumber }: ClusterMetadata): Phrase {
  const who = server === undefined ? 'the coordination server has started' : phrase`${named(server)} leads`;
  return phrase`${who}; its metadata log ends at epoch ${lastNumber}`;
}

function usersOf({ users = { version: 0, lines: linesOf(openUsers) } }: ClusterMetadata): State['users'] {
  const { version, lines, libraries, dump, maxmemory, maxmemoryOptions, move, redisVersion } = users;
  return {
    all: usersFrom(lines),
    libraries: librariesFrom(libraries),
    dump,
    maxmemory,
    maxmemoryOptions,
    move,
    redisVersion,
    settings: users.settings,
    configured: users.configured,
    version,
    durable: users,
    orders: new Map(),
  };
}

const neverGivenOut = (
  configurations: readonly Configuration[],
  since: Instant,
): readonly (readonly [Partition, Closing])[] =>
  configurations.flatMap(
    ({ epoch: number }, index) =>
      number === 0 ? [[index as Partition, { since, reader: undefined, isPlanned: false }] as const] : [], // Indexed by partition.
  );
