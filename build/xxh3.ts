/** Stands in for `src/common/util/xxh3.ts` in the browser, where no client asks for a digest. */
export function xxh64(): bigint {
  throw new Error('the laboratory has no XXH3');
}

export const xxh128 = xxh64;
