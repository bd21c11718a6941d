/**
 * For client-side caching, slaves report the keys that each command has read or changed, on a separate link. A
 * forwarded command is answered only after its report has arrived (protocol, M11). So this gateway sends a write's
 * invalidations before it reveals the write, and tracks a key before the client gets its value. If all reports sent so
 * far have arrived and the command's is not among them, the client's whole cache is invalidated.
 *
 *     the reply ─┬─ the report has come, or comes ────────────────────► answered
 *                └─ the gateway has caught up, and has no report ─► the client's cache is void ─► answered
 */
import type { Mark } from '../../common/mark.ts';
import { Failure, isNil, type Reply } from '../../common/reply.ts';
import type { Ticket } from '../../redis/resp/reply-queue.ts';
import { isError } from '../refusal.ts';
import { hasNotStarted } from '../../redis/search/steps.ts';
import { decodeReply } from '../../redis/resp/scanner.ts';
import { SIGN } from '../../redis/resp/sign.ts';
import { isNull } from '../../redis/resp/encoded-elements.ts';

interface Host {
  /** Returns true if all reports that slaves have sent have arrived. Otherwise calls `then` once they have. */
  catchUp(then: () => void): boolean;
  unreported(mark: Mark): void;
}

/** The reports that are expected for a command. */
export interface Expected {
  /** The tag that matches the command with its reports. Without it, the reply waits for all pending reports. */
  readonly mark: Mark | undefined;
  /** The number of reports: one for each part of the command. */
  readonly reports: number;
  /** A blocking command that ends with nil has no report. */
  readonly isBlocking?: boolean | undefined;
  /** A script can return any status, also that of a search that has not started. */
  readonly isScript?: boolean | undefined;
}

interface Open {
  /** How many reports are missing. */
  due: number;
  /** Sends the reply to the client. Defined only while the reply is being held. */
  release: (() => void) | undefined;
}

export class ReportedReplies {
  readonly #host: Host;
  readonly #open = new Map<Mark, Open>();

  constructor(host: Host) {
    this.#host = host;
  }

  holding({ mark, reports, isBlocking, isScript }: Expected, ticket: Ticket): Ticket {
    const open: Open = { due: reports, release: undefined };
    if (mark !== undefined) this.#open.set(mark, open);
    const take = (hasValue: boolean, give: () => void): void => {
      open.release = () => {
        open.release = undefined;
        if (mark !== undefined && this.#open.get(mark) === open) this.#open.delete(mark);
        if (mark !== undefined && open.due > 0 && hasValue) this.#host.unreported(mark);
        give();
      };
      if (open.due <= 0 || this.#host.catchUp(() => open.release?.())) open.release();
    };
    const isValue = (hasNoResult: boolean, isNil: boolean): boolean =>
      !hasNoResult && !(isNil && isBlocking === true);
    const isWaiting = (reply: Reply): boolean => isScript !== true && hasNotStarted(reply);
    return {
      answer: (reply) =>
        take(isValue(reply instanceof Failure || isWaiting(reply), isNil(reply)), () => ticket.answer(reply)),
      answerRaw: (raw) =>
        take(
          isValue(isError(raw) || (raw[0] === SIGN.simple && isWaiting(decodeReply(raw))), isNull(raw)),
          () => ticket.answerRaw(raw),
        ),
    };
  }

  /** Counts a report for the command with this mark. Call it after handling the changes that came with the report. */
  reported(mark: Mark): void {
    const open = this.#open.get(mark);
    if (open !== undefined && (open.due -= 1) === 0) open.release?.();
  }
}
