/** The part of a snapshot that lists of docs need, and seeded data that is too large to be shrunk. */
import fc from 'fast-check';

import { finalise } from '../../../../src/common/util/hash.ts';
import { searchError } from '../../../../src/redis/search/errors.ts';
import { MemoryAccount } from '../../../../src/common/memory/account.ts';
import { SEARCH_SETTINGS_PRESET } from '../../../../src/redis/search/settings.ts';
import type { Work } from '../../../../src/redis/search/work.ts';

/** Gives a whole number below the bound. */
export type Draw = (bound: number) => number;

export const accountOf = (bytesMax = Infinity): MemoryAccount =>
  new MemoryAccount({ bytes: 0, bytesMax, refusal: searchError('LIMIT') });

export const upTo = (length: number): number[] => Array.from({ length }, (_, at) => at);

export function scopeOf(end: number, docIds: readonly number[] = upTo(end)) {
  const visible = new Uint32Array(Math.ceil(end / 32));
  for (const docId of docIds) visible[docId >>> 5] |= 1 << (docId & 31);
  return { visible, end, count: docIds.length, memory: accountOf(), settings: SEARCH_SETTINGS_PRESET };
}

export function finished<Result>(work: Work<Result>, meanwhile = (): void => {}): Result {
  for (let step = work.next(); ; step = work.next()) {
    if (step.done) return step.value;
    meanwhile();
  }
}

export function forSeeds(numRuns: number, check: (draw: Draw) => void): void {
  const run = (seed: number): void => {
    let state = finalise(seed);
    check((bound) => finalise((state += 1)) % bound);
  };
  fc.assert(fc.property(fc.noShrink(fc.nat()), run), { numRuns });
}
