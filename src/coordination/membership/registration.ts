/**
 * Decides whether a registering slave may join (protocol I1 to I4). A store is a slave's data directory, which has a
 * unique id, and a start is one run of the slave's process.
 *
 *     another cluster's store        refused
 *     a store whose disk failed      refused
 *     a store opened with --salvage  refused unless it is the last live member of its partitions, failed or not
 *     an id in use by another store  refused while that store's slave is alive
 *     same store, same start         a reconnection
 *     same store, later start        a restart: an owner needs a new epoch, a follower goes on
 *     same store, earlier start      an old copy of the directory was put back: refused
 *     same store, already running    a copy of a directory that is in use: refused
 *     a diverged history             refused, and its directory is kept (`other-history.ts`)
 *     another store, id free         a new slave without data
 *
 * If a slave is not known to be reachable at its address, this server first connects to it as a test (`newcomers.ts`).
 *
 * A *forced quorum* is a minority of the voters that an operator has told to continue alone (`force-quorum`); its
 * metadata log may lack the latest changes.
 */
import { isLostEpoch, LOST_QUORUM } from '../../common/metadata-log/forced-quorum.ts';
import type { Partition, SlaveId, StoreId } from '../../common/ids.ts';
import type { FromSlave, Registration } from '../../common/message/control.ts';
import {
  forcedAtOf,
  hasRingGateway,
  isFounded,
  type SlaveRecord,
  wireOf,
  isSymmetric,
} from '../../common/view.ts';
import { MEMBERS_MAX } from '../../common/wire/configuration-check.ts';
import { onGrown, orderGrow } from '../reconfiguration/director.ts';
import { askFence } from '../reconfiguration/fencing.ts';
import { expectHeartbeats } from '../health/failure-detection.ts';
import { OTHER_REPLICAS, slaveChange } from '../metadata-log.ts';
import { canJudgeMetadata } from './plausibility.ts';
import { onDamaged, orderRebuild, refusalOfSalvaged } from '../health/damaged-slaves.ts';
import {
  markOtherHistory,
  OTHER_HISTORY_REFUSAL,
  renumberFences,
  verdictOnHistory,
} from './other-history.ts';
import { type RegistrationRefusal, refusalOfIdentity } from './identities.ts';
import { next } from './stages.ts';
import { endGraces, noteReturn } from './grace.ts';
import { lookForMissing } from './missing.ts';
import { machineNameOf, originOf } from './machine-names.ts';
import { expectBeat, type HeardRegistration, isMute, isNews, isUnreached } from './newcomers.ts';
import { transferLeadership } from './operator.ts';
import { tellSettings } from '../settings/shared-record.ts';
import { headChangeOf } from '../reconfiguration/results.ts';
import {
  configurationAt,
  holdersNow,
  type Input,
  type LinkId,
  note,
  noteRateLimited,
  sendTo,
  setRecord,
  settingsOf,
  type State,
  traitsOf,
} from '../state.ts';
import { after, type Instant } from '../../common/time.ts';
import { declareSick } from '../health/verdicts.ts';
import { claimForDump } from '../settings/loading.ts';
import { forgetClock } from '../health/clocks.ts';
import { named, phrase, variants } from '../../common/text/phrase.ts';

/** After the first slave has registered, wait at most this many failure timeouts for others. */
const GATHERING_TIMEOUTS_MAX = 5;

export function onRegister(state: State, link: LinkId, message: HeardRegistration): void {
  const isAhead = message.clusterId === state.view.clusterId && message.epoch > state.lastNumber;
  // Check for a diverged history first, since its higher epochs do not prove that our metadata log is outdated.
  const ofHistory = refusalOfLostEpoch(state, message) ?? refusalOfHistory(state, message, isAhead);
  if (ofHistory !== undefined) return refuse(state, link, message, ofHistory);
  if (isAhead && !canJudgeMetadata(state, message))
    return refuse(state, link, message, tooFarAhead(state, message));
  if (isAhead && isOfIdleForcedQuorum(state, message)) return refuse(state, link, message, IDLE_FORCED);
  if (isAhead && isOldCopy(state, message)) {
    state.effects.push({ kind: 'stop', why: `${message.slave} ${stalenessOf(state, message)}` });
    return;
  }
  if (isAhead) state.lastNumber = message.epoch;
  accept(state, link, message);
}

