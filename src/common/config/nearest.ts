/** Finds the known word that is closest to a mistyped one, for "Did you mean …?". */

/** At most this share of the letters may differ. With more, the suggestion would be a mere guess. */
const NEAR = 0.5;

/** Undefined if no candidate is close enough. */
export function nearest(word: string, candidates: readonly string[]): string | undefined {
  const plain = flat(word);
  let best: string | undefined;
  let least = Math.max(1, Math.floor(plain.length * NEAR)) + 1;
  for (const candidate of candidates) {
    const edits = distance(plain, flat(candidate));
    if (edits < least) {
      best = candidate;
      least = edits;
    }
  }
  return best;
}

/** Whether `word` can hardly mean anything but `name`: one letter in four differs at most, and two in all. */
export const isTypoOf = (word: string, name: string): boolean =>
  distance(flat(word), flat(name)) <= Math.min(2, Math.floor(flat(name).length / 4));

/** Normalizes a name, so that `peerPort`, `peer_port` and `--Peer-Port` all match `peer-port`. */
const flat = (word: string): string =>
  word
    .toLowerCase()
    .replaceAll(/[-_\s]/g, '')
    .slice(0, 40);

/**
 * The number of letters to add, remove, change or swap with their neighbour (the optimal string alignment distance). It
 * keeps two rows of the table at a time.
 */
function distance(a: string, b: string): number {
  let before: readonly number[] = [];
  let row: readonly number[] = Array.from({ length: b.length + 1 }, (_, index) => index);
  for (let i = 1; i <= a.length; i += 1) {
    const next = [i];
    for (let j = 1; j <= b.length; j += 1) {
      const change = (row[j - 1] ?? 0) + (a[i - 1] === b[j - 1] ? 0 : 1);
      // A transposition builds on the cell two rows and two columns back, which precedes both swapped letters.
      const isSwapped = j > 1 && a[i - 1] === b[j - 2] && a[i - 2] === b[j - 1];
      const swap = isSwapped ? (before[j - 2] ?? Infinity) + 1 : Infinity;
      next.push(Math.min(change, swap, (row[j] ?? 0) + 1, (next[j - 1] ?? 0) + 1));
    }
    before = row;
    row = next;
  }
  return row[b.length] ?? 0;
}
