/**
 * What a gateway and an owner say to each other about blocked clients, on the gateway's link for commands (protocol, W13 to W15).
 *
 *     PIAZZA BLOCK id since command …    ─► its reply, or the time since which it waits
 *     PIAZZA DELIVERED partition         ─► the number of the last delivery
 *     PIAZZA UNBLOCKALL partition heard  ─► the deliveries after `heard`, the number of the last, and whether none is missing
 *     PIAZZA UNBLOCK id                     this waiter takes nothing more
 *     PIAZZA SERVED [partition number]      the gateway is there, and has the deliveries up to this number
 *
 * The first three are numbered writes. The others are sent at once, and overtake them.
 * The owner sends *notices* unasked, as pushes, which count as no reply.
 */
import { type Partition, partition } from '../../common/ids.ts';
import { isList, type Reply } from '../../common/reply.ts';
import { decodeReply } from '../protocol/scanner.ts';
import { encodeReply } from '../protocol/writer.ts';

export type Notice =
  /** Asks the gateway to confirm that it is alive. */
  | { readonly kind: 'probe'; readonly partition: Partition }
  /** The owner has dropped waiters of the gateway, or could not send a delivery. */
  | { readonly kind: 'dropped'; readonly partition: Partition }
  /** A delivery. `bytes` encodes a list of the waiter's id and its reply. `number` is 0 if the reply is not cached. */
  | {
      readonly kind: 'served';
      readonly partition: Partition;
      readonly number: number;
      readonly bytes: Buffer;
    };

const PUSH = 0x3e;

export const isNotice = (raw: Buffer): boolean => raw[0] === PUSH;

export function encodeNotice(notice: Notice): Buffer {
  const delivery = notice.kind === 'served' ? [notice.number, notice.bytes] : [];
  const raw = encodeReply([Buffer.from(notice.kind), notice.partition, ...delivery], 2);
  raw[0] = PUSH;
  return raw;
}

/** Returns undefined for a notice that this version does not know. */
export function decodeNotice(raw: Buffer): Notice | undefined {
  const words: Reply = decodeReply(raw);
  const [word, index, number, bytes] = isList(words) ? words : [];
  if (!Buffer.isBuffer(word) || typeof index !== 'number') return undefined;
  const kind = word.toString('latin1');
  if (kind === 'probe' || kind === 'dropped') return { kind, partition: partition(index) };
  const isServed = kind === 'served' && typeof number === 'number' && Buffer.isBuffer(bytes);
  return isServed ? { kind, partition: partition(index), number, bytes } : undefined;
}

/** Splits the bytes of a delivery. */
export function deliveredIn(bytes: Buffer): { readonly id: number; readonly reply: Buffer } {
  const from = '*2\r\n:'.length;
  const end = bytes.indexOf('\r\n', from);
  return { id: Number(bytes.toString('latin1', from, end)), reply: bytes.subarray(end + 2) };
}
