/**
 * SHA-256, which the store uses to distinguish long keys. The dashboard's laboratory runs in a browser, and uses
 * `build/sha256.ts` instead.
 */
// eslint-disable-next-line eslint-js/no-restricted-imports -- a pure function that happens to live in a Node library
import { createHash } from 'node:crypto';

export const SHA256_BYTES = 32;

export const sha256 = (bytes: Buffer): Buffer => createHash('sha256').update(bytes).digest();
