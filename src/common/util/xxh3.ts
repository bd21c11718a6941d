/**
 * The XXH3 hash, which Redis uses to compare values and to recognize stream messages. It is not used for security. The
 * dashboard's in-browser simulation cannot load native code, and uses `build/xxh3.ts` instead.
 */
// eslint-disable-next-line eslint-js/no-restricted-imports -- it loads pure functions
import { createRequire } from 'node:module';

interface Library {
  readonly xxh3: Readonly<Record<'xxh64' | 'xxh128', (bytes: Buffer) => bigint>>;
}

/** The native library is loaded on demand, because most processes never need it. */
const library: Partial<{ xxh3: Library['xxh3'] }> = {};

const loaded = (): Library['xxh3'] =>
  (library.xxh3 ??= (createRequire(import.meta.url)('@node-rs/xxhash') as Library).xxh3); // It has these functions.

export const xxh64 = (bytes: Buffer): bigint => loaded().xxh64(bytes);

export const xxh128 = (bytes: Buffer): bigint => loaded().xxh128(bytes);
