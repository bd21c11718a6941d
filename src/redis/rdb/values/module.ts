/** Values of modules in a dump, such as vector sets. Each part says what it is, so that they can be read over without the module. */
import type { Arrivals, Reading } from '../arrivals.ts';
import { nonsense, readLength, skipString } from '../strings.ts';
import { type Encodings, fixed, many, row, type Skip, skipLength } from './encoding.ts';

const END = 0;

const parts: ReadonlyMap<number, Skip> = new Map([
  [1, skipLength],
  [2, skipLength],
  [3, fixed(4)],
  [4, fixed(8)],
  [5, skipString],
]);

export function* skipParts(bytes: Arrivals): Reading<void> {
  for (let kind = yield* readLength(bytes); kind !== END; kind = yield* readLength(bytes)) {
    const skip = parts.get(kind);
    if (skip === undefined) throw nonsense(bytes);
    yield* skip(bytes);
  }
}

/** The name of the module's type and its version are in the first number. */
export const moduleValues: Encodings<Skip> = [[7, row(skipLength, skipParts)]];

/** From Redis 8.6, this stands before a key to which modules have attached something. The key is whole without that. */
export const KEY_METADATA = 243;

/** Each has the name and the version of its class in four bytes. */
export const skipKeyMetadata: Skip = many(row(fixed(4), skipParts));