function accept(state: State, link: LinkId, message: HeardRegistration): void {
  const refusal = refusalOf(state, message);
  if (refusal !== undefined) return refuse(state, link, message, refusal);
  // The slave had handed everything over and was removed, but has not been told yet.
  if (message.isLeaving && !state.view.slaves.has(message.slave) && !isNeeded(state, message))
    return void state.effects.push({ kind: 'send', link, message: { kind: 'drained' } });
  gather(state, message.slave);
  if (isUnreached(state.view.slaves.get(message.slave), message)) dial(state, link, message);
  else admit(state, link, message);
}

/**
 * Whether the slave belongs to a separate quorum created by `force-quorum`, which has changed none of its partitions.
 * Such a slave's higher epoch is no reason to stop our cluster, which is serving clients.
 */
const isOfIdleForcedQuorum = (state: State, { epoch, adopted }: Registration): boolean =>
  !traitsOf(state).isSelfGoverned &&
  forcedAtOf(epoch) !== forcedAtOf(state.lastNumber) &&
  adopted.every(({ configuration }) => configuration.epoch <= state.lastNumber);

const IDLE_FORCED: RegistrationRefusal = {
  why: `it belongs to a forced quorum, but the original cluster is still running: ${LOST_QUORUM}`,
  isFinal: true,
};

const stalenessOf = ({ lastNumber }: State, { epoch }: Registration): string =>
  forcedAtOf(epoch) === forcedAtOf(lastNumber)
    ? `knows epoch ${epoch}, but this metadata log ends at ${lastNumber}: it is stale. ${OTHER_REPLICAS}`
    : `belongs to a forced quorum, which may lack data of this machine. Keep this directory, and ${LOST_QUORUM}`;

/** Whether a removed slave is a member again. With `raft`, a partition may have added it before this server knows. */
const isNeeded = (state: State, { adopted, slave }: Registration): boolean =>
  holdersNow(state).has(slave) ||
  adopted.some(
    ({ partition, configuration: { epoch, members } }) =>
      epoch > configurationAt(state, partition).epoch && members.some((member) => member.slave === slave),
  );

/**
 * Refuses a slave that has writes which the cluster lacks (a diverged history). But if the slave knows a newer epoch
 * than the metadata log, and no connected member confirms that log, the log itself may be outdated. That case is left
 * to the caller (N4).
 */
function refusalOfHistory(
  state: State,
  message: Registration,
  isAhead = false,
): RegistrationRefusal | undefined {
  const verdict = verdictOnHistory(state, message);
  if (verdict === 'other') return { ...OTHER_HISTORY_REFUSAL, cause: 'other-history' };
  if (verdict === undefined || (isAhead && isOldCopy(state, message))) return undefined;
  const why =
    'it has data that this metadata log does not know of, and waits for the members of those partitions';
  return { why, isFinal: false, needsHelp: true };
}

/**
 * Refuses a slave whose epoch was assigned by the servers that a forced quorum has left out. The slave may have data
 * that this metadata log does not know of (N4). The refusal is final, which makes the slave exit, since it might
 * otherwise keep serving together with its former fellow replicas.
 */
function refusalOfLostEpoch(
  { lostEpochs = [], view }: State,
  { epoch, clusterId }: Registration,
): RegistrationRefusal | undefined {
  if (!isLostEpoch(lostEpochs, epoch) || clusterId !== view.clusterId) return undefined;
  const why = `it knows epoch ${epoch}, which a forced quorum has lost, and may have newer data. Keep its directory, and ${LOST_QUORUM}`;
  return { why, isFinal: true };
}

const tooFarAhead = ({ lastNumber }: State, { epoch }: Registration): RegistrationRefusal => ({
  why: `it knows epoch ${epoch}, but this cluster is only at epoch ${lastNumber}, and has no record of its data directory`,
  isFinal: false,
  needsHelp: true,
});

/**
 * Whether a slave's higher epoch proves our metadata log outdated (N4). Without `raft`, it always does. With `raft`,
 * replicas choose epochs themselves and are often ahead, so the metadata log is outdated only if it has never assigned
 * any partition, or one that the slave holds. An outdated metadata log must not just adopt the slave's epoch, or any
 * slave could exhaust the epoch numbers by claiming a huge one.
 */
const isOldCopy = (state: State, { adopted }: Registration): boolean =>
  !traitsOf(state).isSelfGoverned ||
  !isFounded(state.view) ||
  adopted.some(({ partition }) => configurationAt(state, partition).epoch === 0);

