/**
 * A 32-bit hash for points on the ring: small, well mixed, and the same on every machine.
 *
 * FNV-1a reads the text, and the final step of Murmur3 then mixes all bits. FNV-1a alone gives neighbouring values to
 * names that differ only in their last character, such as `s1#0` and `s1#1`. It is not a cryptographic hash.
 *
 * The hash ring of every existing cluster depends on this function, so its values must never change. Tests check them.
 */
const FNV_OFFSET = 0x811c9dc5;
const FNV_PRIME = 0x01000193;

/** The hash of a text's UTF-16 units, 0 ≤ hash < 2^32. */
export const hash32 = (text: string): number => finalise(fnv1a(text));

/** FNV-1a alone. */
export function fnv1a(text: string): number {
  let hash = FNV_OFFSET;
  for (let at = 0; at < text.length; at += 1) hash = Math.imul(hash ^ text.charCodeAt(at), FNV_PRIME);
  return hash >>> 0;
}

/** The same hash as `fnv1a` of these bytes decoded as latin1. */
export function fnv1aOfBytes(bytes: Buffer, from: number, to: number): number {
  let hash = FNV_OFFSET;
  for (let at = from; at < to; at += 1) hash = Math.imul(hash ^ (bytes[at] as number), FNV_PRIME); // In bounds.
  return hash >>> 0;
}

/**
 * The final step of Murmur3. It maps 32-bit numbers one to one, and every bit of the input changes about half of the
 * output.
 */
export function finalise(bits: number): number {
  let mixed = bits;
  mixed = Math.imul(mixed ^ (mixed >>> 16), 0x85ebca6b);
  mixed = Math.imul(mixed ^ (mixed >>> 13), 0xc2b2ae35);
  return (mixed ^ (mixed >>> 16)) >>> 0;
}
