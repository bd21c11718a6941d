/** Compares the arguments of a command (its name and its options), ignoring case and without allocating memory. */

/** `keyword` must be in lower case. Only its part from `from` on is compared. */
export function isKeyword(bytes: Buffer, keyword: string, from = 0): boolean {
  if (bytes.length !== keyword.length - from) return false;
  for (let index = 0; index < bytes.length; index += 1) {
    if (lowerCase(bytes[index] ?? 0) !== keyword.charCodeAt(from + index)) return false;
  }
  return true;
}

const lowerCase = (byte: number): number => (byte >= 0x41 && byte <= 0x5a ? byte + 0x20 : byte);
