/** Tells whether rounds may have changed an index's documents since a share has taken its snapshot (protocol, Y9). */
import { isHidden, type Key, nameOf } from '../../../common/ids.ts';
import { noteProgress } from '../../../common/progress.ts';
import { isSwap } from '../../../redis/keyspace/database-map.ts';
import { SEAL_KEY } from '../../../redis/rounds/records.ts';
import { EffectReader, type Entry } from '../../log/entry.ts';
import type { Replica } from '../../replication/replica.ts';

/** If more of a partition's log would have to be searched, its documents count as changed. */
const SEARCHED_BYTES_MAX = 16 << 20;

/**
 * Whether a key with one of the prefixes is in the committed seal, or in an entry behind `seq` that may finish a round.
 * A round whose seal is not committed is not decided, so no share has seen it.
 */
export function isTouchedByRounds(replica: Replica, seq: number, prefixes: readonly string[]): boolean {
  const { table, log, committed } = replica;
  const isCovered = (key: Key): boolean => {
    noteProgress();
    return isHidden(key) ? isSwap({ key }) : prefixes.some((prefix) => nameOf(key).startsWith(prefix));
  };
  if (seq > committed || table.rounds?.former !== undefined) return true;
  if (table.rounds?.seal?.record.effects.some(({ key }) => isCovered(key)) === true) return true;
  for (let next = seq + 1, bytes = 0; next <= committed; next += 1) {
    const entry = log.entryAt(next);
    if (entry === undefined || (bytes += entry.length) > SEARCHED_BYTES_MAX) return true;
    if (hasKey(entry, (key) => key === SEAL_KEY) && hasKey(entry, isCovered)) return true;
  }
  return false;
}

function hasKey(entry: Entry, isWanted: (key: Key) => boolean): boolean {
  for (const effect = new EffectReader(entry); effect.next();) if (isWanted(effect.key)) return true;
  return false;
}
