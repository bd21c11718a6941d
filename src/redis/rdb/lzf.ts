/**
 * Expands strings that Redis has compressed with LZF. A compressed string is a row of steps, each with a head of one byte:
 *
 *     000nnnnn                    n + 1 bytes follow as they are
 *     nnnooooo oooooooo           repeat n + 2 bytes from o + 1 bytes before
 *     111ooooo nnnnnnnn oooooooo  repeat n + 9 bytes from o + 1 bytes before
 *
 * What is repeated may reach into what it makes: from one byte before, it is that byte many times.
 */
import { noteProgress } from '../../common/progress.ts';
import { roomFor } from '../../common/util/short-copy.ts';

const PLAIN_MAX = 0x1f;
const LONG = 7;

/** For so few bytes, a loop is faster than a call. */
const LOOP_BYTES_MAX = 32;

/** Undefined if these bytes do not expand to exactly this length. */
export function expanded(packed: Buffer, length: number): Buffer | undefined {
  const room = roomFor(length);
  let from = 0;
  let to = 0;
  while (from < packed.length) {
    noteProgress();
    const head = byteAt(packed, from);
    from += 1;
    if (head <= PLAIN_MAX) {
      const end = from + head + 1;
      if (end > packed.length || to + head + 1 > length) return undefined;
      for (; from < end; from += 1, to += 1) room[to] = byteAt(packed, from);
      continue;
    }
    const isLong = head >> 5 === LONG;
    const count = (head >> 5) + 2 + (isLong ? byteAt(packed, from) : 0);
    if (isLong) from += 1;
    const start = to - ((head & PLAIN_MAX) << 8) - byteAt(packed, from) - 1;
    from += 1;
    if (from > packed.length || start < 0 || to + count > length) return undefined;
    repeat(room, start, to, count);
    to += count;
  }
  return to === length ? room : undefined;
}

/** Zero behind the end: whoever reads there finds out when it compares the place with the length. */
const byteAt = (bytes: Buffer, index: number): number => bytes[index] ?? 0;

function repeat(room: Buffer, start: number, to: number, count: number): void {
  if (count > LOOP_BYTES_MAX && start + count <= to) room.copyWithin(to, start, start + count);
  else for (let index = 0; index < count; index += 1) room[to + index] = byteAt(room, start + index);
}
