/**
 * Skips the array type of Redis 8.8 in an RDB dump:
 *
 *     count │ 0, or 1 and the index of the last insertion │ index, kind, element …
 */
import type { DumpInput, Reading } from '../dump-input.ts';
import { nonsense, readLength, skipString } from '../strings.ts';
import { type Encodings, fixed, type Skip, skipLength } from './encoding.ts';

/** How to skip an element, indexed by its kind: string, integer, double, short string. */
const elements: readonly Skip[] = [skipString, fixed(8), fixed(8), skipString];

function* skipArray(bytes: DumpInput): Reading<void> {
  const count = yield* readLength(bytes);
  if ((yield* readLength(bytes)) > 0) yield* skipLength(bytes);
  for (let left = count; left > 0; left -= 1) {
    yield* skipLength(bytes);
    const skip = elements[yield* readLength(bytes)];
    if (skip === undefined) throw nonsense(bytes);
    yield* skip(bytes);
  }
}

export const arrays: Encodings<Skip> = [[28, skipArray]];