/** Has the slave's ports dialled, once per link, even if it registers again meanwhile. */
function dial(state: State, link: LinkId, message: HeardRegistration): void {
  const { dialled } = state.newcomers;
  const others = [...state.view.slaves.values()].filter(
    ({ id, stage }) => id !== message.slave && stage !== 'dead',
  );
  if (!dialled.has(link)) state.effects.push({ kind: 'dial', link, newcomer: message, others });
  dialled.set(link, message);
}

/**
 * Handles the result of dialling a slave's ports: admits the slave, or refuses it with a reason so that it can retry.
 */
export function onDialled(state: State, { link, trouble }: Input & { kind: 'dialled' }): void {
  const message = state.newcomers.dialled.get(link);
  // The link has closed meanwhile.
  if (message === undefined) return;
  state.newcomers.dialled.delete(link);
  const refusal =
    trouble === undefined
      ? // Check again: another slave may have registered meanwhile.
        (refusalOfHistory(state, message) ?? refusalOf(state, message))
      : { why: trouble, isFinal: false, needsHelp: true as const };
  if (refusal === undefined) admit(state, link, message);
  else refuse(state, link, message, refusal);
}

function admit(state: State, link: LinkId, message: HeardRegistration): void {
  const record = recordOf(state, message);
  const before = state.view.slaves.get(message.slave);
  const isStart = before?.boot.nonce !== message.boot.nonce;
  expectBeat(state.newcomers, message, before);
  if (before === undefined) state.unused.add(message.slave);
  // When a new `piazza-server` joins, stop waiting for dead slaves, so that it can take over their replicas at once.
  if (before === undefined && isSymmetric(settingsOf(state))) endGraces(state.grace);
  if (before !== undefined && (isStart || before.stage === 'dead'))
    noteReturn(state.grace, message.slave, state.now);
  if (isStart) state.stopping.delete(message.slave);
  lookForMissing(state, message);
  setRecord(state, record);
  open(state, link, message);
  renumberFences(state, message);
  if (message.damaged !== undefined) onDamaged(state, message.slave, message.damaged);
  forgetClock(state, record);
  if (isStart) doubt(state, message);
  state.changes.push(slaveChange(record));
  claimForDump(state, message);
  if (message.isLosingPackets === true) declareSick(state, message.slave, 'network');
  state.continuations.push(() => {
    if (welcome(state, link, message)) noteRegistered(state, message, before?.stage === 'dead');
  });
}

function refuse(state: State, link: LinkId, message: Registration, refusal: RegistrationRefusal): void {
  const { slave, store, damaged, isSalvaged = false } = message;
  // A damaged slave has missed the order to rejoin with an empty store (`rebuild`), so resend it.
  if (damaged !== undefined && !isSalvaged && state.failedStores.has(store)) return orderRebuild(state, link);
  if (refusal.cause === 'other-history' && state.view.slaves.get(slave)?.store === store)
    markOtherHistory(state, slave);
  sendRefusal(state, link, message, refusal);
}

function sendRefusal(state: State, link: LinkId, message: Registration, refusal: RegistrationRefusal): void {
  const { slave } = message;
  const { needsHelp, cause, brief, ...told } = refusal;
  const { why, isFinal } = told;
  state.effects.push({ kind: 'send', link, message: { kind: 'refused', ...told } });
  const address = `${message.host}:${message.port}`;
  const about = { level: 'warn', slave, address, ...(cause && { cause }), ...(brief && { brief }) } as const;
  // A slave that runs on a copy of another's directory is named by its address, since it has the original's id.
  const who = cause === 'clone' ? address : slave;
  if (isFinal) noteRateLimited(state, 'refused', phrase`${named(who)} refused: ${why}`, about);
  else if (needsHelp && isNews(state.newcomers, slave, why))
    note(state, 'refused', phrase`${named(slave)} refused for now: ${why}`, about);
}

function noteRegistered(state: State, { slave, host, port, pid }: Registration, isReturn: boolean): void {
  // When the cluster is presented as a single Redis, the slave's name is already its address.
  const address = variants(`${host}:${port}, `, '');
  const where = phrase`${named(slave)} registered (${address}pid ${pid})`;
  if (isReturn) note(state, 'returned', phrase`${where}: it has returned`, { slave });
  else note(state, 'registered', where, { slave });
}

/**
 * The slaves of a starting cluster register one after another. So planning waits one failure timeout for the next one, up to a
 * limit. Otherwise the first slave would be given everything, and most of it would then be copied to the others.
 */
