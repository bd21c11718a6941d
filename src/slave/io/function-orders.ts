/** Forwards changes of function libraries and of `maxmemory` to the coordination server, and awaits its replies. */
import { CONTROL_TEXT_MAX } from '../../common/message/control-codec.ts';
import type { FromSlave, ToSlave } from '../../common/message/control.ts';
import { LEADER_SILENT } from '../../common/message/order-errors.ts';
import type { MaxmemoryChange } from '../../common/maxmemory.ts';
import { LIBRARIES_BYTES_MAX, type LibrariesChange } from '../../redis/frontend/scripting/libraries.ts';

/** The timeout for a reply. It exceeds the time that the coordination server waits for all servers to confirm. */
const REPLY_MS_MAX = 10_000;

/** The maximum number of pending changes. Each client has at most one. */
const ORDERS_MAX = 64;

/**
 * The maximum length of a change as JSON, which must fit in a control message. Valid libraries normally fit, since JSON
 * escaping at most doubles any character other than a control character.
 */
const CHANGE_LENGTH_MAX = 4 * LIBRARIES_BYTES_MAX;

type Kind = 'functions' | 'maxmemory';

const SHOWN_BY = { functions: 'FUNCTION LIST', maxmemory: 'CONFIG GET' } as const;

const unanswered = (kind: Kind): string =>
  `${LEADER_SILENT}: use ${SHOWN_BY[kind]} to check whether the change was applied`;

/** Why a change failed, or undefined on success. */
type FailureReason = string | undefined;

interface Control {
  readonly isRegistered: boolean;
  tell(message: FromSlave): void;
}

export class FunctionOrders {
  readonly #control: () => Control;
  readonly #open = new Map<
    number,
    { readonly kind: Kind; readonly answer: (refusal: FailureReason) => void }
  >();
  #last = 0;

  constructor(control: () => Control) {
    this.#control = control;
  }

  /** Requests a change of the libraries. `by` names the client in the event log. */
  async order(wanted: LibrariesChange, by: string): Promise<FailureReason> {
    const change = JSON.stringify(wanted);
    if (change.length > CHANGE_LENGTH_MAX)
      return `all libraries together can have at most ${LIBRARIES_BYTES_MAX} bytes`;
    return this.#pass('functions', change, by);
  }

  orderMaxmemory(wanted: MaxmemoryChange, by: string): Promise<FailureReason> {
    return this.#pass('maxmemory', JSON.stringify(wanted), by);
  }

  async #pass(kind: Kind, change: string, by: string): Promise<FailureReason> {
    const control = this.#control();
    if (!control.isRegistered) return `${kind} cannot be changed while no coordination server is reached`;
    if (this.#open.size >= ORDERS_MAX) return `too many changes of ${kind} are under way: try again`;
    const number = (this.#last += 1);
    const reply = new Promise<FailureReason>((resolve) => this.#open.set(number, { kind, answer: resolve }));
    const timer = setTimeout(() => this.#open.get(number)?.answer(unanswered(kind)), REPLY_MS_MAX).unref();
    control.tell({ kind, number, by: by.slice(0, CONTROL_TEXT_MAX), change });
    const refusal = await reply;
    clearTimeout(timer);
    this.#open.delete(number);
    return refusal;
  }

  done({ number, refusal }: ToSlave & { readonly kind: 'functions-done' }): void {
    this.#open.get(number)?.answer(refusal);
  }

  /** Fails all pending changes, because the link to the coordination server has closed. */
  closed(): void {
    for (const { kind, answer } of this.#open.values()) answer(unanswered(kind));
  }
}
