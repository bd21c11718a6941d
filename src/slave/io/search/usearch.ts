/** The part of the optional package `usearch` that we use. It is declared here, since the package may not be installed. */
import { createRequire } from 'node:module';

import type { GraphOptions } from '../../search/cache/cache-files.ts';

export interface NativeIndex {
  add(keys: BigUint64Array, vectors: Int8Array, threads: 1): void;
  search(vector: Int8Array, count: number, threads: 1): { keys: BigUint64Array; distances: Float32Array };
  save(path: string): void;
  load(path: string): void;
  /** Frees what the index has, and then maps the file. */
  view(path: string): void;
}

interface Usearch {
  readonly Index: new (options: Readonly<Record<string, number | string>>) => NativeIndex;
}

/** Throws if the package is missing, or has no build for this platform. */
export const loadUsearch = (): Usearch => createRequire(import.meta.url)('usearch') as Usearch;

/** The least `expansion_search` lets each search explore as many candidates as it asks for. */
export function newIndex({ width, isIp, m, efConstruction }: GraphOptions): NativeIndex {
  const { Index } = loadUsearch();
  return new Index({
    dimensions: width,
    metric: isIp ? 'ip' : 'l2sq',
    quantization: 'i8',
    connectivity: m,
    expansion_add: efConstruction,
    expansion_search: 1,
  });
}
