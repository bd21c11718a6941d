/**
 * The gateway's blocked clients, which wait at the owners of their keys (protocol, W13 to W15).
 *
 * The gateway sends the owner these commands (`redis/frontend/blocking/link-messages.ts`): BLOCK starts a wait, UNBLOCK
 * cancels it, and UNBLOCKALL cancels all waits. An owner that serves a wait sends a numbered reply, a *delivery*.
 * DELIVERED asks for the last delivery's number, which shows whether any delivery is missing.
 *
 *     BLOCK ─► it waits ─┬─► a delivery: its outcome
 *                        ├─► withdrawn ─► UNBLOCK, DELIVERED ─► no delivery is missing: nil
 *                        └─► the link breaks, the owner changes or has dropped waiters ─► UNBLOCKALL ─► nil, as above
 *
 * A part of a command over several partitions (Y10) waits in the same way, but begins with AWAIT. Its delivery only
 * wakes it, and the owner keeps the key for it until an UNBLOCK comes.
 *
 * After nil the client blocks again, under a new id, if it still wants to
 * (`redis/frontend/blocking/blocked-clients.ts`).
 *
 * Invariants
 *   1. A wait ends with nil only once the owner can no longer serve it, and all deliveries (replies to served waits)
 *      sent so far have arrived.
 *   2. A wait that an owner has accepted never ends with a refusal, which would promise that it has taken nothing.
 */
import { isLostPartition, uncertain } from '../../common/fault.ts';
import type { Partition } from '../../common/ids.ts';
import { Failure, isList, NO_LIST, type Reply } from '../../common/reply.ts';
import type { Clock } from '../../common/runner.ts';
import { decodeNotice, deliveredIn, type Notice } from '../../redis/frontend/blocking/link-messages.ts';
import { firstReplyOf, type Wait } from '../../redis/frontend/blocking/wait.ts';
import type { Ticket } from '../../redis/resp/reply-queue.ts';
import { isUncertain } from '../refusal.ts';

export interface WaitsHost {
  readonly clock: Pick<Clock, 'after'>;
  /** Sends `PIAZZA …` as a numbered write, behind everything that was sent to the partition before. */
  write(partition: Partition, args: readonly string[], hear: (reply: Reply) => void): void;
  /** Sends `PIAZZA …` at once, without a guarantee of delivery. */
  tell(partition: Partition, args: readonly string[]): void;
  /** Wakes the commands that wait for a search index. */
  onIndexed(): void;
  onCatalogWanted(): void;
}

/** The waits at one partition. */
interface Waits {
  readonly partition: Partition;
  /** The open waits by id. Ids only rise. */
  readonly open: Map<number, OpenWait>;
  /** The sequence number up to which all deliveries have arrived. */
  heard: number;
  /** The bytes of received deliveries that have not been acknowledged to the owner. */
  untoldBytes: number;
  hasTimer: boolean;
  /**
   * The state of resynchronization with the owner. `due`: it is unknown which clients still wait there, and an
   * UNBLOCKALL must be sent. `asked`: the UNBLOCKALL has been sent.
   */
  doubt: 'none' | 'due' | 'asked';
  /** An UNBLOCKALL is in flight, or will be sent after a pause. */
  isAsking: boolean;
  /** The ids of cancelled waits. The reply to the next DELIVERED will show whether they were served first. */
  readonly unblocked: number[];
  /** A DELIVERED is in flight. */
  isSettling: boolean;
}

interface OpenWait {
  readonly wait: Wait;
  isWithdrawn: boolean;
  /** Whether the wait is a part that was woken, and whose owner has not been told to end its claim. */
  hasClaim: boolean;
  /**
   * Whether the wait's BLOCK has been answered. The reply to a resent BLOCK may arrive after the replies to later
   * commands, and may contain a popped element.
   */
  isBlocked: boolean;
  /**
   * A pending outcome, which the client gets once its BLOCK is answered, unless the reply to BLOCK carries a result.
   */
  ending: Reply;
}

/** Deliveries are acknowledged to the owner at this interval, or as soon as they amount to `UNTOLD_BYTES_MAX`. */
const TELL_EVERY_MS = 1_000;
const UNTOLD_BYTES_MAX = 4 << 20;
const DELIVERY_COST = 300;

/** The pause before retrying an UNBLOCKALL that failed or was inconclusive. */
const PAUSE_MS = 100;

const unknown = uncertain('slave-silent');
const lost = uncertain('answer-lost');

/** A lost partition may come back, with a delivery that its last owner has logged and not sent. */
const ownerLost = uncertain('slave-stopped', 'the partition is lost, and its last owner may have served it');

export class OwnerWaits {
  readonly #host: WaitsHost;
  readonly #byPartition = new Map<Partition, Waits>();
  #lastId = 0;
  #isStopping = false;

