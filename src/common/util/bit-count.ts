/** The number of set bits in a 32-bit word. */
export function setBitsIn(word: number): number {
  const pairs = (word - ((word >>> 1) & 0x5555_5555)) | 0;
  const nibbles = ((pairs & 0x3333_3333) + ((pairs >>> 2) & 0x3333_3333)) | 0;
  return Math.imul((nibbles + (nibbles >>> 4)) & 0x0f0f_0f0f, 0x0101_0101) >>> 24;
}

const GROUP_BYTES = 16;

/** Shorter runs are quicker to count than to make a view of. */
const VIEWED_BYTES_MIN = 128;

export function setBitsInBytes(bytes: Uint8Array): number {
  if (bytes.length < VIEWED_BYTES_MIN) return bytes.reduce((count, byte) => count + setBitsIn(byte), 0);
  // A view of words must begin at a multiple of four.
  const from = -bytes.byteOffset & 3;
  const to = bytes.length - ((bytes.length - from) % GROUP_BYTES);
  const words = new Int32Array(bytes.buffer, bytes.byteOffset + from, (to - from) / 4);
  return (
    setBitsInBytes(bytes.subarray(0, from)) + setBitsInGroups(words) + setBitsInBytes(bytes.subarray(to))
  );
}

/** Harley and Seal's method: carry-save adders sum four words bit by bit, so that only one word of fours is counted. */
function setBitsInGroups(words: Int32Array): number {
  let ones = 0;
  let twos = 0;
  let fours = 0;
  for (let at = 0; at < words.length; at += 4) {
    // All four places are in bounds.
    const first = words[at] as number;
    const second = words[at + 1] as number;
    const third = words[at + 2] as number;
    const fourth = words[at + 3] as number;
    const carry = majorityOf(ones, first, second);
    ones ^= first ^ second;
    const nextCarry = majorityOf(ones, third, fourth);
    ones ^= third ^ fourth;
    fours += setBitsIn(majorityOf(twos, carry, nextCarry));
    twos ^= carry ^ nextCarry;
  }
  return 4 * fours + 2 * setBitsIn(twos) + setBitsIn(ones);
}

const majorityOf = (a: number, b: number, c: number): number => (a & b) | ((a ^ b) & c);
