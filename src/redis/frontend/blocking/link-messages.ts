/**
 * The messages about blocked clients ("waiters") between a gateway and a partition owner (protocol, W13 to W15). A
 * "delivery" is the numbered reply that the owner sends when it serves a waiter.
 *
 *     PIAZZA BLOCK id since command …    ─► its reply, or the time since which it waits
 *     PIAZZA AWAIT id since command …    ─► OK if it would find something, or that time. It takes nothing (Y10)
 *     PIAZZA DELIVERED partition         ─► the number of the last delivery
 *     PIAZZA UNBLOCKALL partition heard  ─► deliveries after `heard`, the last number, and whether all were kept
 *     PIAZZA UNBLOCK id                     cancels this waiter, or ends its claim
 *     PIAZZA SERVED [partition number]      the gateway is alive, and has the deliveries up to this number
 *
 * The first four commands are writes with sequence numbers. The last two are sent at once, and may overtake them. The
 * owner sends unsolicited *notices* as RESP pushes, so they are not mistaken for replies.
 */
import { type Partition, partition } from '../../../common/ids.ts';
import { isList, type Reply, Simple } from '../../../common/reply.ts';
import { decodeReply } from '../../resp/scanner.ts';
import { encodeReply } from '../../resp/writer.ts';

export type Notice =
  /** Asks the gateway to confirm that it is alive. */
  | { readonly kind: 'probe'; readonly partition: Partition }
  /** The owner has dropped waiters of the gateway, or could not send a delivery. */
  | { readonly kind: 'dropped'; readonly partition: Partition }
  /** A search index for which commands have waited is ready (Q10). */
  | { readonly kind: 'indexed'; readonly partition: Partition }
  /** The gateway should send the catalog of search indexes to all slaves (Q21). */
  | { readonly kind: 'catalog'; readonly partition: Partition }
  /** A delivery. `bytes` encodes a list of the waiter's id and its reply. `number` is 0 if the reply is not cached. */
  | {
      readonly kind: 'served';
      readonly partition: Partition;
      readonly number: number;
      readonly bytes: Buffer;
    };

/** What is delivered to a waiter of `PIAZZA AWAIT` in its turn. */
export const WOKEN = new Simple('WOKEN');

const PUSH = 0x3e;

export const isNotice = (raw: Buffer): boolean => raw[0] === PUSH;

export function encodeNotice(notice: Notice): Buffer {
  const payload = 'bytes' in notice ? [notice.number, notice.bytes] : [];
  const raw = encodeReply([Buffer.from(notice.kind), notice.partition, ...payload], 2);
  raw[0] = PUSH;
  return raw;
}

/** Returns undefined for a notice that this version does not know. */
export function decodeNotice(raw: Buffer): Notice | undefined {
  const args: Reply = decodeReply(raw);
  const [arg, index, number, bytes] = isList(args) ? args : [];
  if (!Buffer.isBuffer(arg) || typeof index !== 'number') return undefined;
  const kind = arg.toString('latin1');
  if (kind === 'probe' || kind === 'dropped' || kind === 'indexed' || kind === 'catalog')
    return { kind, partition: partition(index) };
  if (typeof number !== 'number' || !Buffer.isBuffer(bytes)) return undefined;
  return kind === 'served' ? { kind, partition: partition(index), number, bytes } : undefined;
}

/** Splits the bytes of a delivery. */
export function deliveredIn(bytes: Buffer): { readonly id: number; readonly reply: Buffer } {
  const from = '*2\r\n:'.length;
  const end = bytes.indexOf('\r\n', from);
  return { id: Number(bytes.toString('latin1', from, end)), reply: bytes.subarray(end + 2) };
}
