/**
 * Runs admin commands ("orders"): drain a slave, forget a dead slave, make a slave veto writes, forfeit lost data.
 *
 *     drain     draining ─► the placement leaves it out ─► it holds nothing ─► durable ─► it is told, and removed
 *     forget    it is dead, and no data depends on it ─► durable ─► removed
 *     veto      see `veto.ts`
 *     forfeit   lost ─► a new, empty configuration ─► durable ─► announced
 *     transfer  see `transfer.ts`
 *
 * "Durable" means that the change is committed to the cluster's metadata log. A partition is lost if no live slave has
 * its data; a forfeit restarts it empty, with a new list of replicas (its configuration).
 *
 * The reply says only whether the command was accepted. The work continues in the background, and shows in the status.
 */
import { loadAfter } from '../../common/dump-load.ts';
import { type Partition, partition as partitionAt, type SlaveId } from '../../common/ids.ts';
import { namedIn } from '../reconfiguration/holders.ts';
import { unreachable } from '../../common/invariant.ts';
import { copyCountOf } from '../../common/failure-domains.ts';
import { replicasMinOf, type SlaveRecord } from '../../common/view.ts';
import { forfeit } from '../reconfiguration/director.ts';
import { endGrace, forgetGrace } from './grace.ts';
import { slaveChange, slaveGone } from '../metadata-log.ts';
import type { AdminCommand, SharedCommand } from './order.ts';
import {
  holdersNow,
  type Input,
  isAvailable,
  note,
  noteRateLimited,
  removeSlave,
  sendTo,
  setRecord,
  settingsOf,
  type State,
  traitsOf,
  changeStage,
} from '../state.ts';
import { lowerRedundancy } from './redundancy.ts';
import { orderTransfer } from './transfer.ts';
import { noteRefusedLogin } from '../settings/users.ts';
import type { ArchiveReport } from '../../common/message/archive.ts';
import { noteArchive, noteBackup } from '../reporting/backups.ts';
import { orderVeto } from './veto.ts';
import { changeText, orderSetting } from '../settings/orders.ts';
import { named, partitionsPhrase, type Phrase, phrase, ringText } from '../../common/text/phrase.ts';

/** Handles what the gateway passes on: admin commands and refused logins. */
export function onGateway(state: State, input: Input & { kind: 'order' | 'login-refused' }): void {
  if (input.kind === 'order') onOrder(state, input);
  else noteRefusedLogin(state, 'the gateway', input.who);
}

function onOrder(state: State, { request, order, by }: Input & { kind: 'order' }): void {
  if (order.kind === 'archived' && order.report !== undefined) return onReport(state, request, order.report);
  // While an RDB file is loaded at startup, servers send `dump` commands to advance the load to its next stage. A
  // request for a stage that has already passed is left out of the event log.
  const isVoid = order.kind === 'dump' && loadAfter(state.users.dump, order.change) === undefined;
  if (by !== undefined && !isVoid) note(state, 'ordered', phrase`${named(by)}: ${textOf(order)}`);
  if ('change' in order) return orderSetting(state, request, order);
  const refusal = order.kind === 'veto' ? orderVeto(state, request, order) : carryOut(state, order);
  // A veto command is answered later, when the slave has confirmed it.
  if (order.kind === 'veto' && refusal === undefined) return;
  const answer = (): unknown =>
    state.effects.push({ kind: 'order-answer', request, refusal: refusal && ringText(refusal) });
  // An accepted command is answered only when its effect is durable, and shows in the status.
  if (refusal === undefined) return void state.continuations.push(answer);
  answer();
  noteRateLimited(state, 'refused', phrase`${order.kind} refused: ${refusal}`);
}

/** Notes an archiver's report. Reports come too often to get an event or a commit each. */
function onReport(state: State, request: number, report: ArchiveReport): void {
  if (report.cluster === state.view.clusterId) noteArchive(state, report);
  state.effects.push({ kind: 'order-answer', request, refusal: undefined });
}

