/** The largest key, the largest value, and the largest number of clients. */
import { type Key, nameStartOf } from './ids.ts';
import { scaledToAmpleMemory } from './memory/limits.ts';

/** The longest key in bytes. */
export const KEY_BYTES_MAX = 64 * 1024;

/** The longest key that the store can hold verbatim. */
export const SHORT_KEY_BYTES_MAX = 1024;

export const isLongKey = (key: Key): boolean =>
  key.length > SHORT_KEY_BYTES_MAX && key.length - nameStartOf(key) > SHORT_KEY_BYTES_MAX;

/** The longest value in bytes. Every replica holds a value in memory while it writes it. */
export const VALUE_BYTES_MAX = 128 * 1024 * 1024;

/** The maximum size of a part when data is sent in parts. Servers of every memory size accept it. */
export const PART_BYTES_MAX = 16 * 1024 * 1024;

/**
 * Adds headroom to a value limit, for an element with several strings (such as a stream entry), one of which may have
 * the maximum size.
 */
export const withSpare = (valueBytes: number): number => valueBytes + (valueBytes >> 7);

/** The longest string, as in Redis. A string above `VALUE_BYTES_MAX` is stored in pages. */
export const STRING_BYTES_MAX = 512 * 1024 * 1024;

/**
 * The maximum size of a string or collection that one command on this server reads, combines or restores as a whole.
 */
export const wholeBytesMax = (): number => scaledToAmpleMemory(STRING_BYTES_MAX);

/**
 * The log space that a value of `wholeBytesMax` may take, including page overhead. A replication frame has room for
 * this much plus the longest cached reply.
 */
export const wholeWrittenBytesMax = (): number => 1.25 * wholeBytesMax();

/** The largest collection stored as one record; larger ones are paged. Up to this size, rewriting it all is cheaper. */
export const RECORD_BYTES_MAX = 4_096;

/** The maximum number of elements in one part of a collection that is sent in parts. A field and its value count as two. */
export const ELEMENTS_MAX = 131_072;

/**
 * The write limit of one command, transaction or script: 256 MiB, plus room for keys. Every replica receives the write
 * as one message, and holds it in memory.
 */
export const WRITTEN_BYTES_MAX = 257 << 20;

/** The maximum size of the RESTORE payload for a value of this size, which adds lengths and a checksum. */
export const payloadBytesOf = (bytes: number): number => bytes + (bytes >> 6) + 64;

/** The longest argument: the RESTORE payload of the largest value. */
export const PAYLOAD_BYTES_MAX = payloadBytesOf(STRING_BYTES_MAX);

/** The overhead that each argument counts towards `COSTLY_BYTES_MAX`, in addition to its length. */
export const ARG_BYTES = 64;

/**
 * Size limits for commands whose work grows much faster than their size: each pattern is matched against many names, or
 * each rule is read by every server.
 */
export const COSTLY_BYTES_MAX: ReadonlyMap<string, number> = new Map([
  ['acl|setuser', 16 << 20],
  ...(
    'keys scan hscan sscan zscan config|get command|list command|info command|docs function|list ' +
    'pubsub|channels pubsub|shardchannels config|set info latency|histogram latency|reset shutdown'
  )
    .split(' ')
    .map((name) => [name, 1 << 20] as const),
]);

/** The maximum number of connections per server, as in Redis. A low open-file limit reduces it. */
export const CLIENTS_MAX = 10_000;
