/** Keeps a key from lone writes, while the clients that were woken for its elements fetch them (protocol, Y10). */
import type { Key } from '../../common/ids.ts';
import type { Instant } from '../../common/time.ts';
import type { Lock } from '../log/seal.ts';

/** A woken client loses its turn after this time, so that a slow gateway or conductor holds up nobody else. */
export const CLAIM_MS_MAX = 250;

export class Claim<Woken = unknown> implements Lock {
  metAt: Instant | undefined = undefined;
  /** The key as its clients name it. */
  readonly key: Key;
  /** The woken waiters of each group, in their order. No set is empty. */
  readonly woken = new Map<string, Set<Woken>>();

  constructor(key: Key) {
    this.key = key;
  }

  covers(key: Key): boolean {
    return key === this.key;
  }
}
