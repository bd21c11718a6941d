/**
 * Converts RESP2 replies into JSON values for the dashboard, truncating long strings and lists.
 *
 * Parsing stops at the first element that is not shown. The usual decoder reads a whole reply, and for a million
 * elements that would delay the leader's handling of heartbeats.
 */
import { createHash } from 'node:crypto';

import { type ConsoleReply, type ConsoleRequest, WHOLE_BYTES_MAX } from '../../../common/message/console.ts';
import { SIGN } from '../../../redis/resp/sign.ts';

/** Limits for all lists of one request together. */
const ELEMENTS_MAX = 10_000;
const BYTES_MAX = 2 * 1024 * 1024;

const CR = 0x0d;
const NIL = { nil: true } as const;

type Cutting = Pick<ConsoleRequest, 'cutAt' | 'whole'>;

/** The replies must be complete and valid, as the RESP scanner has checked. */
export function cutReplies(replies: readonly Buffer[], cutting: Cutting): readonly ConsoleReply[] {
  const room = { elements: ELEMENTS_MAX, bytes: BYTES_MAX };
  return replies.map((raw) => new Truncator(raw, cutting, room).answer());
}

interface Room {
  elements: number;
  bytes: number;
}

class Truncator {
  readonly #raw: Buffer;
  readonly #cutting: Cutting;
  readonly #room: Room;
  #at = 0;

  constructor(raw: Buffer, cutting: Cutting, room: Room) {
    this.#raw = raw;
    this.#cutting = cutting;
    this.#room = room;
  }

  answer(): ConsoleReply {
    const sign = this.#raw[this.#at];
    const stop = this.#raw.indexOf(CR, this.#at);
    const line = this.#raw.toString('utf8', this.#at + 1, stop);
    const number = Number(line);
    this.#at = stop + 2;
    switch (sign) {
      case SIGN.error:
        return { error: line };
      case SIGN.integer:
        return Number.isSafeInteger(number) ? number : { integer: line };
      case SIGN.bulk:
        return number < 0 ? NIL : this.#string(number);
      case SIGN.array:
        return number < 0 ? NIL : this.#list(number);
      default:
        return { status: line };
    }
  }

  #string(bytes: number): ConsoleReply {
    const { cutAt = WHOLE_BYTES_MAX, whole = [] } = this.#cutting;
    const all = this.#raw.subarray(this.#at, this.#at + bytes);
    this.#at += bytes + 2;
    const sha1 = bytes > cutAt ? createHash('sha1').update(all).digest('hex') : undefined;
    const start = all.toString(
      'latin1',
      0,
      sha1 !== undefined && whole.includes(sha1) ? WHOLE_BYTES_MAX : cutAt,
    );
    this.#room.bytes -= start.length;
    return sha1 === undefined ? start : { start, bytes, sha1 };
  }

  /** Parses a list until the budget (`#room`) runs out. Truncating a nested list also ends all enclosing lists. */
  #list(count: number): ConsoleReply {
    const room = this.#room;
    const list: ConsoleReply[] = [];
    while (list.length < count && room.elements > 0 && room.bytes > 0) {
      room.elements -= 1;
      list.push(this.answer());
    }
    return list.length === count ? list : [...list, { more: count - list.length }];
  }
}
