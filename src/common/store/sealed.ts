/**
 * Small records as JSON with a checksum, such as a slave's epochs and the metadata log of the coordination server.
 *
 *     u32 checksum │ JSON
 */
import { checksum } from '../util/checksum.ts';

/** A record in a store is not what was written. The process stops. */
export class BrokenStore extends Error {
  override readonly name = 'BrokenStore';
}

export function seal(value: unknown): Buffer {
  const text = Buffer.from(JSON.stringify(value));
  const bytes = Buffer.alloc(4 + text.length);
  text.copy(bytes, 4);
  bytes.writeUInt32BE(checksum(text), 0);
  return bytes;
}

/**
 * Returns the value that was sealed. If the checksum is right, so is the type, because only `seal` writes such records.
 * So the caller may convert the value to the type that it wrote.
 *
 * @throws BrokenStore if the checksum is wrong.
 */
export function unseal(bytes: Buffer, what: string): unknown {
  if (bytes.length < 4 || checksum(bytes.subarray(4)) !== bytes.readUInt32BE(0)) {
    throw new BrokenStore(`${what} does not match its checksum`);
  }
  return JSON.parse(bytes.toString('utf8', 4));
}

/** Stored data has a format that only a later release knows. */
export class LaterFormat extends Error {
  override readonly name = 'LaterFormat';
}
