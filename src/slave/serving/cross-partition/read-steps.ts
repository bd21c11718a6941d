/** The steps with which a transaction reads several partitions without locks (protocol, Y8). */
import type { Key } from '../../../common/ids.ts';
import type { Failure } from '../../../common/reply.ts';
import { KeyMap } from '../../../common/util/key-map.ts';
import { FLUSH_KEY } from '../../../redis/keyspace/database-map.ts';
import type { Check, Outcome } from '../../../redis/keyspace/locks/steps.ts';
import type { WriteSet } from '../../../redis/keyspace/write-set.ts';
import { EffectReader } from '../../log/entry.ts';
import { mayBeLocked, mayHaveLocks } from '../../replication/locks.ts';
import type { Replica } from '../../replication/replica.ts';
import type { State } from '../../state.ts';
import { replicaAt, type RunStep, trialOf } from './trial.ts';

/** A check that would have to search more of the log than this fails instead. */
const SEARCHED_BYTES_MAX = 1 << 20;

export function readStep(step: RunStep, base: WriteSet): Outcome | Failure {
  const replica = replicaAt(step.state, step.share);
  const { writeSet, keys, replies, copies, obstacle } = trialOf(step, base);
  if (mayAnyBeLocked(replica, keys)) return { kind: 'changed' };
  if (obstacle !== undefined) return obstacle;
  base.replay({ changes: writeSet.changes });
  return { kind: 'ran', seq: replica.committed, replies, copies, refusalToGrow: undefined };
}

export function checkStep(state: State, check: Check): Outcome {
  const replica = replicaAt(state, check);
  // A follower may have shown a write that the owner does not know to be committed.
  const isAhead =
    state.host.protocol.strongReads !== undefined && check.keys.some((key) => replica.prepared.has(key));
  const isChanged = isAhead || mayAnyBeLocked(replica, check.keys) || mayBeWrittenSince(replica, check);
  return { kind: isChanged ? 'changed' : 'ok' };
}

const mayAnyBeLocked = (replica: Replica, keys: readonly Key[]): boolean =>
  mayHaveLocks(replica) && keys.some((key) => mayBeLocked(replica, key));

function mayBeWrittenSince(replica: Replica, { seq, keys }: Check): boolean {
  if (seq === replica.committed) return false;
  const checked = KeyMap.of(keys);
  return someWrittenSince(replica, seq, SEARCHED_BYTES_MAX, (key) => checked.has(key));
}

/** The keys of the committed writes behind a log position. Undefined if it may be any key. */
export function keysWrittenSince(replica: Replica, seq: number, bytesMax: number): KeyMap<Key> | undefined {
  const written = new KeyMap<Key>();
  const note = (key: Key): boolean => {
    written.set(key, key);
    return false;
  };
  return someWrittenSince(replica, seq, bytesMax, note) ? undefined : written;
}

/** Also true after a flush, and if the log cannot tell within `bytesMax`. */
function someWrittenSince(
  { log, committed }: Replica,
  seq: number,
  bytesMax: number,
  isWanted: (key: Key) => boolean,
): boolean {
  let bytes = 0;
  for (let next = seq + 1; next <= committed; next += 1) {
    const entry = log.entryAt(next);
    if (entry === undefined || (bytes += entry.length) > bytesMax) return true;
    for (const effect = new EffectReader(entry); effect.next();) {
      const { key } = effect;
      if (key === FLUSH_KEY || isWanted(key)) return true;
    }
  }
  return seq > committed;
}
