/**
 * Handles the coordination server's messages to a slave. Messages may arrive twice or late.
 *
 * The partition configurations in a cluster view are passed to `control/configurations.ts`.
 */
import { addTo } from '../../common/util/add-to.ts';
import { isLoading } from '../../common/dump-load.ts';
import type { Epoch, Partition } from '../../common/ids.ts';
import type { FenceReply, ToSlave, MembersRequest } from '../../common/message/control.ts';
import { after } from '../../common/time.ts';
import { changeView, viewOf } from '../../common/view.ts';
import { NO_MAXMEMORY } from '../../common/maxmemory.ts';
import { isUnderWay } from '../../common/move.ts';
import { librariesFrom } from '../../redis/frontend/scripting/libraries.ts';
import { onConfiguration } from '../control/configurations.ts';
import { onIrreplaceable, onRebuild, tellDamageAgain } from '../integrity/damage-reports.ts';
import { onDiverged } from '../integrity/digests.ts';
import { withElections } from '../control/elected.ts';
import { onConfirmed } from '../serving/guards/authority.ts';
import { noteMinCopies } from '../serving/writes/replicas-to-write.ts';
import { onDropGrow, onGrow, tellGrown } from '../migration/sender.ts';
import { fence } from '../replication/hard-state.ts';
import { protocols } from '../protocols/protocols.ts';
import { growOf, isFenced, isMember, isOpen, type Replica, whenDurable } from '../replication/replica.ts';
import { isPartition, replicaAt, replicasOf, type State } from '../state.ts';
import { noteView, reportHealth } from '../control/probing.ts';
import { type Drain, isAnswering } from '../replication/drain.ts';

export function onControl(state: State, message: ToSlave): void {
  // The cast is safe, because the handler was chosen by the message's kind.
  const hear = handlers[message.kind] as (state: State, message: ToSlave) => void;
  hear(state, message);
  state.hasHeard = true;
}

type Of<K extends ToSlave['kind']> = Extract<ToSlave, { readonly kind: K }>;

type Handlers = { readonly [K in ToSlave['kind']]: (state: State, message: Of<K>) => void };

const handlers: Handlers = {
  registered: onRegistered,
  view: onView,
  fence: (state, { epoch, partitions }) => onFence(state, epoch, partitions),
  calm: (state, { epoch, partitions }) => onQuiesce(state, epoch, partitions),
  grow(state, order) {
    if (isPartition(state, order.partition)) onGrow(replicaAt(state, order.partition), order, state.host);
  },
  'drop-grow'(state, { partition, epoch }) {
    if (isPartition(state, partition)) onDropGrow(replicaAt(state, partition), epoch, state.host);
  },
  wish: (state, { partitions }) => onMembersRequests(state, partitions),
  confirmed: (state, { askedAt, partitions }) => onConfirmed(state, askedAt, partitions),
  busy({ host, quarantine }, { slaves, suspects = [] }) {
    for (const slave of slaves) host.busy.note(slave, host.now);
    quarantine.hear(suspects.filter(({ slave }) => slave !== host.self.slave));
  },
  quarantine(state, { slave, command }) {
    state.host.busy.forget(slave);
    state.quarantine.refuse(command);
  },

  // An operator's veto makes this slave vote no on two-phase writes. It is confirmed as soon as it is in force.
  veto({ host }, { isOn }) {
    host.isVetoing = isOn;
    host.out.tell({ kind: 'vetoing', isOn });
  },
  users(state, { version, lines, libraries, dump, move, maxmemory = NO_MAXMEMORY }) {
    const { scripts } = state.config;
    state.usersVersion = version;
    state.quarantine.isLoading = isLoading(dump);
    state.move = isUnderWay(move) ? move : undefined;
    // Nothing is evicted while loading a dump, as in Redis. Nor during a live migration (a move), just as a Redis
    // replica does not evict.
    state.maxmemory = isLoading(dump) || isUnderWay(move) ? NO_MAXMEMORY : maxmemory;
    scripts.libraries = librariesFrom(libraries, scripts.libraries);
    state.extra.push({ kind: 'users', lines });
    state.host.out.tell({ kind: 'users-heard', version });
  },
  // Handled by the sender of the request (`io/setting-changes.ts`).
  reply: () => undefined,
  // Handled by the clock that gives this state machine its time (`common/clocks/cluster-clock.ts`).
  clock: () => undefined,
  // Handled by the I/O layer, which records the format with the store's identity (`io/store-identity.ts`).

  // The remaining messages concern this slave's membership in the cluster.
  refused(state, message) {
    state.extra.push(message);
  },
  irreplaceable: (state, { partitions }) => onIrreplaceable(state, partitions),
  diverged: (state, { partition }) => onDiverged(state, partition),
  rebuild: onRebuild,
  buried: onDeclaredDead,
  drain(state) {
    state.isLeaving = true;
  },
  'drain-refused'(state, { why }) {
    state.isLeaving = false;
    if (state.stopRequest === 'hand-over') state.stopRequest = undefined;
    state.extra.push({ kind: 'stays', why });
  },
  drained: onDrained,
  'stepped-down'(state, message) {
    if (state.stopRequest === 'step-down') state.extra.push(message);
  },
};