  constructor(host: WaitsHost) {
    this.#host = host;
  }

  /**
   * Starts a wait, and returns a function that cancels it. `send` must send a BLOCK with the given id, and pass the
   * reply to the given ticket.
   */
  begin(partition: Partition, wait: Wait, send: (id: number, ticket: Ticket) => void): () => void {
    const waits = this.#waitsAt(partition);
    const id = (this.#lastId += 1);
    const open: OpenWait = { wait, isWithdrawn: false, hasClaim: false, isBlocked: false, ending: undefined };
    waits.open.set(id, open);
    this.#tellSoon(waits);
    const outcome: Ticket = {
      answer: (reply) => take(waits, id)?.answer(reply),
      answerRaw: (raw) => {
        // If BLOCK ended with an UNCERTAIN error (outcome unknown), the owner may still have registered the wait.
        if (isUncertain(raw)) this.doubt([partition]);
        take(waits, id)?.answerRaw(raw);
      },
    };
    const blocked = (since: number): void => {
      wait.blocked(since);
      open.isBlocked = true;
      if (open.ending !== undefined) outcome.answer(open.ending);
      else if (open.isWithdrawn && waits.open.has(id)) this.#unblock(waits, id, open);
    };
    send(id, firstReplyOf({ since: wait.since, blocked, outcome }));
    return () => {
      if (open.hasClaim) this.#release(waits, id, open);
      else this.#withdraw(waits, id);
    };
  }

  /**
   * Resynchronizes with the owners of these partitions, which may have lost waiters, or whose deliveries may have been
   * lost.
   */
  doubt(partitions: readonly Partition[]): void {
    for (const waits of partitions.flatMap((partition) => this.#byPartition.get(partition) ?? [])) {
      waits.doubt = 'due';
      this.#unblockAll(waits);
    }
  }

  onNotice(raw: Buffer): void {
    const notice = decodeNotice(raw);
    if (notice?.kind === 'probe') this.#host.tell(notice.partition, ['SERVED']);
    else if (notice?.kind === 'dropped') this.doubt([notice.partition]);
    else if (notice?.kind === 'indexed') this.#host.onIndexed();
    else if (notice?.kind === 'catalog') this.#host.onCatalogWanted();
    else if (notice !== undefined) this.#onDelivery(this.#waitsAt(notice.partition), notice);
  }

  /** Withdraws all waits while the links are still open. */
  stop(): void {
    for (const waits of this.#byPartition.values())
      for (const id of waits.open.keys()) this.#withdraw(waits, id);
    this.#isStopping = true;
  }

  #waitsAt(partition: Partition): Waits {
    const known = this.#byPartition.get(partition);
    if (known !== undefined) return known;
    const waits: Waits = {
      partition,
      open: new Map(),
      heard: 0,
      untoldBytes: 0,
      hasTimer: false,
      doubt: 'none',
      isAsking: false,
      unblocked: [],
      isSettling: false,
    };
    this.#byPartition.set(partition, waits);
    return waits;
  }

  #onDelivery(waits: Waits, { number, bytes }: Notice & { readonly kind: 'served' }): void {
    if (number === waits.heard + 1) {
      waits.heard = number;
      this.#noteUntold(waits, bytes.length + DELIVERY_COST);
    }
    const { id, reply } = deliveredIn(bytes);
    const open = waits.open.get(id);
    if (open?.wait.isPart === true) open.hasClaim = true;
    // The UNBLOCK of a withdrawn part may have overtaken its AWAIT.
    if (open?.hasClaim === true && open.isWithdrawn && !open.isBlocked) this.#release(waits, id, open);
    take(waits, id)?.answerRaw(reply);
  }

  #release({ partition }: Waits, id: number, open: OpenWait): void {
    open.hasClaim = false;
    this.#host.tell(partition, ['UNBLOCK', `${id}`]);
  }

