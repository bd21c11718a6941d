/**
 * The native addon of the optional package `usearch`, whose version is fixed. Its JavaScript wrapper is not used: that
 * turns bytes into floats, which the addon then scales to one length, so that distances would ignore the vectors' lengths.
 */
import { closeSync, fstatSync, openSync, readSync } from 'node:fs';
import { createRequire } from 'node:module';
import { devNull } from 'node:os';
import { join } from 'node:path';

import type { GraphOptions } from '../../search/cache/cache-files.ts';

/**
 * The addon's `view`, which maps a file, is left out on purpose. Whenever it cannot open or map the file, it closes
 * descriptor 0, whoever owns that (`memory_mapped_file_t` in `index.hpp`). `save` and `load` use a `FILE` of their own.
 */
export interface NativeIndex {
  /** Reserves room for the keys, and then throws if the vectors are unsigned. */
  add(keys: BigUint64Array, vectors: Int8Array | Uint8Array, threads: 1): void;
  /** `counts[0]` is the number of results. */
  search(
    vector: Int8Array,
    count: number,
    threads: 1,
  ): readonly [keys: BigUint64Array, distances: Float32Array, counts: BigUint64Array];
  capacity(): number;
  /** An error in writing the last bytes is not reported. Loading such a file fails. */
  save(path: string): void;
  /**
   * Opens the file, frees the index's vectors and links, and reads new ones. Call it only through `loadedIndex` and
   * `free`. Like `add`, and Node.js itself, it ends the process if the system refuses memory.
   */
  load(path: string): void;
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

/** Throws if the file is missing, unreadable or short. Its contents are trusted. */
export function loadedIndex(path: string, options: GraphOptions): NativeIndex {
  const index = newIndex(options);
  // A load that fails halfway copies a pointer for each of the file's vectors into a table of the index's capacity
  // (`Load` in `lib.cpp` goes on to `try_reserve`). Without room for all of them, that overwrites the heap.
  reserve(index, vectorCountOf(path));
  index.load(path);
  return index;
}

/**
 * The addon cannot close an index, but loading an empty file frees the vectors and links before it fails. The garbage
 * collector frees the lookup tables, and everything if no descriptor is left for the empty file.
 */
export function free(index: NativeIndex): void {
  try {
    index.load(devNull);
  } catch {
    // An empty file never loads.
  }
}

/** The addon has no method for this, but an `add` that it refuses has reserved the room. */
function reserve(index: NativeIndex, count: number): void {
  try {
    index.add(new BigUint64Array(count), new Uint8Array(0), 1);
  } catch (error) {
    if (index.capacity() < count) throw error;
  }
}

/** A file begins with the number of its vectors, each of which takes at least a byte of it. */
function vectorCountOf(path: string): number {
  const file = openSync(path, 'r');
  try {
    const head = new Uint32Array(1);
    readSync(file, head);
    const [count = 0] = head;
    if (count > fstatSync(file).size) throw new Error(`${path} is too short`);
    return count;
  } finally {
    closeSync(file);
  }
}
