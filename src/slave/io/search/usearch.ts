/**
 * The native addon of the optional package `usearch`, whose version is fixed. Its JavaScript wrapper is not used: that
 * turns bytes into floats, which the addon then scales to one length, so that distances would ignore the vectors' lengths.
 */
import { createRequire } from 'node:module';
import { join } from 'node:path';

import type { GraphOptions } from '../../search/cache/cache-files.ts';

export interface NativeIndex {
  add(keys: BigUint64Array, vectors: Int8Array, threads: 1): void;
  /** `counts[0]` is the number of results. */
  search(
    vector: Int8Array,
    count: number,
    threads: 1,
  ): readonly [keys: BigUint64Array, distances: Float32Array, counts: BigUint64Array];
  save(path: string): void;
  load(path: string): void;
  /** Frees what the index has, and then maps the file. */
  view(path: string): void;
}

type IndexArgs = readonly [
  dimensions: number,
  metric: 'ip' | 'l2sq',
  quantization: 'i8',
  connectivity: number,
  expansionAdd: number,
  expansionSearch: number,
  isMulti: false,
];

interface Addon {
  readonly CompiledIndex: new (...args: IndexArgs) => NativeIndex;
}

/** Throws if the package is missing, or has no build for this platform. */
export function loadUsearch(): Addon {
  const wrapper = createRequire(import.meta.url).resolve('usearch');
  const loadAddon = createRequire(wrapper)('node-gyp-build') as (root: string) => Addon; // As the wrapper does.
  return loadAddon(join(wrapper, '../../../..'));
}

/** The least `expansionSearch` lets each search explore as many candidates as it asks for. */
export function newIndex({ width, isIp, m, efConstruction }: GraphOptions): NativeIndex {
  const { CompiledIndex } = loadUsearch();
  return new CompiledIndex(width, isIp ? 'ip' : 'l2sq', 'i8', m, efConstruction, 1, false);
}