function onDeclaredDead(state: State): void {
  state.extra.push({ kind: 'buried' });
  state.isRegistered = false;
}

function onMembersRequests(state: State, membersRequests: readonly MembersRequest[]): void {
  for (const membersRequest of membersRequests) {
    const replica = state.replicas[membersRequest.partition];
    if (replica !== undefined)
      state.host.protocol.elections?.onMembersRequest(replica, membersRequest, state.host);
  }
}

/**
 * Handles the coordination server's permission to leave the cluster.
 *
 * With `raft`, a partition's owner may have made this slave a member without that server knowing, and the slave must
 * stay while others rely on its data. In that case the slave registers again and reports its memberships. It uses a new
 * connection, so that it cannot get a stale reply. Memberships are checked only once their last change is on disk.
 */
function onDrained(state: State): void {
  const known = state.hasHeard ? [] : state.named;
  state.isLeaving = true;
  whenDurable(state.host, () => {
    const isNeeded = replicasOf(state).some(
      (replica) => isMember(replica) && !known.some((one) => one.configuration === replica.configuration),
    );
    if (isNeeded)
      state.extra.push({
        kind: 'refused',
        why: 'this slave has become a member of a partition again',
        isFinal: false,
      });
    else state.extra.push({ kind: 'drained' });
  });
}

/** Begins a graceful exit: asks the coordination server to move this slave's data to other slaves. */
export function onLeave(state: State): void {
  if (state.isLeaving) return;
  state.isLeaving = true;
  askToStop(state, 'hand-over');
}

export function askToStop(state: State, kind: NonNullable<State['stopRequest']>): void {
  state.stopRequest = kind;
  if (state.isRegistered) state.host.out.tell({ kind });
}

function onRegistered(state: State, { clusterId, view }: Of<'registered'>): void {
  const { settings } = view;
  state.host.protocol = protocols[settings.replication];
  state.view = withElections(state, viewOf(clusterId, view));
  state.isRegistered = true;
  state.firstRegisteredAt ??= state.host.now;
  tellDamageAgain(state);
  state.host.leaseMs = settings.leaseMs;
  state.host.requestTimeoutMs = settings.requestTimeoutMs;
  state.host.busy.failureTimeoutMs = settings.failureTimeoutMs;
  noteMinCopies(state);
  // Report before answering any fence, so that a wrong clock is known before this slave is made an owner (U7).
  reportHealth(state);
  noteView(state, state.view);
  state.host.comparing.partitions = settings.partitions;
  state.view.configurations.forEach((configuration, index) => {
    onConfiguration(state, index as Partition, configuration); // The array is indexed by partition.
  });
  tellWhatIs(state);
  state.extra.push({ kind: 'view-changed', view: state.view });
}

