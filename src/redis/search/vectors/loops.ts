/**
 * The inner loop of vector search, in plain TypeScript. The build replaces it with the WebAssembly in loops.wat (see
 * build/vector-loops.ts). Both versions use only integers, so their results are identical.
 */

/** A page of vectors is limited in size, because it is copied into a small WebAssembly memory. */
export const PAGE_BYTES_MAX = 384 * 1024;
export const PAGE_VECTORS_MAX = 1024;

/** Each vector's size in bytes is a multiple of this number. */
export const ALIGNMENT = 32;

/**
 * Compares the query with the page's vectors at the indexes in `places`, and writes one result per vector. Each vector
 * is `query.length` bytes long. `places` must be ascending and non-empty.
 */
export type Loop = (query: Int16Array, page: Uint8Array, places: Uint32Array, results: Int32Array) => void;

/** Computes the query's dot product with each vector. The page's bytes are read as signed 8-bit components. */
export const dotProducts: Loop = (query, page, places, results) => {
  const codes = new Int8Array(page.buffer, page.byteOffset, page.length);
  places.forEach((place, index) => {
    const start = place * query.length;
    let sum = 0;
    for (let at = 0; at < query.length; at += 1) sum += (query[at] ?? 0) * (codes[start + at] ?? 0);
    results[index] = sum;
  });
};
