/**
 * Wakes the clients that block on several partitions (protocol, Y10). An owner sees only a *part* of such a command,
 * with its own keys. It runs the part without effect, and the client's gateway then runs the whole command as a job.
 *
 *     RPUSH k x ─► k is ready ─► its first waiter would get x ─► woken: k is claimed ─► the job ─► UNBLOCK ─► k is ready
 *
 * Nothing here changes data, so a mistake can only cost a client its turn, or an attempt.
 */
import type { Key } from '../../../common/ids.ts';
import { Failure, isNil, NO_LIST, OK, type Reply } from '../../../common/reply.ts';
import { after } from '../../../common/time.ts';
import { EMPTY } from '../../../common/util/empty.ts';
import { KeyMap } from '../../../common/util/key-map.ts';
import { isKeyword } from '../../../redis/resp/parse/keyword.ts';
import { typeOf } from '../../../redis/datatypes/collection.ts';
import { WriteSet } from '../../../redis/keyspace/write-set.ts';
import { type Claim, CLAIM_MS_MAX } from '../../owner-state/claim.ts';
import type { BlockedCommand, Waiter } from '../../owner-state/waiters.ts';
import { lockOn, sealOf } from '../../replication/locks.ts';
import type { Replica } from '../../replication/replica.ts';
import { waitersOf } from '../../replication/role.ts';
import { databaseMapOf } from '../../tables/tables.ts';
import { DATABASE_MAP_KEY, DatabaseMap, isSwap } from '../../../redis/keyspace/database-map.ts';
import type { Request } from '../../request.ts';
import type { State } from '../../state.ts';
import { evaluate } from '../guards/evaluation.ts';
import { noteReady, type PendingEntry } from '../writes/write-batch.ts';

/** The most waiters of a queue that are woken at a time, since each further one costs a run of all their commands. */
const WOKEN_MAX = 64;

/**
 * The commands that pass a claim, since they take nothing from a woken client. If they waited, a queue would get only
 * one element a round.
 */
const PASSING = ['lpush', 'rpush', 'zadd', 'xadd', 'xack'];

/** Whether a round holds or has sealed a key, as its clients name it. */
export function isLocked(replica: Replica, key: Key): boolean {
  const latest = replica.prepared.get(DATABASE_MAP_KEY);
  const map = latest === undefined ? databaseMapOf(replica.table) : new DatabaseMap(latest.stored?.value);
  return lockOn(replica, map.storedKey(key)) !== undefined;
}

/** Whether the waiter's keys may have something for it, although it was not told so. */
export const isInDoubt = (replica: Replica, { keys }: Waiter): boolean =>
  keys.some((key) => waitersOf(replica)?.isContested(key) === true || isLocked(replica, key));

/** The seal's round may have been acknowledged, and its finish would wake nobody for a key of another type, which a swap may bring too. */
function isSealedAsOtherType(replica: Replica, { keys, rule }: Waiter, { databaseMap }: WriteSet): boolean {
  const seal = sealOf(replica);
  const sealed = KeyMap.of(keys.map((key) => databaseMap.storedKey(key)).filter((key) => seal?.covers(key)));
  if (seal === undefined || sealed.size === 0) return false;
  return seal.record.effects.some(
    (one) => isSwap(one) || (one.kind === 'put' && sealed.has(one.key) && typeOf(one) !== rule.type),
  );
}

/** What a part has found when it arrives. Its effects are undone unless it has found nothing. */
export interface Arrival {
  readonly waiter: Waiter;
  readonly writeSet: WriteSet;
  readonly found: Reply;
}

/** Returns OK if the gateway should run the command now, and nil if the part has to wait. */
export function onArrival(state: State, replica: Replica, { waiter, writeSet, found }: Arrival): Reply {
  if (isNil(found)) {
    const isWorthTrying =
      (waiter.isWithdrawn && isInDoubt(replica, waiter)) || isSealedAsOtherType(replica, waiter, writeSet);
    return isWorthTrying ? OK : found;
  }
  writeSet.undo();
  if (writeSet.lookups !== undefined) writeSet.lookups.isBlocked = true;
  const mayPass = found instanceof Failure || waiter.isWithdrawn || waiter.rule.wakes === 'all';
  if (mayPass || !waiter.keys.some((key) => waitersOf(replica)?.isContested(key))) return OK;
  noteReady(state, replica, waiter.keys);
  return NO_LIST;
}

/** Wakes the parts in one queue of a ready key, as long as those before them leave something. */
export class Waking {
  readonly #state: State;
  readonly #pendingEntry: PendingEntry;
  readonly #key: Key;
  /** The data as it will be when the woken clients have taken their elements. */
  #rest: WriteSet | undefined;

  constructor(state: State, pendingEntry: PendingEntry, key: Key) {
    this.#state = state;
    this.#pendingEntry = pendingEntry;
    this.#key = key;
  }

  /** Returns false if the waiter is not woken. */
  wake(waiter: Waiter): boolean {
    if (waiter.blocked === undefined) return true;
    const { among, command } = waiter.blocked;
    if (isLocked(this.#pendingEntry.replica, this.#key)) return among.postpone(this.#key);
    const before = among.wokenBefore(waiter, this.#key);
    const isClosed = before.size > 0 && among.claimOn(this.#key)?.metAt !== undefined;
    if (isClosed || before.size >= WOKEN_MAX) return false;
    this.#rest ??= this.#restAfter(before, command);
    if (isNil(evaluate(this.#state, this.#rest, command.run, command))) return false;
    among.wake(waiter, this.#key);
    this.#state.host.out.answer(waiter.ticket, OK);
    return true;
  }

  #restAfter(woken: Iterable<Waiter>, { context: { database } }: BlockedCommand): WriteSet {
    const { readView } = this.#pendingEntry;
    const rest = new WriteSet(readView, database);
    readView.begin(false, false);
    for (const { blocked } of woken)
      if (blocked !== undefined) evaluate(this.#state, rest, blocked.command.run, blocked.command);
    return rest;
  }
}

/** The claim that a lone write has to wait for. Once a write waits, no other passes, so that the claim ends. */
export function claimMetBy(
  state: State,
  replica: Replica,
  { args, at }: Request,
  writeSet: WriteSet,
): Claim | undefined {
  const claim = waitersOf(replica)?.claimAmong(writeSet);
  if (claim === undefined || state.host.now >= after(at, CLAIM_MS_MAX)) return undefined;
  const isPassing = claim.metAt === undefined && PASSING.some((name) => isKeyword(args[0] ?? EMPTY, name));
  return isPassing ? undefined : claim;
}
