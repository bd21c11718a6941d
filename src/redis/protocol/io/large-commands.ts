/** What connects the admission of large commands (`../admission.ts`) with a clock, and with one connection. */
import { Admission, type Applicant } from '../admission.ts';
import { LargeReplies } from './large-replies.ts';
import type { TickEnd, Work } from './shared.ts';

const LOOK_MS = 250;

/** Of one server. */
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

  /** To be called when somebody has to wait. */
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
  /** 0: there is none. */
  bytes = 0;
  isWaiting = false;
  readonly #all: LargeCommands;
  readonly #applicant: Applicant;
  /** It is over when so many answers are written. Undefined: its bytes are still here. */
  #endsAt: number | undefined;

  /** `resume` is called in the turn after the wait. */
  constructor(all: LargeCommands, resume: Work) {
    this.#all = all;
    this.#applicant = () => {
      this.isWaiting = false;
      all.turn.add(resume);
    };
  }

  /** `bytes`: all that the connection has here or has announced. `mayWait`: the rest of an argument is still to be read. */
  weigh(bytes: number, mayWait: boolean): void {
    const { admission } = this.#all;
    if (this.#endsAt !== undefined) this.end();
    const isNew = this.bytes === 0;
    this.bytes = bytes;
    if (!isNew || !mayWait) return admission.grow(this.#applicant, bytes);
    this.isWaiting = !admission.ask(this.#applicant, bytes, performance.now());
    if (this.isWaiting) this.#all.watch();
  }

  /** The server works on it. */
  take(): void {
    this.#all.admission.take(this.#applicant);
  }

  /** Its bytes have left the connection. It ends with the answers that are open now, since EXEC may be among them. */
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
