/**
 * Checkpoints (fills): writing memtables to their store, and clearing from it what earlier incarnations left.
 *
 * No client waits for this, because everything that is written here is in the log already. A learner does wait: it
 * confirms a part of its snapshot only when that part is durable (G5).
 */
import { BUSY_WAIT_MS_MAX } from '../../common/busy.ts';
import type { Continuation, Host, Replica } from './replica.ts';
import { fill, filled, isDirty, leftovers } from '../storage/tables.ts';

/** Writes everything that the table holds in memory to the store. To be called only if `mayFill`. */
export function startFill(replica: Replica, host: Host, then: Continuation = () => undefined): void {
  forgetAnswers(replica, host);
  const begun = fill(host.tables, replica.table);
  host.out.writeTables(begun.changes, (later) => {
    const { overlayBytes } = begun.table;
    filled(begun);
    // Commits of the log may wait for this, and nothing need wake a tick before they go on.
    later.heldBytes = Math.max(0, later.heldBytes - (overlayBytes - begun.table.overlayBytes));
    then(later);
    goOn(replica, later);
  });
}

/** The most keys written to tables in one step, so that none takes long. */
const FILL_KEYS_MAX = 4_096;

/** A gateway asks for an answer only as long as its client waits, which is longer if a slave is busy (B2). */
const ANSWERS_KEPT_TIMEOUTS = 10;

export const answersKeptMs = ({ requestTimeoutMs, now, busy }: Host): number =>
  ANSWERS_KEPT_TIMEOUTS * requestTimeoutMs +
  (now - busy.at < ANSWERS_KEPT_TIMEOUTS * requestTimeoutMs ? BUSY_WAIT_MS_MAX : 0);

function forgetAnswers({ table, role }: Replica, host: Host): void {
  const keptMs = answersKeptMs(host);
  table.doneWrites.forgetIdle(table.stamp, keptMs);
  if (role.kind === 'owner') role.doneWrites.forgetIdle(table.stamp, keptMs);
}

/**
 * Whether a fill may begin: none is under way, nothing of an earlier incarnation is left, and the log has everything
 * that would be filled. (With `raft`, an entry may be committed before the owner's own disk has it.)
 */
export const mayFill = ({ table, durable }: Replica): boolean =>
  table.filling === undefined && !table.hasLeftovers && table.applied.seq <= durable;

/**
 * Fills those of these tables that have something to write and may be filled, in this order, up to a limit. The rest waits
 * for the next time.
 */
export function fillSome(replicas: readonly Replica[], host: Host): void {
  let keys = 0;
  for (const replica of replicas) {
    if (!isDirty(replica.table) || !mayFill(replica)) continue;
    if (keys > FILL_KEYS_MAX) break;
    keys += replica.table.overlay.size + 1;
    replica.filledAt = host.now;
    startFill(replica, host);
  }
}

/** Does the same as soon as it is allowed. `then` runs when the fill is durable. */
export function fillNow(replica: Replica, host: Host, then: Continuation): void {
  if (mayFill(replica)) return startFill(replica, host, then);
  const { table } = replica;
  replica.afterFill = (later) => {
    // If the replica was wiped in the meantime, this table no longer exists.
    if (replica.table === table) fillNow(replica, later, then);
  };
}

/**
 * To be called only when the oath that names the new incarnation is durable. Otherwise a crash could bring back the old
 * incarnation with a part of its data missing.
 */
export function clearLeftovers(replica: Replica, host: Host): void {
  const { table } = replica;
  if (!table.hasLeftovers) return;
  host.out.writeTables(leftovers(table), (later) => {
    table.hasLeftovers = false;
    goOn(replica, later);
  });
}

function goOn(replica: Replica, host: Host): void {
  const { afterFill } = replica;
  if (afterFill === undefined || !mayFill(replica)) return;
  replica.afterFill = undefined;
  afterFill(host);
}
