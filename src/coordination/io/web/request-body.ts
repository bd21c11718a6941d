/** The body of a POST, up to a limit. */
import type { IncomingMessage } from 'node:http';

/** Room for a value of a megabyte, for which JSON may need six characters per byte. */
export const BODY_BYTES_MAX = 8 * 1024 * 1024;

/** Resolves with undefined if the body is too long, or if the client goes away. */
export async function bodyOf(request: IncomingMessage): Promise<string | undefined> {
  const parts: Buffer[] = [];
  let size = 0;
  try {
    // Read even an oversized body to its end. Otherwise the connection is reset, and the client misses the reply.
    for await (const part of request as AsyncIterable<Buffer>) {
      size += part.length;
      if (size <= BODY_BYTES_MAX) parts.push(part);
    }
  } catch {
    return undefined;
  }
  return size > BODY_BYTES_MAX ? undefined : Buffer.concat(parts).toString();
}
