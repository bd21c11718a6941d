/**
 * Runs the loops of a vector search in WebAssembly. Each memory of WebAssembly reserves gigabytes of addresses, so a process has
 * only one, from its first vector search on. Indexes keep ordinary arrays, and each call copies what it reads.
 */
import * as plain from '../src/redis/search/vectors/loops.ts';

type Loops = Pick<typeof plain, 'dotProducts'>;

type Exports = Record<keyof Loops, (page: number, width: number, places: number, placesEnd: number) => void>;

/** TypeScript has these types only together with those of browsers. */
declare const WebAssembly: {
  Memory: new (pages: { initial: number }) => { buffer: ArrayBuffer };
  Module: new (binary: Uint8Array) => object;
  Instance: new (module: object, imports: object) => { exports: Exports };
};

/** The query comes first. No vector is larger than a page, and the query has two bytes for each of a vector's. */
const PLACES_AT = 2 * plain.PAGE_BYTES_MAX;
const PAGE_AT = PLACES_AT + 4 * plain.PAGE_VECTORS_MAX;
const WASM_PAGE_BYTES = 65_536;

/** Starting a copy takes as long as copying so many bytes. */
const BYTES_PER_COPY = 512;

/** Falls back on the plain loops where WebAssembly cannot start: under `ulimit -v` or `--jitless`, or without SIMD. */
export function lazyLoopsOf(binary: Uint8Array): Loops {
  let loops: Loops | undefined;
  const start = (): Loops => {
    try {
      return loopsOf(binary);
    } catch {
      return plain;
    }
  };
  return {
    dotProducts: (...args) => (loops ??= start()).dotProducts(...args),
  };
}

export function loopsOf(binary: Uint8Array): Loops {
  const memory = new WebAssembly.Memory({
    initial: Math.ceil((PAGE_AT + plain.PAGE_BYTES_MAX) / WASM_PAGE_BYTES),
  });
  const { exports } = new WebAssembly.Instance(new WebAssembly.Module(binary), { loops: { memory } });
  const ownPlaces = new Int32Array(memory.buffer, PLACES_AT);
  const ownPage = new Uint8Array(memory.buffer, PAGE_AT);
  const ownQuery = new Int16Array(memory.buffer);
  return {
    dotProducts(query, page, places, results) {
      ownQuery.set(query);
      ownPlaces.set(places);
      copyVectors(page, places, query.length, ownPage);
      exports.dotProducts(PAGE_AT, query.length, PLACES_AT, PLACES_AT + places.byteLength);
      results.set(ownPlaces.subarray(0, places.length));
    },
  };
}

function copyVectors(page: Uint8Array, places: Uint32Array, width: number, target: Uint8Array): void {
  const end = ((places.at(-1) ?? 0) + 1) * width;
  if (end <= places.length * (width + BYTES_PER_COPY)) return target.set(page.subarray(0, end));
  for (const place of places) target.set(page.subarray(place * width, (place + 1) * width), place * width);
}
