/** Iterates over many keys in slices, yielding to the event loop in between. */
import type { Task } from '../../common/task.ts';
import type { StorageLimits } from '../limits.ts';
import { nextTurn, type Platform } from '../platform.ts';
import { KeyHeadReader } from './key-heads.ts';

export interface Pacing {
  readonly platform: Platform;
  readonly limits: StorageLimits;
}

export function* inSlices(
  { platform, limits }: Pacing,
  heads: Uint8Array,
  take: (one: KeyHeadReader) => void,
): Task {
  for (let reader = new KeyHeadReader(heads), count = 1; reader.next(); count += 1) {
    take(reader);
    if (count % limits.indexedKeys === 0) yield* nextTurn(platform.loop);
  }
}
