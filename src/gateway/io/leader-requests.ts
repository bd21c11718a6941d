/**
 * How a server that does not lead asks the leader. A request is a list of arguments, like a Redis command, and its
 * reply is RESP. `coordination/io/forwarded-requests.ts` lists the requests, and `FrontEnd.answer` handles them.
 *
 *     a slave ────────────────────────────────────────────── `request` ─┬─► the leader
 *     the main thread of `piazza-server` ─► a standby ────── `request` ─┘
 */
import { CONTROL_TEXT_MAX } from '../../common/message/control-fields.ts';
import type { FromSlave, ToSlave } from '../../common/message/control.ts';
import { Failure, type Reply } from '../../common/reply.ts';
import { decodeReply } from '../../redis/resp/scanner.ts';
import { encodeReply } from '../../redis/resp/writer.ts';
import { encodeChange, refusalIn, type SettingChange } from '../../redis/frontend/config/setting-change.ts';

export type RequestMessage = FromSlave & { readonly kind: 'request' };
export type ReplyMessage = ToSlave & { readonly kind: 'reply' };

/** Arguments and replies travel as texts with one character per byte. An undefined reply means "no such request". */
export const wordsOf = (args: readonly Buffer[]): readonly string[] =>
  args.map((arg) => arg.toString('latin1'));

export const argsOf = (words: readonly string[]): readonly Buffer[] =>
  words.map((word) => Buffer.from(word, 'latin1'));

export const replyTextOf = (reply: Reply | undefined): string | undefined =>
  reply === undefined ? undefined : encodeReply(reply, 2).toString('latin1');

export const replyIn = (text: string | undefined): Reply | undefined =>
  text === undefined ? undefined : decodeReply(Buffer.from(text, 'latin1'));

/** Asks the leader for a change. Resolves with the reason for a failure, or undefined once the change is in force. */
export async function requestChange(
  change: SettingChange,
  ask: (args: readonly Buffer[]) => Promise<Reply | undefined>,
): Promise<string | undefined> {
  const args = encodeChange(change);
  return refusalIn(args instanceof Failure ? args : await ask(args));
}

/** Where a request goes. */
interface Route {
  /** The name of the server that is asked, if there can be several. */
  readonly server?: string;
  readonly send: (message: RequestMessage) => void;
  /** The result if no reply comes. It must say that the outcome is unknown (`common/message/order-errors.ts`). */
  readonly unanswered: Failure;
  /** Without a timeout, the request waits until `giveUp` is called. */
  readonly timeoutMs?: number;
}

const tooMany = new Failure('ERR too many requests are waiting for the leader: try again');

/** The requests that were sent over a link, and wait for their replies. */
export class PendingRequests {
  readonly #countMax: number;
  readonly #pending = new Map<number, { readonly route: Route; answer(reply: Reply | undefined): void }>();
  #lastNumber = 0;

  /** Requests beyond `countMax` are refused. */
  constructor(countMax: number) {
    this.#countMax = countMax;
  }

  /** `by` names the client in the event log. */
  async ask(route: Route, args: readonly Buffer[], by: string): Promise<Reply | undefined> {
    if (this.#pending.size >= this.#countMax) return tooMany;
    const number = (this.#lastNumber += 1);
    const reply = new Promise<Reply | undefined>((answer) => this.#pending.set(number, { route, answer }));
    const { send, timeoutMs, unanswered } = route;
    const timer =
      timeoutMs === undefined
        ? undefined
        : setTimeout(() => this.#finish(number, unanswered), timeoutMs).unref();
    send({ kind: 'request', number, by: by.slice(0, CONTROL_TEXT_MAX), words: wordsOf(args) });
    return reply.finally(() => clearTimeout(timer));
  }

  onReply({ number, reply }: ReplyMessage): void {
    this.#finish(number, replyIn(reply));
  }

  /** Ends the requests to servers from which no reply will come. */
  giveUp(isMeant: (server: string | undefined) => boolean = () => true): void {
    for (const [number, { route }] of this.#pending)
      if (isMeant(route.server)) this.#finish(number, route.unanswered);
  }

  #finish(number: number, reply: Reply | undefined): void {
    this.#pending.get(number)?.answer(reply);
    this.#pending.delete(number);
  }
}