  #noteUntold(waits: Waits, bytes: number): void {
    waits.untoldBytes += bytes;
    if (waits.untoldBytes >= UNTOLD_BYTES_MAX) this.#tell(waits);
    else this.#tellSoon(waits);
  }

  /**
   * Schedules an acknowledgement (SERVED). It is sent even if there is nothing to acknowledge, as a keepalive for
   * waiting clients: an idle link could be dead for hours before anybody notices.
   */
  #tellSoon(waits: Waits): void {
    if (waits.hasTimer) return;
    waits.hasTimer = true;
    this.#host.clock.after(TELL_EVERY_MS, () => {
      waits.hasTimer = false;
      if (waits.open.size > 0 || waits.untoldBytes > 0) this.#tell(waits);
      if (waits.open.size > 0) this.#tellSoon(waits);
    });
  }

  #tell(waits: Waits): void {
    const heard = waits.untoldBytes === 0 ? [] : [`${waits.partition}`, `${waits.heard}`];
    waits.untoldBytes = 0;
    this.#host.tell(waits.partition, ['SERVED', ...heard]);
  }

  #withdraw(waits: Waits, id: number): void {
    const open = waits.open.get(id);
    if (open === undefined || open.isWithdrawn) return;
    open.isWithdrawn = true;
    this.#unblock(waits, id, open);
  }

  /**
   * Sends UNBLOCK ahead of queued commands, or the waiter might be served meanwhile. If the BLOCK is still unanswered,
   * the UNBLOCK may overtake it, and so is sent again after that reply.
   */
  #unblock(waits: Waits, id: number, { isBlocked }: OpenWait): void {
    this.#host.tell(waits.partition, ['UNBLOCK', `${id}`]);
    if (!isBlocked) return;
    waits.unblocked.push(id);
    this.#settle(waits);
  }

  /**
   * Sends DELIVERED, which asks for the number of the last delivery, to learn the outcome of all waits that were
   * unblocked so far. At most one DELIVERED is in flight.
   */
  #settle(waits: Waits): void {
    if (waits.isSettling || waits.unblocked.length === 0) return;
    const ids = waits.unblocked.splice(0);
    waits.isSettling = true;
    this.#host.write(waits.partition, ['DELIVERED', `${waits.partition}`], (last) => {
      // During resynchronization, an UNBLOCK may have been lost, or sent on a different link than the matching BLOCK.
      const isSettled = typeof last === 'number' && last <= waits.heard && waits.doubt === 'none';
      if (!isSettled && ids.some((id) => waits.open.has(id))) this.doubt([waits.partition]);
      const outcome = last instanceof Failure ? outcomeAfter(last) : isSettled ? NO_LIST : undefined;
      if (outcome !== undefined) for (const id of ids) end(waits, id, outcome);
      waits.isSettling = false;
      this.#settle(waits);
    });
  }

  #unblockAll(waits: Waits): void {
    if (waits.isAsking || waits.doubt !== 'due' || this.#isStopping) return;
    const { partition, heard } = waits;
    const asked = { heard, lastId: this.#lastId };
    waits.doubt = 'asked';
    waits.isAsking = true;
    this.#host.write(partition, ['UNBLOCKALL', `${partition}`, `${heard}`], (reply) => {
      const outcome = this.#outcomeOf(waits, reply, asked.heard);
      if (waits.doubt === 'asked')
        waits.doubt = outcome === undefined || reply instanceof Failure ? 'due' : 'none';
      const earlier = [...waits.open].filter(([id]) => id <= asked.lastId);
      for (const [id, { isWithdrawn }] of earlier) {
        if (outcome !== undefined) end(waits, id, outcome);
        else if (isWithdrawn && reply instanceof Failure) end(waits, id, unknown);
      }
      this.#askAgain(waits, outcome === undefined || reply instanceof Failure ? PAUSE_MS : 0);
    });
  }

  /** The outcome of the waits that were sent before an UNBLOCKALL with this reply. Undefined if it is not known yet. */
  #outcomeOf(waits: Waits, reply: Reply, heardThen: number): Reply {
    if (reply instanceof Failure) return isLostPartition(reply.text) ? ownerLost : undefined;
    const [last, isComplete] = isList(reply) ? reply : [];
    if (typeof last !== 'number' || (isComplete === 1 && last > waits.heard)) return undefined;
    // Delivery numbers restart if an operator has reset a lost partition to empty (a forfeit).
    const isMissing = last > waits.heard;
    if (isMissing || last < heardThen) waits.heard = last;
    if (last > 0) this.#noteUntold(waits, UNTOLD_BYTES_MAX);
    return isMissing ? lost : NO_LIST;
  }

  #askAgain(waits: Waits, pauseMs: number): void {
    const ask = (): void => {
      waits.isAsking = false;
      this.#unblockAll(waits);
    };
    if (pauseMs === 0) ask();
    else this.#host.clock.after(waits.open.size === 0 ? TELL_EVERY_MS : pauseMs, ask);
  }
}

/** Removes a wait, and returns the ticket for its outcome. Returns undefined if the wait has already ended. */
function take({ open }: Waits, id: number): Ticket | undefined {
  const found = open.get(id);
  open.delete(id);
  return found?.wait.outcome;
}

/** Ends a wait that has had no delivery, as soon as its BLOCK has been answered. */
function end(waits: Waits, id: number, ending: Reply): void {
  const open = waits.open.get(id);
  if (open?.isBlocked === true) take(waits, id)?.answer(ending);
  else if (open !== undefined) open.ending = ending;
}

/** The reply to a wait whose DELIVERED has failed is UNCERTAIN, since the wait may have been served. */
const outcomeAfter = (failure: Failure): Failure => (isLostPartition(failure.text) ? ownerLost : unknown);
