/** An empty read view, for evaluating commands that may need no keys. */
import type { Stamp } from '../../common/time.ts';
import { prng } from '../../common/util/prng.ts';
import { typeOfRecord } from '../datatypes/table.ts';
import type { ReadView } from '../keyspace/write-set.ts';

export const nowhere = (now: Stamp, databases?: number): ReadView => ({
  databases,
  random: prng(0),
  find: () => undefined,
  typeOfRecord,
  now,
  aheadMs: 0,
});
