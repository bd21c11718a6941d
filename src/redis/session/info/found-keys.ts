/**
 * Reads off an answer how many keys its command has found. Most answers do not say: the length of a missing value is 0, as
 * that of an empty one.
 */
import type { Reply } from '../../../common/reply.ts';

/** Undefined: the answer does not say, since the command was queued for a transaction or its client wants no answers. */
interface Finder {
  /** Whether all arguments are keys, and not only the first. */
  readonly areAllKeys: boolean;
  inReply(reply: Reply): number | undefined;
  /** In an answer that is encoded already, in either version of RESP. */
  inBytes(raw: Buffer): number | undefined;
}

const [MINUS, DOLLAR, STAR, COLON] = Buffer.from('-$*:');
const LF = 0x0a;

const value: Finder = {
  areAllKeys: false,
  inReply: (reply) => (reply === undefined ? 0 : reply instanceof Buffer ? 1 : undefined),
  inBytes: (raw) => (raw[0] !== DOLLAR ? undefined : raw[1] === MINUS ? 0 : 1),
};

const values: Finder = {
  areAllKeys: true,
  inReply: (reply) => (Array.isArray(reply) ? reply.filter((each) => each !== undefined).length : undefined),
  inBytes: (raw) => (raw[0] === STAR ? valuesIn(raw) : undefined),
};

const count: Finder = {
  areAllKeys: true,
  inReply: (reply) => (typeof reply === 'number' ? reply : undefined),
  inBytes: (raw) => (raw[0] === COLON ? numberAt(raw, 1) : undefined),
};

export const finders: Readonly<Record<string, Finder>> = {
  get: value,
  getex: value,
  getdel: value,
  getset: value,
  mget: values,
  exists: count,
};

/** How many values there are in `*2 $1 a $-1`. */
function valuesIn(raw: Buffer): number {
  let found = 0;
  let at = lineAfter(raw, 0);
  while (raw[at] === DOLLAR) {
    const length = numberAt(raw, at + 1);
    at = lineAfter(raw, at);
    if (length < 0) continue;
    found += 1;
    at += length + 2;
  }
  return found;
}

const lineAfter = (raw: Buffer, at: number): number => raw.indexOf(LF, at) + 1;

const numberAt = (raw: Buffer, at: number): number =>
  Number(raw.toString('latin1', at, lineAfter(raw, at) - 2));
