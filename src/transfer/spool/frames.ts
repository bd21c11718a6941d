/**
 * A source's replication stream is stored in checksummed frames, so that torn writes and corruption can be detected.
 *
 *     checksum (4 bytes) │ length (4) │ bytes of the stream
 *
 * The checksum is seeded with the frame's replication offset, so a frame is valid only in its place.
 */
import { checksum } from '../../common/util/checksum.ts';

const HEAD_BYTES = 8;
const PAYLOAD_BYTES_MAX = 256 * 1024;

export const FRAME_BYTES_MAX = HEAD_BYTES + PAYLOAD_BYTES_MAX;

const checksumOf = (payload: Buffer, offset: number): number => checksum(payload, offset % 2 ** 32);

/** Frames the bytes that follow this replication offset. */
export function framed(bytes: Buffer, offset: number): Buffer {
  const pieces: Buffer[] = [];
  for (let at = 0; at < bytes.length; at += PAYLOAD_BYTES_MAX) {
    const payload = bytes.subarray(at, at + PAYLOAD_BYTES_MAX);
    const head = Buffer.alloc(HEAD_BYTES);
    head.writeUInt32BE(checksumOf(payload, offset + at), 0);
    head.writeUInt32BE(payload.length, 4);
    pieces.push(head, payload);
  }
  return Buffer.concat(pieces);
}

/**
 * Decodes a block's frames up to the first incomplete or damaged one. Returns their payload, and their size in the
 * block.
 */
export function unframed(block: Buffer, offset: number): { readonly bytes: Buffer; readonly size: number } {
  const payloads: Buffer[] = [];
  let size = 0;
  let reached = offset;
  while (size + HEAD_BYTES <= block.length) {
    const length = block.readUInt32BE(size + 4);
    const payload = block.subarray(size + HEAD_BYTES, size + HEAD_BYTES + length);
    if (length === 0 || payload.length < length) break;
    if (checksumOf(payload, reached) !== block.readUInt32BE(size)) break;
    payloads.push(payload);
    size += HEAD_BYTES + length;
    reached += length;
  }
  return { bytes: Buffer.concat(payloads), size };
}
