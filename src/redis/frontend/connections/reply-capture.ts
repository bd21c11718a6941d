/**
 * Lets a command run inside EXEC as if its client had sent it. While a connection has a reply capture, the command's
 * replies and flow control calls go to the capture instead. Push messages still go to the connection.
 *
 * A command may defer its reply (with a ticket), delay the sending of replies (`withhold`), or pause its client
 * (`suspend`). The next command runs only when none of these is outstanding.
 *
 *     run ─► the command ─┬─ answers, now or with a ticket ─► done once reply and client are both released
 *                         └─ holds its client back without a reply ─► runs again once released
 */
import type { Reply } from '../../../common/reply.ts';
import type { Ticket } from '../../resp/reply-queue.ts';

/** A reply, or its bytes. */
export type CapturedReply = { readonly reply: Reply } | { readonly raw: Buffer };

/** A generator that yields each command to run, and is resumed with that command's reply. */
export type Steps<Result> = Generator<() => void, Result, CapturedReply>;

interface Running {
  readonly command: () => void;
  readonly then: (reply: CapturedReply) => void;
  isClaimed: boolean;
  reply: CapturedReply | undefined;
}

export class ReplyCapture {
  /** Whether a command has asked to close the connection after its reply. */
  isLast = false;
  #running: Running | undefined;
  #isInCall = false;
  #isSuspended = false;
  #withheld = 0;

  /** Runs the commands in order, and calls `then` with the result, possibly synchronously. */
  runAll<Result>(steps: Steps<Result>, then: (result: Result) => void): void {
    const goOn = (first: IteratorResult<() => void, Result>): void => {
      let next = first;
      while (next.done !== true) {
        const reply = this.#run(next.value, (later) => goOn(steps.next(later)));
        if (reply === undefined) return;
        next = steps.next(reply);
      }
      then(next.value);
    };
    goOn(steps.next());
  }

  /** Returns the reply if the command completes synchronously. Otherwise passes it to `then` later. */
  #run(command: () => void, then: (reply: CapturedReply) => void): CapturedReply | undefined {
    const running = { command, then, isClaimed: false, reply: undefined };
    this.#running = running;
    return this.#call(running);
  }

  reply(reply: Reply): void {
    this.defer().answer(reply);
  }

  replyRaw(raw: Buffer): void {
    this.defer().answerRaw(raw);
  }

  defer(): Ticket {
    const running = this.#running;
    if (running !== undefined) running.isClaimed = true;
    const settle = (reply: CapturedReply): void => {
      if (running !== undefined) running.reply = reply;
      this.#goOn();
    };
    return { answer: (reply) => settle({ reply }), answerRaw: (raw) => settle({ raw }) };
  }

  withhold(): () => void {
    this.#withheld += 1;
    return () => {
      this.#withheld -= 1;
      this.#goOn();
    };
  }

  suspend(): void {
    this.#isSuspended = true;
  }

  resume(): void {
    this.#isSuspended = false;
    this.#goOn();
  }

  get #isWaiting(): boolean {
    return this.#isInCall || this.#isSuspended || this.#withheld > 0;
  }

  #call(running: Running): CapturedReply | undefined {
    this.#isInCall = true;
    running.command();
    this.#isInCall = false;
    return this.#takeReply(running);
  }

  #takeReply({ reply }: Running): CapturedReply | undefined {
    if (reply === undefined || this.#isWaiting) return undefined;
    this.#running = undefined;
    return reply;
  }

  #goOn(): void {
    const running = this.#running;
    if (running === undefined || this.#isWaiting) return;
    const reply = running.isClaimed ? this.#takeReply(running) : this.#call(running);
    if (reply !== undefined) running.then(reply);
  }
}
