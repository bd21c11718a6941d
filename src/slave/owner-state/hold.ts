/** The keys that an owner holds for the running round, in memory alone (protocol, Y3). */
import type { Key } from '../../common/ids.ts';
import type { KeyChange } from '../../common/key-change.ts';
import type { Instant, Stamp } from '../../common/time.ts';
import { KeyMap } from '../../common/util/key-map.ts';
import type { PageId } from '../../redis/keyspace/pages/page.ts';
import type { Time } from '../../redis/keyspace/time.ts';
import type { SealRecord } from '../../redis/rounds/records.ts';
import { isAmongAllKeys, type Lock } from '../log/seal.ts';

export class Hold implements Lock {
  metAt: Instant | undefined = undefined;
  readonly round: string;
  readonly beganAt: Instant;
  /** The partition's time at the round's first step. */
  readonly time: Time;
  /** How many steps of the round were done. */
  steps = 0;
  hasAllKeys = false;
  /** The partition's time at a cut. No key expires for the round after that. */
  cutAt: Stamp | undefined = undefined;
  readonly keys = new KeyMap<Key>();
  /** The keys that the conductor has got, and that expire. A later cut still lists them. */
  lentMortals: KeyMap<true> | undefined = undefined;
  /** The pages that the conductor has got. */
  lentPages: Set<PageId> | undefined = undefined;
  /** The seal that the round has logged here, which saves decoding it. */
  seal: SealRecord | undefined = undefined;
  /** The events of the seal's effects, if anybody needed them when it was made. */
  changes: readonly KeyChange[] | undefined = undefined;

  constructor(round: string, { now, aheadMs }: Time, beganAt: Instant) {
    this.round = round;
    this.beganAt = beganAt;
    this.time = { now, aheadMs };
  }

  covers(key: Key): boolean {
    return this.hasAllKeys ? isAmongAllKeys(key) : this.keys.has(key);
  }
}
