/**
 * Handles slaves that report being busy with one long operation, and poison commands, which have killed a slave.
 *
 *     "busy" ─► all slaves and gateways are told, and wait for it (B2) ─► so do fences
 *     "this command may kill me" ─► all slaves are warned ─► the slave dies ─► they refuse that command (B4) ─► the failover
 *
 * The warning goes out at once, because this server may die with the slave, as in a `piazza-server`.
 *
 * A *fence* is the step of a failover that collects a reply from each replica of a partition. Whether a slave is
 * alive is decided in `heartbeat-tally.ts` alone.
 */
import type { SlaveId } from '../../common/ids.ts';
import type { ToSlave } from '../../common/message/control.ts';
import { after, type Instant, later } from '../../common/time.ts';
import type { Heartbeat } from '../../common/wire/datagram.ts';
import { replyTimeoutMsOf, say, sendTo, settingsOf, type State } from '../state.ts';

/** Records whether a live slave's newest heartbeat says that the slave is busy, or names a command that hangs. */
export function hearBusy(state: State, { slave, isBusy = false, suspect = 0 }: Heartbeat): void {
  const { busy } = state;
  const isNewSuspect = suspect !== (busy.suspects.get(slave) ?? 0);
  if (suspect === 0) busy.suspects.delete(slave);
  else busy.suspects.set(slave, suspect);
  // A slave with a suspected poison command counts as busy too, so that the other replicas do not elect a new owner
  // before they know which command to refuse.
  if (!isBusy && suspect === 0) return isNewSuspect ? tellBusy(state) : undefined;
  busy.at = state.now;
  extendFences(state, slave);
  const isKnown = busy.told.has(slave) && !isNewSuspect;
  busy.slaves.set(slave, state.now);
  if (!isKnown || state.now >= after(busy.toldAt, settingsOf(state).heartbeatMs / 2)) tellBusy(state);
}

/**
 * Announces all busy slaves in one message, so that the number of messages is not quadratic in the number of slaves.
 */
function tellBusy(state: State): void {
  const { busy, now } = state;
  const since: Instant = after(now, -settingsOf(state).heartbeatMs);
  for (const [slave, at] of busy.slaves) if (at < since) busy.slaves.delete(slave);
  busy.told = new Set(busy.slaves.keys());
  busy.toldAt = now;
  const slaves = [...busy.told];
  const suspects = [...busy.suspects].map(([slave, command]) => ({ slave, command }));
  tellAll(state, { kind: 'busy', slaves, ...(suspects.length > 0 && { suspects }) });
  if (slaves.length > 0) state.effects.push({ kind: 'busy', slaves });
}

/**
 * Makes fences wait for a busy member, which will answer when its event-loop turn ends. If it were left out, all its
 * data would have to be copied again.
 */
function extendFences(state: State, busy: SlaveId): void {
  const until = after(state.now, replyTimeoutMsOf(state));
  for (const round of state.fences.values()) {
    if (round.replies.has(busy) || !round.intention.ask.some(({ slave }) => slave === busy)) continue;
    round.until = later(round.until, until);
    round.quiescedUntil = later(round.quiescedUntil, until);
  }
}

/**
 * If a command has killed this slave, tells all other slaves to refuse that command. Call this before the dead slave's
 * partitions are fenced, so that their next owners know in time.
 */
export function quarantineSuspect(state: State, slave: SlaveId): void {
  const { suspects, slaves } = state.busy;
  const command = suspects.get(slave);
  suspects.delete(slave);
  slaves.delete(slave);
  if (command !== undefined) quarantineCommand(state, slave, command);
}

export function quarantineCommand(state: State, slave: SlaveId, command: number): void {
  say(
    state,
    `${slave} crashed, hung or ran out of memory in one command, which the other slaves will refuse`,
    'warn',
  );
  tellAll(state, { kind: 'quarantine', slave, command });
}

function tellAll(state: State, message: ToSlave): void {
  for (const { slave, isWelcome } of state.sessions.values()) if (isWelcome) sendTo(state, slave, message);
}