/** After registering, reports the results of earlier instructions, which the coordination server may have missed. */
function tellWhatIs(state: State): void {
  const { out } = state.host;
  if (state.usersVersion !== undefined) out.tell({ kind: 'users-heard', version: state.usersVersion });
  if (state.stopRequest !== undefined) out.tell({ kind: state.stopRequest });
  const untold = state.quarantine.takeUntold();
  if (untold !== undefined) out.tell({ kind: 'fatal-command', command: untold });
  const open = replicasOf(state).filter(isOpen);
  if (state.host.protocol.elections !== undefined) {
    for (const { partition, configuration } of open) out.elected.push({ partition, configuration });
    return;
  }
  const items = open.map(({ partition, configuration }) => ({ partition, epoch: configuration.epoch }));
  if (items.length > 0) out.tell({ kind: 'serving', items });
  for (const replica of open) {
    const known = state.view?.configurations[replica.partition]?.epoch ?? 0;
    if (replica.configuration.epoch > known) tellGrown(replica, state.host);
  }
}

function onView(state: State, change: Of<'view'>): void {
  if (state.view === undefined) return;
  state.view = withElections(state, changeView(state.view, change));
  noteMinCopies(state);
  if (change.slaves.length + change.gone.length > 0) noteView(state, state.view);
  for (const { partition, configuration } of change.configurations)
    onConfiguration(state, partition, configuration);
  state.extra.push({ kind: 'view-changed', view: state.view });
}

function onFence(state: State, number: Epoch, partitions: readonly Partition[]): void {
  const replies: FenceReply[] = [];
  const { host } = state;
  for (const index of partitions) {
    if (!isPartition(state, index)) continue;
    const replica = replicaAt(state, index);
    if (number < replica.fence) host.out.tell({ kind: 'outdated', partition: index, epoch: replica.fence });
    else fence(replica, number, host, (reply) => replies.push(reply));
  }
  // This callback runs after those of the `fence` calls above, so `replies` is complete.
  whenDurable(host, (later) => {
    if (replies.length > 0) later.out.tell({ kind: 'fenced', epoch: number, answers: replies });
  });
}

/**
 * How long an owner may take to finish its writes in flight before a leadership transfer (F7). If a member is gone, the
 * coordination server fences the owner sooner.
 */
const QUIESCE_MS = 1_000;

function onQuiesce(state: State, number: Epoch, partitions: readonly Partition[]): void {
  const { host } = state;
  const until = after(host.now, QUIESCE_MS);
  const ready: Partition[] = [];
  for (const index of partitions) {
    const replica = isPartition(state, index) ? replicaAt(state, index) : undefined;
    const mayWait = replica !== undefined && !isFenced(replica) && number > replica.fence;
    const role = replica?.role;
    if (mayWait && role?.kind === 'owner' && role.phase === 'open' && !isAtRest(replica)) {
      role.quiesce = { number, until };
      state.quiescing.add(replica);
    } else ready.push(index);
  }
  if (ready.length > 0) onFence(state, number, ready);
}

/** Whether nothing is in flight, so that fencing now would leave no outcome uncertain. */
const isAtRest = (replica: Replica): boolean =>
  replica.committed >= replica.log.end.seq &&
  replica.waiting.length === 0 &&
  growOf(replica)?.stage !== 'adopting';

function isDraining(state: State, replica: Replica, drain: Drain): boolean {
  if (!isAtRest(replica)) return true;
  if (!isAnswering(drain, state.host.out.replies)) return false;
  state.nextTick = state.host.now;
  return true;
}

/** Fences the quiescing owners that have finished their writes in flight, or have run out of time. */
export function endQuiesce(state: State): void {
  if (state.quiescing.size === 0) return;
  const ready = new Map<Epoch, Partition[]>();
  for (const replica of state.quiescing) {
    const { role, partition } = replica;
    const quiesce = role.kind === 'owner' ? role.quiesce : undefined;
    if (quiesce !== undefined && state.host.now < quiesce.until && isDraining(state, replica, quiesce))
      continue;
    state.quiescing.delete(replica);
    // Without `quiesce`, the replica was meanwhile fenced for another reason, and has already answered.
    if (quiesce !== undefined) addTo(ready, quiesce.number, partition);
  }
  for (const [number, partitions] of ready) onFence(state, number, partitions);
}
