/**
 * The bytes of the file `running`. It has two slots, so that two threads can write without a lock: the first for the
 * heartbeat thread, the second for the main thread's traces.
 *
 *     file   f64 memory that the process has │ slot │ slot
 *     slot   u32 checksum of the rest │ u8 out of memory │ u8 is document │ u32 fingerprint, or length of the key │ key
 */
import type { Key } from '../../common/ids.ts';
import { checksum } from '../../common/util/checksum.ts';
import { type Evidence, isDocument, NO_WORK } from './crash-record.ts';

const AT = { rest: 4, isOutOfMemory: 4, isDocument: 5, number: 6, key: 10 };

/** Room for the longest key. */
export const SLOT_BYTES = 68 << 10;
const HEADER_BYTES = 8;
export const SLOT_AT = { watched: HEADER_BYTES, traced: HEADER_BYTES + SLOT_BYTES } as const;

export function encodeHeader(memoryBytes: number): Buffer {
  const bytes = Buffer.alloc(HEADER_BYTES);
  bytes.writeDoubleBE(memoryBytes);
  return bytes;
}

/** Undefined if the header was never written. */
export const memoryBytesIn = (file: Buffer): number | undefined =>
  file.length < HEADER_BYTES ? undefined : file.readDoubleBE() || undefined;

export function encodeEvidence({ work, isOutOfMemory }: Evidence): Buffer {
  const key = isDocument(work) ? work : '';
  const bytes = Buffer.alloc(AT.key + key.length);
  bytes[AT.isOutOfMemory] = Number(isOutOfMemory);
  bytes[AT.isDocument] = Number(isDocument(work));
  bytes.writeUInt32BE(isDocument(work) ? key.length : work, AT.number);
  bytes.write(key, AT.key, 'latin1');
  bytes.writeUInt32BE(checksum(bytes.subarray(AT.rest)));
  return bytes;
}

/** A trace is exact, but only the heartbeat thread knows whether memory had run out. */
export function evidenceIn(file: Buffer): Evidence | undefined {
  const watched = decodeSlot(file.subarray(SLOT_AT.watched, SLOT_AT.traced));
  return watched?.isOutOfMemory === true ? watched : (decodeSlot(file.subarray(SLOT_AT.traced)) ?? watched);
}

/** Undefined if the slot names no work, or is torn. */
function decodeSlot(slot: Buffer): Evidence | undefined {
  if (slot.length < AT.key) return undefined;
  const number = slot.readUInt32BE(AT.number);
  const isKey = slot[AT.isDocument] === 1;
  const end = AT.key + (isKey ? number : 0);
  if (end > slot.length || checksum(slot.subarray(AT.rest, end)) !== slot.readUInt32BE()) return undefined;
  const work = isKey ? (slot.toString('latin1', AT.key, end) as Key) : number; // Any bytes can be a key.
  return work === NO_WORK ? undefined : { work, isOutOfMemory: slot[AT.isOutOfMemory] === 1 };
}
