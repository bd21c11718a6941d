/**
 * Authenticates datagrams by appending a 16-byte HMAC of their content.
 *
 * The sequence numbers in the datagrams already detect replays.
 */
import { createHmac, timingSafeEqual } from 'node:crypto';

const TAG_BYTES = 16;

const tagOf = (content: Buffer, key: Buffer): Buffer =>
  createHmac('sha256', key).update(content).digest().subarray(0, TAG_BYTES);

export const signed = (content: Buffer, key: Buffer): Buffer => Buffer.concat([content, tagOf(content, key)]);

/** The datagram without its signature, which has not been checked. */
export const contentOf = (datagram: Buffer): Buffer =>
  datagram.subarray(0, Math.max(0, datagram.length - TAG_BYTES));

export function isSignedWith(key: Buffer, datagram: Buffer): boolean {
  const content = contentOf(datagram);
  const tag = datagram.subarray(content.length);
  return tag.length === TAG_BYTES && timingSafeEqual(tag, tagOf(content, key));
}
