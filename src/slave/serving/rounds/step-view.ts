/** The data under the commands that an owner runs for a round. It notes what they look up. */
import { isHidden, type Key } from '../../../common/ids.ts';
import type { Prng } from '../../../common/util/prng.ts';
import type { Entry, ReadView, WriteSet } from '../../../redis/keyspace/write-set.ts';
import type { FlushedPartition } from './flushing.ts';

interface Observer {
  readonly wantsChanges: boolean;
  readonly random: Prng;
  readonly found: (key: Key, entry: Entry | undefined) => void;
}

/** A key of another partition seems absent. */
export const stepViewOf = (
  base: WriteSet,
  { wantsChanges, random, found }: Observer,
  { map, isReplaced }: Omit<FlushedPartition, 'effects'> = { map: base.databaseMap, isReplaced: false },
): ReadView => ({
  find(key) {
    if (!isHidden(key) && !base.holds(map.selectedKey(key))) return undefined;
    const entry = isReplaced ? undefined : base.find(key);
    found(key, entry);
    return entry;
  },
  wantsChanges,
  random,
  now: base.now,
  aheadMs: base.aheadMs,
  typeOfRecord: base.typeOfRecord,
  databases: base.databases,
  databaseMap: map,
  holdsAll: false,
  recordBytes: base.recordBytes,
  stringBytesMax: base.stringBytesMax,
  encodingLimits: base.encodingLimits,
  configured: base.configured,
  layouts: base.layouts,
  holds: (key) => base.holds(key),
  noteLapse: (time) => base.noteLapse(time),
  dumpedKeys: (begins) => base.dumpedKeys(begins),
  timer: () => base.timer(),
});