function textOf(order: AdminCommand): Phrase {
  if ('change' in order) return changeText(order);
  switch (order.kind) {
    case 'forfeit':
      return phrase`forfeit ${partitionsPhrase(order.partitions.length)}`;
    case 'transfer':
      return 'move the master';
    case 'backup-done':
      return 'a backup has finished';
    case 'archived':
      return 'forget the archive';
    case 'veto':
      return phrase`veto ${named(order.slave)} ${order.isOn ? 'on' : 'off'}`;
    case 'drain':
    case 'forget':
      return phrase`${order.kind} ${named(order.slave)}`;
    default:
      return unreachable(order);
  }
}

function carryOut(
  state: State,
  order: Exclude<AdminCommand, SharedCommand | { kind: 'veto' }>,
): Phrase | undefined {
  switch (order.kind) {
    case 'drain':
      return drain(state, order.slave);
    case 'forget':
      return forget(state, order.slave);
    case 'transfer':
      return orderTransfer(state);
    case 'backup-done':
      return noteBackup(state);
    case 'archived':
      return noteArchive(state, order.report);
    case 'forfeit':
      return forfeitLost(state, order.partitions);
    default:
      return unreachable(order);
  }
}

/** Handles a slave's own request to be drained, and notifies the slave if the request is refused. */
export function transferLeadership(state: State, slave: SlaveId): void {
  const why = drain(state, slave);
  if (why !== undefined) sendTo(state, slave, { kind: 'drain-refused', why: ringText(why) });
}

/** Makes a slave hand over everything and leave. */
function drain(state: State, slave: SlaveId): Phrase | undefined {
  const record = state.view.slaves.get(slave);
  if (record === undefined) return `there is no slave ${slave}`;
  if (record.stage === 'draining') return undefined;
  const why = refusalToDrain(state, record);
  if (why !== undefined) return why;
  changeStage(state, slave, 'asked');
  commitRecord(state, slave);
  sendTo(state, slave, { kind: 'drain' });
  const text = phrase`${named(slave)} is leaving: it moves ${partitionsPhrase(heldBy(state, slave))} to other slaves first`;
  note(state, 'draining', text, { slave });
  return undefined;
}

function refusalToDrain(state: State, { id, stage }: SlaveRecord): Phrase | undefined {
  if (stage === 'dead')
    return phrase`${named(id)} is dead and cannot be drained. If it will not return, forget it`;
  const lost = [...state.lost].filter(([, slaves]) => slaves.includes(id)).length;
  if (lost > 0)
    return phrase`${named(id)} may hold the last replica of ${partitionsPhrase(lost)}: bring back the other slaves that held them first`;
  const staying = [...state.view.slaves.values()].filter(
    (other) => other.id !== id && other.stage !== 'dead' && other.stage !== 'draining',
  );
  if (staying.length === 0)
    return phrase`${named(id)} is the only slave left: there is no other to move its data to`;
  const minCopies = replicasMinOf(settingsOf(state), state.replicasToWrite);
  if (staying.length < minCopies)
    return phrase`--min-replicas ${minCopies} needs ${minCopies} slaves for every write, and without ${named(id)} only ${staying.length} would be left`;
  if (
    copyCountOf(
      state.view,
      staying.map((other) => other.id),
    ) < minCopies
  )
    return phrase`every write needs two machines, and without ${named(id)} only one would be left`;
  return undefined;
}

function commitRecord(state: State, slave: SlaveId): void {
  const record = state.view.slaves.get(slave);
  if (record === undefined) return;
  state.changes.push(slaveChange(record));
}

const heldBy = ({ view }: State, id: SlaveId): number =>
  view.configurations.filter(({ members }) => members.some(({ slave }) => slave === id)).length;

/**
 * Removes a draining slave once it holds no partition, and no pending change involves it. The slave is told when the
 * removal is durable.
 */
