/** What the code of a round's step works on. */
import type { WriteSet } from '../../../redis/keyspace/write-set.ts';
import type { Hold } from '../../owner-state/hold.ts';
import type { Replica } from '../../replication/replica.ts';
import type { State } from '../../state.ts';

/** A step while it is evaluated. `base` has the partition with all uncommitted writes. */
export interface Doing {
  readonly state: State;
  readonly replica: Replica;
  readonly hold: Hold;
  readonly base: WriteSet;
}
