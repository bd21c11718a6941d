/**
 * The XXH3 hash, which Redis uses to compare values and to recognize stream messages. It is not used for security. The
 * dashboard's in-browser simulation cannot load native code, and uses `build/xxh3.ts` instead.
 */
// eslint-disable-next-line eslint-js/no-restricted-imports -- it loads pure functions
import { createRequire } from 'node:module';

interface Library {
  readonly xxh3: Readonly<Record<'xxh64' | 'xxh128', (bytes: Buffer) => bigint>>;
}

const load = createRequire(import.meta.url);

/**
 * Loads the native library on demand, because most processes never need it; Node then caches it. The cast declares the
 * functions that are used.
 */
const loaded = (): Library['xxh3'] => (load('@node-rs/xxhash') as Library).xxh3;

export const xxh64 = (bytes: Buffer): bigint => loaded().xxh64(bytes);

export const xxh128 = (bytes: Buffer): bigint => loaded().xxh128(bytes);