export function partIfEmpty(state: State, { id }: SlaveRecord): void {
  if (state.parting.has(id) || holdersNow(state).has(id)) return;
  lowerRedundancy(state, id);
  part(state, id, () => {
    sendTo(state, id, { kind: 'drained' });
    note(state, 'drained', phrase`${named(id)} is drained and has left`, { slave: id });
  });
}

/** Removes a dead slave that will not return. */
function forget(state: State, slave: SlaveId): Phrase | undefined {
  const record = state.view.slaves.get(slave);
  if (record === undefined) return `there is no slave ${slave}`;
  if (record.stage !== 'dead') return phrase`${named(slave)} is ${record.stage}, not dead: drain it instead`;
  if (holdersNow(state).has(slave)) return giveUp(state, record);
  if (state.parting.has(slave)) return undefined;
  lowerRedundancy(state, slave);
  part(state, slave, () => {
    note(state, 'forgotten', phrase`${named(slave)} is forgotten`, { slave });
  });
  return undefined;
}

/**
 * Handles `forget` for a dead slave that is still listed as a replica of some partitions: their failovers stop waiting
 * for it. This is allowed only if each of those partitions has a live replica, and its failover waits only for the dead
 * slave (F11).
 */
function giveUp(state: State, record: SlaveRecord): Phrase | undefined {
  const { id: slave, isGivenUp = false } = record;
  if (isGivenUp) return undefined;
  const its = state.view.configurations.flatMap(({ members }, index) => {
    const partition = partitionAt(index);
    const intention = state.intentions.get(partition);
    const all = [...members, ...(intention === undefined ? [] : namedIn(intention))];
    return all.some((member) => member.slave === slave) ? [partition] : [];
  });
  const lost = its.filter((partition) => state.lost.has(partition)).length;
  if (lost > 0)
    return phrase`${named(slave)} may hold the last replica of ${partitionsPhrase(lost)}: start it again, or forfeit what is lost first`;
  // With `raft`, the replicas run failovers themselves, so none is pending here. A dead replica stays listed until it
  // is replaced (R16).
  const isFailingOver = (partition: Partition): boolean =>
    !traitsOf(state).isSelfGoverned && state.fences.get(partition)?.hold === undefined;
  if (its.some(isFailingOver))
    return phrase`${named(slave)} may hold the last replica of ${partitionsPhrase(its.length)}: try again when the failover has ended`;
  endGrace(state.grace, slave);
  setRecord(state, { ...record, isGivenUp: true });
  commitRecord(state, slave);
  return undefined;
}

/**
 * On each tick, completes pending `forget` commands for slaves that no longer hold a partition. A slave that has
 * returned in the meantime is kept.
 */
export function forgetGivenUp(state: State): void {
  for (const { id, isGivenUp = false } of state.view.slaves.values())
    if (isGivenUp && !holdersNow(state).has(id)) forget(state, id);
}

/**
 * Restarts lost partitions empty, giving up their data. Their former replicas may only be cut off, and would not learn
 * of this, so the operator must have stopped them (N5).
 */
function forfeitLost(state: State, partitions: readonly Partition[]): Phrase | undefined {
  // If a new configuration is on its way to the metadata log, the partition is no longer lost.
  const served = partitions.filter(
    (partition) => !state.lost.has(partition) || state.concluding.has(partition),
  );
  if (partitions.length === 0) return 'no partition was named';
  if (served.length > 0)
    return `only lost partitions can be forfeited, and these are not lost: ${served.join(', ')}`;
  if (![...state.view.slaves.keys()].some((slave) => isAvailable(state, slave)))
    return 'no slave is alive to take the new, empty partitions';
  forfeit(state, [...new Set(partitions)]);
  return undefined;
}

/** Removes a slave from the metadata log. When that is durable, `then` runs, and the slave leaves the view. */
export function part(state: State, slave: SlaveId, then: () => void): void {
  state.parting.add(slave);
  state.changes.push(slaveGone(slave));
  state.continuations.push(() => {
    state.parting.delete(slave);
    then();
    forgetGrace(state.grace, slave);
    state.sums.copying.delete(slave);
    removeSlave(state, slave);
  });
}
