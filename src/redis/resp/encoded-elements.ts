/**
 * Looks into a complete, encoded reply without decoding it, which is cheaper, and because `Reply` cannot represent all
 * RESP types. `scanner.ts` splits a stream into such replies.
 */
import { noteProgress } from '../../common/progress.ts';
import { Encoded, NO_LIST, type Reply } from '../../common/reply.ts';
import { decodeReply, ReplyScanner } from './scanner.ts';
import { FORMS, isLine, lengthAt, SIGN } from './sign.ts';
import type { Protocol } from './writer.ts';

const MINUS = 0x2d;
const CR = 0x0d;
const LF = 0x0a;
const NULL_BYTES = '$-1\r\n'.length;

/**
 * Walks the elements of a reply in the order of their bytes, and allocates nothing for them. The head of an aggregate is
 * an element by itself, which its members follow. Any bytes are safe to walk.
 *
 *      *2⏎ $3⏎red⏎ :7⏎
 *          │  │    └ end
 *       from  body
 */
export class ElementCursor {
  readonly raw: Buffer;
  /** The first byte of the current element. */
  sign = 0;
  /** The announced bytes of a string or members of an aggregate, -1 for a null, and 0 for other elements. */
  length = 0;
  from = 0;
  /** Where the element's first line ends. */
  body = 0;
  end = 0;

  constructor(raw: Buffer) {
    this.raw = raw;
  }

  get isAtEnd(): boolean {
    return this.end === this.raw.length;
  }

  /** The bytes of the current element, if that is a string. They are a slice of the reply. */
  get content(): Buffer {
    return this.raw.subarray(this.body, this.body + this.length);
  }

  /** Moves to the next element. Returns false, and stays, if there is none, or if it is invalid or incomplete. */
  next(): boolean {
    noteProgress();
    const { raw, end: from } = this;
    const sign = raw[from] ?? 0;
    const form = FORMS[sign];
    let stop = from + 1;
    while (stop < raw.length && raw[stop] !== CR) stop += 1;
    if (form === undefined || raw[stop + 1] !== LF) return false;
    const length = form === 'line' ? lengthOfLine(raw, from, stop) : lengthAt(raw, from + 1, stop);
    if (length === undefined) return false;
    const end = stop + 2 + (form === 'bulk' && length >= 0 ? length + 2 : 0);
    if (raw[end - 2] !== CR || raw[end - 1] !== LF) return false;
    this.sign = sign;
    this.length = length;
    this.from = from;
    this.body = stop + 2;
    this.end = end;
    return true;
  }

  /** Moves to the next element, and returns whether that is the head of an array with `count` members. */
  nextIsArrayOf(count: number): boolean {
    return this.next() && this.sign === SIGN.array && this.length === count;
  }
}

function lengthOfLine(raw: Buffer, from: number, stop: number): number | undefined {
  if (!isLine(raw, from, stop)) return undefined;
  return raw[from] === SIGN.null ? -1 : 0;
}

/** Whether a reply is null, in RESP2 or RESP3. */
export const isNull = (raw: Buffer): boolean =>
  raw[0] === SIGN.null ||
  (raw.length === NULL_BYTES && raw[1] === MINUS && (raw[0] === SIGN.bulk || raw[0] === SIGN.array));

/** `:12\r\n` → 12. Undefined for a reply that is no count. */
export function countOf(raw: Buffer): number | undefined {
  const cursor = new ElementCursor(raw);
  const isInteger = cursor.next() && cursor.sign === SIGN.integer && cursor.isAtEnd;
  return isInteger && raw[1] !== MINUS ? lengthAt(raw, 1, raw.length - 2) : undefined;
}

/** Splits the encoded reply to a transaction. Errors are decoded; all other elements stay encoded. */
export function withEncodedElements(raw: Buffer, protocol: Protocol): Reply {
  if (raw[0] !== SIGN.array) return decodeReply(raw);
  if (raw[1] === MINUS) return NO_LIST;
  const scanner = new ReplyScanner();
  scanner.push(raw.subarray(raw.indexOf(LF) + 1));
  const elements: Reply[] = [];
  for (let next = scanner.next(); next?.kind === 'reply'; next = scanner.next()) {
    noteProgress();
    const bytes = next.raw;
    elements.push(
      bytes[0] === SIGN.error ? decodeReply(bytes) : new Encoded(bytes, protocol, () => decodeReply(bytes)),
    );
  }
  return elements;
}
