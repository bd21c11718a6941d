/**
 * Converts RESP replies into the JSON array that `/commands` returns, in chunks.
 *
 * The usual RESP decoder is used only for single lines. It reads a whole reply at once, and for a million elements that
 * would delay the leader's handling of heartbeats.
 */
import { Double, Failure, type Reply, Simple } from '../../../common/reply.ts';
import { decodeReply } from '../../../redis/resp/decoder.ts';
import { SIGN } from '../../../redis/resp/sign.ts';

/** The length of a chunk of JSON. Producing one chunk takes a few milliseconds. */
const PART_LENGTH = 16 * 1024;

const CR = 0x0d;

/** `txt:`, in front of a verbatim string. */
const VERBATIM_PREFIX_BYTES = 4;

const LISTS: readonly (number | undefined)[] = [SIGN.array, SIGN.set, SIGN.push];

/** The replies must be complete and valid, as the RESP scanner has checked. */
export function* jsonPartsOf(replies: readonly Buffer[]): Generator<string> {
  let part = '[';
  for (const [index, raw] of replies.entries()) {
    if (index > 0) part += ',';
    for (const token of new RespTokens(raw).value()) {
      part += token;
      if (part.length < PART_LENGTH) continue;
      yield part;
      part = '';
    }
  }
  yield `${part}]`;
}

class RespTokens {
  readonly #raw: Buffer;
  #at = 0;

  constructor(raw: Buffer) {
    this.#raw = raw;
  }

  *value(): Generator<string> {
    const from = this.#at;
    const sign = this.#raw[this.#at];
    const count = this.#line();
    if (count >= 0 && sign === SIGN.bulk) yield* stringOf(this.#bytes(count));
    else if (count >= 0 && sign === SIGN.verbatim)
      yield* stringOf(this.#bytes(count).subarray(VERBATIM_PREFIX_BYTES));
    else if (count >= 0 && LISTS.includes(sign)) yield* this.#list(count);
    else if (count >= 0 && sign === SIGN.map) yield* this.#map(count);
    else yield JSON.stringify(scalarOf(decodeReply(this.#raw.subarray(from, this.#at))));
  }

  *#list(count: number): Generator<string> {
    yield '[';
    for (let index = 0; index < count; index += 1) {
      if (index > 0) yield ',';
      yield* this.value();
    }
    yield ']';
  }

  *#map(count: number): Generator<string> {
    yield '{';
    for (let index = 0; index < count; index += 1) {
      yield `${index > 0 ? ',' : ''}${JSON.stringify(this.#name())}:`;
      yield* this.value();
    }
    yield '}';
  }

  /** Reads a map key. Unlike values, keys are decoded as UTF-8. */
  #name(): string {
    if (this.#raw[this.#at] === SIGN.bulk) return this.#bytes(this.#line()).toString();
    const json = [...this.value()].join('');
    return json.startsWith('"') ? String(JSON.parse(json)) : json;
  }

  /** Skips a line, and returns the number in it. */
  #line(): number {
    const from = this.#at + 1;
    const stop = this.#raw.indexOf(CR, this.#at);
    this.#at = stop + 2;
    return Number(this.#raw.toString('latin1', from, stop));
  }

  #bytes(length: number): Buffer {
    const from = this.#at;
    this.#at += length + 2;
    return this.#raw.subarray(from, from + length);
  }
}

function* stringOf(bytes: Buffer): Generator<string> {
  yield '"';
  for (let at = 0; at < bytes.length; at += PART_LENGTH)
    yield JSON.stringify(bytes.toString('latin1', at, at + PART_LENGTH)).slice(1, -1);
  yield '"';
}

function scalarOf(reply: Reply): unknown {
  if (reply instanceof Buffer) return reply.toString('latin1');
  if (reply instanceof Failure) return { error: reply.text };
  if (reply instanceof Simple) return reply.text;
  if (reply instanceof Double) return reply.value;
  // eslint-disable-next-line eslint-js/no-restricted-syntax -- JSON has no other word for it
  return reply ?? null;
}
