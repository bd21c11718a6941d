/**
 * Admission control limits the total size of the very large commands in flight, by making further ones wait
 * (`../admission.ts`). This file adds its timer, and the state of each connection.
 */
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

/** One connection's large command or transaction, from when its size is known until it is answered. */
export class LargeCommand {
  /** 0 while there is no large command. */
  bytes = 0;
  isWaiting = false;
  readonly #all: LargeCommands;
  readonly #applicant: Applicant;
  /** The admission ends when this many replies have been written. Undefined while the command is still buffered. */
  #endsAt: number | undefined;

  /** If the connection has to wait, `resume` is scheduled when it is admitted. */
  constructor(all: LargeCommands, resume: Work) {
    this.#all = all;
    this.#applicant = () => {
      this.isWaiting = false;
      all.turn.add(resume);
    };
  }

  /**
   * Requests admission, or updates the admitted size. `bytes` includes input that is announced but not yet received.
   * `mayWait` is true if the connection can still be paused, because part of an argument is unread.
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
   * Notes that the connection no longer buffers the command. Its size still counts against the limit until all pending
   * replies are written, since one of them may belong to the EXEC that runs the command.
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
