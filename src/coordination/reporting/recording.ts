/**
 * Records the last minutes of dashboard updates for replay, even while no dashboard is open.
 *
 *     picture change change … │ picture change … │ picture change …
 *     ◄─ a minute or less ──► │                  │ ◄─ the present ─
 *
 * Each part begins with a full snapshot (a picture), so the oldest part can be dropped when it is too old or the
 * recording is too large. Messages are stored as the JSON that is sent.
 */
import type { PictureUpdate } from '../../status/picture.ts';

const MINUTE_MS = 60_000;
const KEPT_MS = 15 * MINUTE_MS;

/** Enough for 15 minutes of a large cluster, unless it is in trouble all the time. */
export const RECORDING_BYTES_MAX = 4 * 1024 * 1024;
const PART_BYTES_MAX = RECORDING_BYTES_MAX / 8;

/** A message as JSON, in two editions: for visitors who may read events, and for those who may not. */
export interface Message {
  readonly whole: string;
  readonly withoutEvents: string;
}

export type Edition = keyof Message;

export function messageOf(update: PictureUpdate): Message {
  const whole = JSON.stringify(update);
  const hasEvents = update.events !== undefined && update.events.length > 0;
  return { whole, withoutEvents: hasEvents ? JSON.stringify({ ...update, events: [] }) : whole };
}

interface Part {
  readonly since: number;
  readonly messages: Message[];
  bytes: number;
}

export class Recording {
  readonly #parts: Part[] = [];
  #bytes = 0;

  /** Whether it is time for the next part, which begins with a whole picture. */
  needsPicture(at: number): boolean {
    const present = this.#parts.at(-1);
    return present === undefined || at - present.since >= MINUTE_MS || present.bytes >= PART_BYTES_MAX;
  }

  /** Begins the next part. */
  begin(picture: Message, at: number): void {
    this.#parts.push({ since: at, messages: [], bytes: 0 });
    this.add(picture);
    while (this.#isTooLong(at)) this.#bytes -= this.#parts.shift()?.bytes ?? 0;
  }

  /** Adds a change to the present part. */
  add(message: Message): void {
    const present = this.#parts.at(-1);
    if (present === undefined) return;
    present.messages.push(message);
    present.bytes += message.whole.length;
    this.#bytes += message.whole.length;
  }

  /** All messages, oldest first, as a JSON list. */
  text(edition: Edition): string {
    return `[${this.#parts.flatMap(({ messages }) => messages.map((one) => one[edition])).join(',\n')}]`;
  }

  /** Whether the oldest part should be dropped. The current part is always kept. */
  #isTooLong(now: number): boolean {
    const [first, second] = this.#parts;
    if (first === undefined || second === undefined) return false;
    return now - second.since >= KEPT_MS || this.#bytes > RECORDING_BYTES_MAX;
  }
}
