/**
 * Redis keeps entries in nodes, and trimming with `~` removes only whole ones. A stream here has none, so they are reckoned: as if
 * all entries were as long as the last one, and had been removed from the start.
 */
import type { EncodingLimits } from '../../keyspace/encoding-limits.ts';
import { decodeFields } from './layout.ts';
import type { Stream } from './stream.ts';

export type NodeLimits = EncodingLimits['streamNode'];

/** What Redis stores for an entry, and for each value, besides the values themselves. Its fields are those of the node. */
const ENTRY_BYTES = 9;
const VALUE_BYTES = 2;

/** No node of Redis is larger than a gibibyte. */
const ENTRIES_MAX = 2 ** 27;

/** How many entries a full node has. */
export function nodeEntriesOf(stream: Stream, { entries, bytes: bytesMax }: NodeLimits): number {
  const last = stream.get(stream.topId);
  const values = last === undefined ? [] : decodeFields(last).filter((_, at) => at % 2 === 1);
  const bytes = values.reduce((sum, { length }) => sum + VALUE_BYTES + length, ENTRY_BYTES);
  const fitting =
    bytesMax === 0 ? ENTRIES_MAX : Math.max(1, Math.min(ENTRIES_MAX, Math.floor(bytesMax / bytes)));
  return entries === 0 ? fitting : Math.min(entries, fitting);
}

/** How many of the first `most` entries fill whole nodes. */
export function inWholeNodes(stream: Stream, most: number, limits: NodeLimits): number {
  if (most >= stream.size) return most;
  const full = nodeEntriesOf(stream, limits);
  const gone = Number(stream.head.removed % BigInt(full));
  return Math.max(0, most - ((gone + most) % full));
}
