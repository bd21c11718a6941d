/** `PIAZZA WRITTEN`: tells a gateway which keys may have changed since its clients have read them (protocol, Y9). */
import { isHidden, type Key } from '../../../common/ids.ts';
import type { Reply } from '../../../common/reply.ts';
import { KeyMap } from '../../../common/util/key-map.ts';
import { decoded, encoded } from '../../../common/wire/layout.ts';
import { isSwap } from '../../../redis/keyspace/database-map.ts';
import { malformed } from '../../../redis/rounds/batches.ts';
import { LOG_PLACES, WRITTEN, type Written } from '../../../redis/rounds/written.ts';
import { EffectReader } from '../../log/entry.ts';
import { formerLocksOf } from '../../replication/locks.ts';
import { isAuthority, type Replica } from '../../replication/replica.ts';
import type { DataHost } from '../commands/data-commands.ts';

/** If more of a partition's log would have to be searched, any key counts as written. */
const SEARCHED_BYTES_MAX = 1 << 20;

const NO_KEYS: readonly Key[] = [];

export function writtenSince(host: DataHost, asked: Buffer): Reply {
  const places = decoded(LOG_PLACES, asked);
  if (places === undefined) return malformed;
  const {
    replicas,
    host: { protocol },
  } = host.state;
  const since = new Map(places.map(({ partition, seq }) => [partition, seq]));
  const found: (readonly [Replica, Written])[] = [];
  for (const replica of replicas) {
    if (replica?.role.kind !== 'owner') continue;
    const { partition, committed } = replica;
    const from = since.get(partition);
    // A follower may have shown a write that the owner does not know to be committed.
    const upTo = protocol.strongReads === undefined ? committed : replica.log.end.seq;
    found.push([
      replica,
      { partition, seq: committed, keys: from === undefined ? NO_KEYS : changedKeys(replica, from, upTo) },
    ]);
  }
  // The leases must have held while the logs were read (P4, P5).
  const now = host.now();
  const isAwake = host.isAwake();
  return encoded(
    WRITTEN,
    found.map(([replica, written]) =>
      isAwake && isAuthority(replica, now) ? written : { ...written, keys: undefined },
    ),
  );
}

function changedKeys(replica: Replica, from: number, upTo: number): readonly Key[] | undefined {
  const sealed = [replica.table.rounds?.seal, replica.prepared.sealed?.seal].flatMap(
    (one) => one?.record ?? [],
  );
  if (formerLocksOf(replica) !== undefined || sealed.some(({ effects }) => effects.some(isSwap)))
    return undefined;
  const written = keysWrittenSince(replica, from, SEARCHED_BYTES_MAX, upTo);
  if (written === undefined) return undefined;
  for (const { effects } of sealed) for (const { key } of effects) written.set(key, key);
  const map = replica.table.databaseMap;
  return (
    map &&
    written
      .list()
      .filter((key) => !isHidden(key))
      .map((key) => map.selectedKey(key))
  );
}

/** The keys of the writes behind a log position. Undefined if it may be any key, or the log cannot tell within `bytesMax`. */
export function keysWrittenSince(
  { log, committed }: Replica,
  seq: number,
  bytesMax: number,
  upTo = committed,
): KeyMap<Key> | undefined {
  const written = new KeyMap<Key>();
  let bytes = 0;
  for (let next = seq + 1; next <= upTo; next += 1) {
    const entry = log.entryAt(next);
    if (entry === undefined || (bytes += entry.length) > bytesMax) return undefined;
    for (const effect = new EffectReader(entry); effect.next();) {
      const { key } = effect;
      if (isSwap({ key })) return undefined;
      written.set(key, key);
    }
  }
  return seq > committed ? undefined : written;
}