function gather(state: State, slave: SlaveId): void {
  const { failureTimeoutMs } = settingsOf(state);
  const others = [...state.view.slaves.keys()].filter((id) => id !== slave);
  const isFirst = others.every((id) => !state.sessions.has(id));
  if (isFirst) state.gatherBy = after(state.now, GATHERING_TIMEOUTS_MAX * failureTimeoutMs);
  if (!isFirst && state.now >= state.planFrom) return;
  const areAllKnown = isFounded(state.view) || state.grace.policy.hasOneSlave === true;
  const isComplete = areAllKnown && others.every((id) => state.sessions.has(id));
  const next = after(state.now, failureTimeoutMs);
  state.planFrom = isComplete ? state.now : next < state.gatherBy ? next : state.gatherBy;
}

function refusalOf(state: State, message: Registration): RegistrationRefusal | undefined {
  const { store } = message;
  if (state.parting.has(message.slave)) return { why: 'it is still leaving the cluster', isFinal: false };
  if (message.clusterId !== undefined && message.clusterId !== state.view.clusterId) {
    const brief = `its data belongs to another cluster (${message.clusterId})`;
    return {
      brief,
      why: `${brief}: check --coordination. If the coordination server has lost its directory, do not empty this one: see docs/troubleshooting.md. For a new slave, choose another directory with --dir`,
      isFinal: true,
      cause: 'other-cluster',
    };
  }
  const distrust = refusalOfStore(state, message, store);
  if (distrust !== undefined) return distrust;
  if (message.durability === 'os' && traitsOf(state).isSelfGoverned) {
    return {
      why: `with --replication ${settingsOf(state).replication}, a slave must not forget its vote: start it with --durability fsync`,
      isFinal: true,
    };
  }
  const known = state.view.slaves.get(message.slave);
  if (isMute(state.newcomers, message, known, state.now)) {
    return {
      why: 'its heartbeats do not arrive: allow UDP to the peer port of the coordination server',
      isFinal: false,
      needsHelp: true,
      cause: 'udp',
    };
  }
  if (known === undefined) return refusalOfAnother(state);
  return refusalOfIdentity(state, known, message);
}

function refusalOfStore(
  state: State,
  { slave, isSalvaged }: Registration,
  store: StoreId,
): RegistrationRefusal | undefined {
  if (isSalvaged === true) return refusalOfSalvaged(state, { slave, store });
  if (!state.failedStores.has(store)) return undefined;
  return {
    why: 'the disk of its directory has failed before: choose an empty directory with --dir',
    isFinal: true,
    isStale: true,
  };
}

/** Refuses a new slave if the cluster already has `MEMBERS_MAX`, the longest list that slaves can decode. */
function refusalOfAnother({ view }: State): RegistrationRefusal | undefined {
  if (view.slaves.size < MEMBERS_MAX) return undefined;
  return {
    why:
      `the cluster has ${MEMBERS_MAX} slaves, dead ones included, and cannot take more: ` +
      'forget dead slaves that will not return (piazza-client forget ID)',
    isFinal: false,
    needsHelp: true,
  };
}

function recordOf(state: State, message: HeardRegistration): SlaveRecord {
  const { slave: id, boot, host, port, peerPort, readPort, pid, zone, durability } = message;
  const known = state.view.slaves.get(id);
  const isReconnection = known?.boot.nonce === boot.nonce && known.stage !== 'dead';
  // A reconnecting slave has been heard again, so it is no longer suspect.
  const stage = isReconnection
    ? (next(known.stage, 'heard') ?? known.stage)
    : known?.stage === 'dead'
      ? (next('dead', 'returned') ?? 'joining')
      : 'joining';
  return {
    id,
    store: message.store,
    boot,
    host,
    port,
    peerPort,
    readPort,
    ...nodePortsIn(state, message),
    pid,
    zone,
    ...machineNameOf(state, message),
    durability,
    ...(traitsOf(state).isServedAnywhere && { arrival: isReconnection ? known.arrival : nextArrival(state) }),
    stage: stage === 'gone' ? 'joining' : stage,
    ...sicknessIn(known, message),
  };
}

/** A slave without a ring's gateway answers for itself at its `port`, and has not opened its node port. */
function nodePortsIn(
  { view }: State,
  message: Registration,
): Pick<SlaveRecord, 'nodePort' | 'announcedPort'> {
  const { nodePort, announcedPort, isBesideCoordination = false } = message;
  if (!hasRingGateway(view.settings, isBesideCoordination)) return {};
  return {
    ...(nodePort !== undefined && { nodePort }),
    ...(announcedPort !== undefined && { announcedPort }),
  };
}

