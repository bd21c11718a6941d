/** SHA-1, by which clients name scripts. It protects nothing. The laboratory's page has no Node, and gets `build/sha1.ts` instead. */
// eslint-disable-next-line no-restricted-imports -- a pure function that happens to live in a Node library
import { createHash } from 'node:crypto';

import { noteProgress } from '../../common/progress.ts';

/** So much takes some milliseconds. One call for hundreds of MiB would look like a hang. */
const SLICE_BYTES = 4 << 20;

export function sha1(bytes: Buffer): string {
  const hash = createHash('sha1');
  for (let at = 0; at < bytes.length; at += SLICE_BYTES) {
    hash.update(bytes.subarray(at, at + SLICE_BYTES));
    noteProgress();
  }
  return hash.digest('hex');
}
