/**
 * The gateway's blocked clients, which wait at the owners of their keys (protocol, W13 to W15; `redis/blocking/link-words.ts`).
 *
 *     BLOCK ─► it waits ─┬─► a delivery: its outcome
 *                        ├─► withdrawn ─► UNBLOCK ─► no delivery is missing: nil
 *                        └─► the link breaks, the owner changes or has dropped waiters ─► UNBLOCKALL ─► the same
 *
 * After nil the client blocks again, under a new id, if it still wants to (`redis/blocking/blocked-clients.ts`).
 *
 * Invariant: a wait ends with nil only if it can be served no more, and every delivery that an owner has made so far has come.
 */
import { isLostPartition, uncertain } from '../../common/fault.ts';
import type { Partition } from '../../common/ids.ts';
import { Failure, isList, NO_LIST, type Reply } from '../../common/reply.ts';
import type { Clock } from '../../common/runner.ts';
import { decodeNotice, deliveredIn, type Notice } from '../../redis/blocking/link-words.ts';
import { firstAnswerOf, type Wait } from '../../redis/blocking/wait.ts';
import type { Ticket } from '../../redis/protocol/answer-queue.ts';
import { isUncertain } from '../refusal.ts';

export interface WaitsHost {
  readonly clock: Pick<Clock, 'after'>;
  /** Sends `PIAZZA …` as a numbered write, behind everything that was sent to the partition before. */
  write(partition: Partition, words: readonly string[], hear: (reply: Reply) => void): void;
  /** Sends it at once, and may lose it. */
  tell(partition: Partition, words: readonly string[]): void;
}

/** The waits at one partition. */
interface Waits {
  readonly partition: Partition;
  /** By their ids, which rise. */
  readonly open: Map<number, OpenWait>;
  /** All deliveries up to this number have come. */
  heard: number;
  /** Of those that the owner has not been told of. */
  untoldBytes: number;
  /** `due`: it is not known who still waits there, and no UNBLOCKALL has been sent since. */
  doubt: 'none' | 'due' | 'asked';
  /** An UNBLOCKALL is in flight, or will be sent after a pause. */
  isAsking: boolean;
}

interface OpenWait {
  readonly wait: Wait;
  isWithdrawn: boolean;
}

/** The owner is told once in this time which deliveries have come, and sooner if it keeps so many bytes of them. */
const TELL_EVERY_MS = 1_000;
const UNTOLD_BYTES_MAX = 4 << 20;
const DELIVERY_COST = 300;

/** After an UNBLOCKALL that has settled nothing. */
const PAUSE_MS = 100;

const unknown = uncertain('slave-silent');
const lost = uncertain('answer-lost');

export class OwnerWaits {
  readonly #host: WaitsHost;
  readonly #byPartition = new Map<Partition, Waits>();
  #lastId = 0;
  #isStopping = false;

  constructor(host: WaitsHost) {
    this.#host = host;
  }

  /** `send` sends the BLOCK with this id, whose answer goes to the ticket. Returns what withdraws the wait. */
  begin(partition: Partition, wait: Wait, send: (id: number, ticket: Ticket) => void): () => void {
    const waits = this.#waitsAt(partition);
    const id = (this.#lastId += 1);
    waits.open.set(id, { wait, isWithdrawn: false });
    const outcome: Ticket = {
      answer: (reply) => take(waits, id)?.answer(reply),
      answerRaw: (raw) => {
        // It may wait there all the same.
        if (isUncertain(raw)) this.doubt([partition]);
        take(waits, id)?.answerRaw(raw);
      },
    };
    send(id, firstAnswerOf(wait, outcome));
    return () => this.#withdraw(waits, id);
  }

  /** The owners of these partitions may have lost waiters, and deliveries may not have come. */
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
      doubt: 'none',
      isAsking: false,
    };
    this.#byPartition.set(partition, waits);
    return waits;
  }

  #onDelivery(waits: Waits, { number, bytes }: Notice & { readonly kind: 'served' }): void {
    if (number === waits.heard + 1) {
      waits.heard = number;
      this.#tellSoon(waits, bytes.length + DELIVERY_COST);
    }
    const { id, reply } = deliveredIn(bytes);
    take(waits, id)?.answerRaw(reply);
  }

  #tellSoon(waits: Waits, bytes: number): void {
    if (waits.untoldBytes === 0) this.#host.clock.after(TELL_EVERY_MS, () => this.#tellHeard(waits));
    waits.untoldBytes += bytes;
    if (waits.untoldBytes >= UNTOLD_BYTES_MAX) this.#tellHeard(waits);
  }

  #tellHeard(waits: Waits): void {
    if (waits.untoldBytes === 0) return;
    waits.untoldBytes = 0;
    this.#host.tell(waits.partition, ['SERVED', `${waits.partition}`, `${waits.heard}`]);
  }

  #withdraw(waits: Waits, id: number): void {
    const open = waits.open.get(id);
    if (open === undefined || open.isWithdrawn) return;
    open.isWithdrawn = true;
    this.#host.write(waits.partition, ['UNBLOCK', `${waits.partition}`, `${id}`], (last) => {
      if (!waits.open.has(id)) return;
      const isSettled = typeof last === 'number' && last <= waits.heard;
      // In doubt it may have been sent to another link than the one on which the waiter is.
      if (isSettled && waits.doubt === 'none') return take(waits, id)?.answer(NO_LIST);
      if (!isSettled) this.doubt([waits.partition]);
      if (last instanceof Failure) take(waits, id)?.answer(outcomeAfter(last));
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
        if (outcome !== undefined) take(waits, id)?.answer(outcome);
        else if (isWithdrawn && reply instanceof Failure) take(waits, id)?.answer(unknown);
      }
      this.#askAgain(waits, outcome === undefined || reply instanceof Failure ? PAUSE_MS : 0);
    });
  }

  /** What the waits are told that were sent before an UNBLOCKALL with this reply. Undefined: it is not known yet. */
  #outcomeOf(waits: Waits, reply: Reply, heardThen: number): Reply {
    if (reply instanceof Failure) return isLostPartition(reply.text) ? reply : undefined;
    const [last, isComplete] = isList(reply) ? reply : [];
    if (typeof last !== 'number' || (isComplete === 1 && last > waits.heard)) return undefined;
    // The numbers begin anew in a partition whose data was given up.
    const isMissing = last > waits.heard;
    if (isMissing || last < heardThen) waits.heard = last;
    if (last > 0) this.#tellSoon(waits, UNTOLD_BYTES_MAX);
    return isMissing ? lost : NO_LIST;
  }

  #askAgain(waits: Waits, pauseMs: number): void {
    const ask = (): void => {
      waits.isAsking = false;
      this.#unblockAll(waits);
    };
    if (pauseMs === 0) ask();
    else this.#host.clock.after(pauseMs, ask);
  }
}

/** Ends a wait, and returns where its outcome goes. Undefined if it has ended before. */
function take({ open }: Waits, id: number): Ticket | undefined {
  const found = open.get(id);
  open.delete(id);
  return found?.wait.outcome;
}

/** Without an owner nobody knows whether a wait was served. */
const outcomeAfter = (failure: Failure): Failure => (isLostPartition(failure.text) ? failure : unknown);