/**
 * A diagnosed fault of the slave's host (`sick`) is kept across a restart, but not across a change of store, since the
 * new store may be on another disk.
 */
const sicknessIn = (known: SlaveRecord | undefined, { store }: Registration): Pick<SlaveRecord, 'sick'> =>
  known?.sick !== undefined && known.store === store ? { sick: known.sick } : {};

/**
 * The next number in the order of joining. Sentinels name the longest-serving gateway as the master, so that clients do
 * not move when another gateway joins.
 */
const nextArrival = ({ view }: State): number =>
  1 + Math.max(0, ...[...view.slaves.values()].map(({ arrival = 0 }) => arrival));

function open(state: State, link: LinkId, message: HeardRegistration): void {
  const { slave, store, boot, version } = message;
  const before = state.sessions.get(slave);
  if (before?.link !== undefined && before.link !== link) {
    state.effects.push({ kind: 'close-link', link: before.link });
    state.links.delete(before.link);
  }
  const session = {
    link,
    slave,
    store,
    nonce: boot.nonce,
    origin: originOf(message),
    version,
    claims: [...message.adopted, ...(message.former ?? [])],
    keepsAll: message.durability === 'fsync' && message.isSalvaged !== true,
    since: before?.nonce === boot.nonce ? before.since : state.now,
    report: before?.nonce === boot.nonce ? before.report : undefined,
    damaged: before?.nonce === boot.nonce ? before.damaged : undefined,
    heardAt: state.now,
    rebootedAt: rebootOf(state, message),
    isWelcome: false,
  };
  state.sessions.set(slave, session);
  state.links.set(link, slave);
  expectHeartbeats(state, session);
}

/** When the slave first registered, with any leader, after its host rebooted. Undefined if there was no reboot. */
const rebootOf = ({ now }: State, { isSameKernelBoot, registeredForMs }: Registration): Instant | undefined =>
  isSameKernelBoot ? undefined : after(now, -registeredForMs);

/**
 * With `--durability os`, marks a slave's replicas as untrusted if its host has rebooted, since acknowledged writes may
 * not have reached the disk (I4). Call this only for a newly started slave. A slave that merely reconnects has lost
 * nothing since its start.
 */
function doubt(state: State, { slave, store, durability, isSameKernelBoot }: Registration): void {
  if (durability !== 'os' || isSameKernelBoot) return;
  state.view.configurations.forEach(({ members }, index) => {
    if (!members.some((member) => member.slave === slave && member.store === store)) return;
    const partition = index as Partition; // `configurations` is indexed by partition.
    state.unfit.set(partition, (state.unfit.get(partition) ?? new Set()).add(slave));
  });
}

/**
 * Completes a registration once the slave's record is durable: sends the cluster view, and any pending requests to
 * fence a partition or add a replica. Returns false if the slave's link has closed.
 */
function welcome(state: State, link: LinkId, message: Registration): boolean {
  const { slave } = message;
  const session = state.sessions.get(slave);
  if (session?.link !== link) return false;
  session.isWelcome = true;
  tellSettings(state, slave);
  sendTo(state, slave, {
    kind: 'registered',
    clusterId: state.view.clusterId,
    view: wireOf(state.view),
  });
  for (const { partition, configuration } of message.adopted) {
    if (configuration.epoch > (state.view.configurations[partition]?.epoch ?? Infinity))
      onGrown(state, slave, partition, configuration);
  }
  goOnDraining(state, message);
  askFence(state, slave);
  for (const [partition, intention] of state.intentions) {
    if (intention.kind === 'grow' && intention.members[0]?.slave === slave) orderGrow(state, partition);
  }
  return true;
}

/** Resumes a drain after a reconnection, if only the slave or only this server knows of the drain. */
function goOnDraining(state: State, { slave, isLeaving }: Registration): void {
  if (!isLeaving) {
    if (state.view.slaves.get(slave)?.stage === 'draining') sendTo(state, slave, { kind: 'drain' });
    return;
  }
  transferLeadership(state, slave);
}

/** A slave reports that its disk failed. From now on its store is distrusted (I3). */
export function onFailed(state: State, slave: SlaveId, { why }: FromSlave & { kind: 'failed' }): void {
  const store = state.sessions.get(slave)?.store;
  if (store === undefined) return;
  state.failedStores.add(store);
  state.changes.push(headChangeOf(state));
  note(state, 'disk-failed', phrase`the disk of ${named(slave)} failed: ${why}`, { level: 'warn', slave });
}
