/** Drives the admission of large commands (`../admission.ts`) with a timer, and tracks it for each connection. */
import { Admission, type Applicant } from '../admission.ts';
import { LargeReplies } from './large-replies.ts';
import type { TickEnd, Work } from './shared.ts';

const LOOK_MS = 250;

/** One server's admission of large commands and large replies. */
export class LargeCommands {
  readonly admission: Admission;
  readonly replies: LargeReplies;
  readonly turn: TickEnd;
  #look: NodeJS.Timeout | undefined;

  constructor(bytesMax: number, turn: TickEnd) {
    this.turn = turn;
    this.admission = new Admission(bytesMax);
    this.replies = new LargeReplies(new Admission(2 * bytesMax));
  }

  /** Starts the expiry timer. To be called when a connection has to wait. */
  watch(): void {
    this.#look ??= setTimeout(() => {
      this.#look = undefined;
      this.admission.expire(performance.now());
      if (this.admission.hasWaiting) this.watch();
    }, LOOK_MS).unref();
  }
}

/** The large command or transaction of one connection, from its announcement to its answer. */
export class LargeCommand {
  /** 0 while there is no large command. */
  bytes = 0;
  isWaiting = false;
  readonly #all: LargeCommands;
  readonly #applicant: Applicant;
  /**
   * The number of written answers at which the command is over. Undefined while the connection still holds its bytes.
   */
  #endsAt: number | undefined;

  /** `resume` is called in the turn after the wait. */
  constructor(all: LargeCommands, resume: Work) {
    this.#all = all;
    this.#applicant = () => {
      this.isWaiting = false;
      all.turn.add(resume);
    };
  }

  /**
   * Requests or updates the admission. `bytes`: all that the connection holds or has announced. `mayWait`: part of an
   * argument is still unread.
   */
  weigh(bytes: number, mayWait: boolean): void {
    const { admission } = this.#all;
    if (this.#endsAt !== undefined) this.end();
    const isNew = this.bytes === 0;
    this.bytes = bytes;
    if (!isNew || !mayWait) return admission.grow(this.#applicant, bytes);
    this.isWaiting = !admission.ask(this.#applicant, bytes, performance.now());
    if (this.isWaiting) this.#all.watch();
  }

  /** Notes that the server has begun to work on the command. */
  take(): void {
    this.#all.admission.take(this.#applicant);
  }

  /**
   * Notes that the connection no longer holds the command's bytes. The admission lasts until all answers now pending
   * are written, since EXEC may be among them.
   */
  endBehind({ next, written }: { readonly next: number; readonly written: number }): void {
    this.#endsAt ??= next;
    this.take();
    if (written >= this.#endsAt) this.end();
  }

  end(): void {
    this.bytes = 0;
    this.isWaiting = false;
    this.#endsAt = undefined;
    this.#all.admission.leave(this.#applicant, performance.now());
  }
}
