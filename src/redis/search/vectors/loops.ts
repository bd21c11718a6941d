/**
 * The two loops of a vector search, in their plain form. The built programs run loops.wat in their place (build/vector-loops.ts).
 * Both forms compute with integers only, so their results are equal.
 */

/** The arguments of a loop are bounded, since WebAssembly gets them as copies in one small memory. */
export const PAGE_BYTES_MAX = 384 * 1024;
export const PAGE_VECTORS_MAX = 1024;

/** The bytes of each vector are a multiple of this. */
export const ALIGNMENT = 32;

/**
 * Compares the query with the vectors at some places of a page, and writes a result for each. Each vector has as many bytes as the
 * query has elements. The places ascend, and there is at least one.
 */
export type Loop<Query> = (query: Query, page: Uint8Array, places: Uint32Array, results: Int32Array) => void;

/** The bytes of the page are signed. */
export const dotProducts: Loop<Int16Array> = (query, page, places, results) => {
  const codes = new Int8Array(page.buffer, page.byteOffset, page.length);
  places.forEach((place, index) => {
    const start = place * query.length;
    let sum = 0;
    for (let at = 0; at < query.length; at += 1) sum += (query[at] ?? 0) * (codes[start + at] ?? 0);
    results[index] = sum;
  });
};

const ONES = Uint8Array.from({ length: 256 }, (_, byte) => byte.toString(2).replaceAll('0', '').length);

export const differingBits: Loop<Uint8Array> = (query, page, places, results) => {
  places.forEach((place, index) => {
    const start = place * query.length;
    let sum = 0;
    for (let at = 0; at < query.length; at += 1) sum += ONES[(query[at] ?? 0) ^ (page[start + at] ?? 0)] ?? 0;
    results[index] = sum;
  });
};
