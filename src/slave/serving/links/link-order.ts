/**
 * Preserves command order on a gateway's link: once a command for a partition is refused, no later one succeeds.
 *
 *     SET a ─► refused (MOVED, TRYAGAIN, CLUSTERDOWN, NOREPLICAS)   the gateway sends it again, later or elsewhere
 *     GET a ─► answered                                             wrong: it does not show the SET before it
 *
 * The gateway pipelines commands, and resends those that were refused. So from the first refusal on, all commands for
 * that partition on that link (a *lane*) are refused, until the gateway restarts the lane with `PIAZZA RESUME`.
 *
 * Commands already in the state machine need two more rules, since one may be refused late (after an expired lease, a
 * timeout or a fence), and in a different step than the commands behind it.
 *
 *     a read behind a refusal        is refused, too, whatever it found
 *     a refused read before a write  becomes `UNCERTAIN`, unless the write is refused in the same step. The read
 *                                    must not be retried, since a retry would see the later write.
 *
 * Writes need no such rule, because the gateway numbers them and the partition deduplicates them
 * (`log/dedup-table.ts`). The numbers are implicit: both sides count the commands on the link. This file does not know
 * what commands do.
 *
 * Invariant: once the gateway has received a refusal, no read in that lane succeeds until the gateway sends RESUME.
 */
import { refusalIn, uncertain } from '../../../common/fault.ts';
import type { Partition } from '../../../common/ids.ts';
import { Failure, type Reply } from '../../../common/reply.ts';
import type { Once, Sender } from '../../log/dedup-table.ts';
import { TRYAGAIN } from '../../replication/history.ts';

/** A command that is pending in the state machine, or was answered in the current step. */
export interface Ordered {
  /** The command's ticket: a serial number that rises with each command of the link. */
  readonly ticket: number;
  readonly isWrite: boolean;
  /** Whether the state machine has answered; then `reply` is its reply. */
  isKnown: boolean;
  reply: Reply;
}

export const OVERTAKEN = uncertain('overtaken');

/** Whether the gateway sends the command again after this reply. */
export const isRefusal = (reply: Reply): boolean =>
  reply instanceof Failure && refusalIn(reply.text) !== undefined;

/** The commands of one partition on one link. */
export class LinkLane<Command extends Ordered> {
  #inFlight: Command[] = [];
  /** The ticket of the first command that was refused since the last RESUME. */
  #refusedFrom = Infinity;
  /** A write's number is its position on the link plus this offset. */
  #offset = 0;
  #lastNumber = 0;
  /** The ticket of the last write that was answered and not refused. */
  #lastDone = 0;

  get isRefused(): boolean {
    return this.#refusedFrom < Infinity;
  }

  refuse(ticket: number): void {
    this.#refusedFrom = Math.min(this.#refusedFrom, ticket);
  }

  /** Handles RESUME: accepts commands again, and numbers writes so that link position `place` has `number`. */
  resume(place: number, number: number): void {
    this.#refusedFrom = Infinity;
    this.#offset = number - place;
    this.#lastNumber = 0;
  }

  /** The number of the last write submitted to the state machine since the last RESUME, or 0. */
  get lastNumber(): number {
    return this.#lastNumber;
  }

  /** Numbers a write for the state machine. For a resent write, `again` is its original number. */
  number(place: number, again: number | undefined): number {
    this.#lastNumber = again ?? place + this.#offset;
    return this.#lastNumber;
  }

  hand(command: Command): void {
    this.#inFlight.push(command);
  }

  /** Returns the commands that can be answered now, in order and with their final replies, and forgets them. */
  settle(): readonly Command[] {
    const inFlight = this.#inFlight;
    const isAll = inFlight.every(({ isKnown }) => isKnown);
    const known = isAll ? inFlight : inFlight.filter(({ isKnown }) => isKnown);
    if (this.isRefused || known.some(({ reply }) => isRefusal(reply))) this.#turnAway(known);
    for (const { ticket, isWrite, reply } of known)
      if (isWrite && !isRefusal(reply)) this.#lastDone = Math.max(this.#lastDone, ticket);
    this.#inFlight = isAll ? [] : inFlight.filter(({ isKnown }) => !isKnown);
    return known;
  }

  /**
   * Refuses the reads that follow a refusal. A read must not be retried if a later write was done, or may have been.
   */
  #turnAway(known: readonly Command[]): void {
    const lastWrite = this.#lastWrite();
    for (const command of known) {
      const { ticket, isWrite, reply } = command;
      const isTurnedAway = isRefusal(reply) || (!isWrite && ticket > this.#refusedFrom);
      if (!isTurnedAway) continue;
      if (!isWrite && ticket < lastWrite) command.reply = OVERTAKEN;
      else {
        if (!isRefusal(reply)) command.reply = TRYAGAIN;
        this.refuse(ticket);
      }
    }
  }

  /** The ticket of the last write that has taken effect, or still may. */
  #lastWrite(): number {
    const last = this.#inFlight.findLast(
      ({ isWrite, isKnown, reply }) => isWrite && !(isKnown && isRefusal(reply)),
    );
    return Math.max(this.#lastDone, last?.ticket ?? 0);
  }
}

/** The lanes of one link. */
export class LinkOrder<Command extends Ordered> {
  readonly #lanes = new Map<Partition, LinkLane<Command>>();
  readonly #sender: Sender;
  /** The link position and original number of the latest resent write. */
  #again = { place: 0, number: 0 };

  constructor(sender: Sender) {
    this.#sender = sender;
  }

  get sender(): Sender {
    return this.#sender;
  }

  /** Notes that the command at link position `place` is a retry of write `number`. */
  repeats(place: number, number: number): void {
    this.#again = { place, number };
  }

  /** The write's identity for deduplication. Call it once for each write given to the state machine. */
  onceOf(lane: LinkLane<Command>, place: number): Once {
    const again = this.#again.place === place ? this.#again.number : undefined;
    const { writer, start } = this.#sender;
    const after = lane.lastNumber;
    return { writer, start, number: lane.number(place, again), after };
  }

  lane(partition: Partition): LinkLane<Command> {
    let lane = this.#lanes.get(partition);
    if (lane === undefined) this.#lanes.set(partition, (lane = new LinkLane()));
    return lane;
  }

  /** Whether any lane is refusing commands until a RESUME. */
  get hasRefused(): boolean {
    for (const { isRefused } of this.#lanes.values()) if (isRefused) return true;
    return false;
  }

  isRefused(partition: Partition): boolean {
    return this.#lanes.get(partition)?.isRefused ?? false;
  }
}
