/**
 * Admission control for large replies to reads. Without it, many simultaneous reads would exceed the server's limit on
 * unread output, and even fast clients would be disconnected.
 *
 *     the value is read ─► no room: it is dropped, and the command is held back ─► room ─► it is read again
 */
import { type Admission, type Applicant, LARGE_COMMAND_BYTES } from '../admission.ts';
import type { Suspendable } from '../../../resp/suspension/suspended-command.ts';
import { WaitQueue } from '../../../resp/suspension/wait-queue.ts';

const LOOK_MS = 20;

export interface ReplyConsumer extends Suspendable {
  readonly unreadBytes: number;
  readonly isClosing: boolean;
}

interface Claim {
  readonly applicant: Applicant;
  /** `called`: the client was admitted, and its command is about to run again. */
  stage: 'waiting' | 'called' | 'reading';
  /**
   * For how many more timer ticks the claim may stay `called` before its reserved room is released. The large reply may
   * never come, if the key was deleted meanwhile.
   */
  looksLeft: number;
}

export class LargeReplies {
  readonly #admission: Admission;
  readonly #claims = new Map<ReplyConsumer, Claim>();
  readonly #waiting = new WaitQueue();
  #look: NodeJS.Timeout | undefined;

  constructor(admission: Admission) {
    this.#admission = admission;
  }

  /** Holds the client back and returns true if a reply of this size must wait. */
  holds(reader: ReplyConsumer, bytes: number): boolean {
    const claim = this.#claims.get(reader) ?? this.#claim(reader, bytes);
    if (claim.stage === 'called') claim.stage = 'reading';
    if (claim.stage === 'waiting') this.#waiting.add(reader);
    this.#look ??= setInterval(() => this.#onLook(), LOOK_MS).unref();
    return claim.stage === 'waiting';
  }

  #claim(reader: ReplyConsumer, bytes: number): Claim {
    const applicant = (): void => {
      claim.stage = 'called';
      this.#waiting.wake(reader);
    };
    const isAdmitted = this.#admission.ask(applicant, bytes, performance.now());
    const claim: Claim = { applicant, stage: isAdmitted ? 'reading' : 'waiting', looksLeft: 2 };
    this.#claims.set(reader, claim);
    return claim;
  }

  #onLook(): void {
    for (const [reader, claim] of this.#claims) {
      if (claim.stage === 'called') claim.looksLeft -= 1;
      const isRead = claim.stage === 'reading' && reader.unreadBytes <= LARGE_COMMAND_BYTES;
      if (!isRead && claim.looksLeft >= 0 && !reader.isClosing) continue;
      this.#claims.delete(reader);
      this.#admission.leave(claim.applicant, performance.now());
    }
    this.#admission.expire(performance.now());
    if (this.#claims.size > 0) return;
    clearInterval(this.#look);
    this.#look = undefined;
  }
}
