/**
 * SHA-1, by which clients name scripts. It is not used for security. The dashboard's laboratory runs in a browser, and
 * uses `build/sha1.ts` instead.
 */
// eslint-disable-next-line eslint-js/no-restricted-imports -- a pure function that happens to live in a Node library
import { createHash } from 'node:crypto';

import { noteProgress } from '../progress.ts';

/** Hashing this many bytes takes a few milliseconds. One call for hundreds of MiB would look like a hang. */
const SLICE_BYTES = 4 << 20;

export function sha1(bytes: Buffer): string {
  const hash = createHash('sha1');
  for (let at = 0; at < bytes.length; at += SLICE_BYTES) {
    hash.update(bytes.subarray(at, at + SLICE_BYTES));
    noteProgress();
  }
  return hash.digest('hex');
}
