/**
 * XXH3, with which Redis compares values and recognizes messages. It protects nothing. The laboratory's page has no Node, and gets
 * `build/xxh3.ts` instead.
 */
// eslint-disable-next-line no-restricted-imports -- it loads pure functions
import { createRequire } from 'node:module';

interface Library {
  readonly xxh3: Readonly<Record<'xxh64' | 'xxh128', (bytes: Buffer) => bigint>>;
}

const load = createRequire(import.meta.url);

/** It is native code that most processes never need, and Node keeps it once it is loaded. The cast names what is used of it. */
const loaded = (): Library['xxh3'] => (load('@node-rs/xxhash') as Library).xxh3;

export const xxh64 = (bytes: Buffer): bigint => loaded().xxh64(bytes);

export const xxh128 = (bytes: Buffer): bigint => loaded().xxh128(bytes);
