/** The largest key, the largest value, and the largest number of clients. */
import { type Key, nameStartOf } from '../../common/ids.ts';
import { scaledToAmpleMemory } from '../../common/memory-limit.ts';

/** The longest key in bytes. */
export const KEY_BYTES_MAX = 64 * 1024;

/** The longest key that fits into a key of the store as it is. Longer ones are written from feature version 4 of the cluster on. */
export const SHORT_KEY_BYTES_MAX = 1024;

export const isLongKey = (key: Key): boolean =>
  key.length > SHORT_KEY_BYTES_MAX && key.length - nameStartOf(key) > SHORT_KEY_BYTES_MAX;

/** The longest value in bytes. Every replica holds a value in memory while it writes it. */
export const VALUE_BYTES_MAX = 128 * 1024 * 1024;

/** The same below feature version 6 of the cluster. */
export const EARLIER_VALUE_BYTES_MAX = 16 * 1024 * 1024;

/** What can be divided travels in parts of at most this size, which servers of every version and size take. */
export const PART_BYTES_MAX = EARLIER_VALUE_BYTES_MAX;

/** What is stored as one element may have several texts, such as an entry of a stream. One of them may be a longest value. */
export const withSpare = (valueBytes: number): number => valueBytes + (valueBytes >> 7);

/** The longest string, as in Redis. Beyond `VALUE_BYTES_MAX` it is on pages. */
export const STRING_BYTES_MAX = 512 * 1024 * 1024;

/** The most of a string or a collection that one command of this server reads, combines or restores as a whole. */
export const wholeBytesMax = (): number => scaledToAmpleMemory(STRING_BYTES_MAX);

/** What that may take in the log, with its pages. A frame has room for it beside the longest answer that is kept. */
export const wholeWrittenBytesMax = (): number => 1.25 * wholeBytesMax();

/** A larger collection is kept on pages (`data/pages`). Up to this size it is cheaper to write all of it. */
export const RECORD_BYTES_MAX = 4_096;

/** The most elements of one record, and so of a collection while the cluster has no pages. A field and its value are two. */
export const ELEMENTS_MAX = 131_072;

/**
 * The most that one command, transaction or script can write: 256 MiB, and some room for keys. Every replica holds it in memory, and
 * gets it in one piece.
 */
export const WRITTEN_BYTES_MAX = 257 << 20;

/** The same below feature version 4 of the cluster: 64 MiB, and room for keys. Servers of that time take no frame above 96 MiB. */
export const EARLIER_WRITTEN_BYTES_MAX = 72 << 20;

/** How long a value of so many bytes may be as RESTORE takes it. There, lengths and a checksum take more room. */
export const payloadBytesOf = (bytes: number): number => bytes + (bytes >> 6) + 64;

/** The longest argument: whatever DUMP gives. */
export const PAYLOAD_BYTES_MAX = payloadBytesOf(STRING_BYTES_MAX);

/** What a word counts for in `COSTLY_BYTES_MAX`, besides its length. */
export const WORD_BYTES = 64;

/** The size of commands whose work grows much faster than they do: each pattern is matched with many names, or each rule read by every server. */
export const COSTLY_BYTES_MAX: ReadonlyMap<string, number> = new Map([
  ['acl|setuser', 16 << 20],
  ...(
    'keys scan hscan sscan zscan config|get command|list command|info command|docs function|list ' +
    'pubsub|channels pubsub|shardchannels config|set info latency|histogram latency|reset shutdown'
  )
    .split(' ')
    .map((name) => [name, 1 << 20] as const),
]);

/** The largest number of connections of one server, as in Redis. Where fewer files may be open, it is lower. */
export const CLIENTS_MAX = 10_000;
