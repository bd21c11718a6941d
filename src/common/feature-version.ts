/**
 * The feature version of a cluster: the level of features that all of its servers understand, and so may use.
 *
 * During a rolling upgrade the feature version does not change, so the upgrade can be rolled back. The version rises
 * when the last server is upgraded (`coordination/membership/upgrade.ts`), and never falls. The on-disk format numbers
 * follow it, so that older builds refuse data that they would misread: a slave's format is the feature version, and the
 * metadata log's format is the feature version plus 1.
 *
 * Code should test for a feature by name, and never compare version numbers.
 */
import { isFounded, type View } from './view.ts';

/** The highest feature version that this build supports. */
export const FEATURE_VERSION = 16;

/** The feature version that introduces each feature. At version 0, the metadata log (journal) is not replicated. */
const FEATURE_VERSIONS = {
  'replicated-journal': 1,

  /** Databases other than 0. */
  databases: 2,
  /** Data types other than strings. */
  collections: 2,
  functions: 2,
  /** Slaves answer in RESP3 when a gateway asks for it. */
  'resp3-replies': 2,
  /** From this version on, `slave-server --downgrade` can no longer convert a data directory back. */
  'final-log-format': 2,

  'paged-collections': 3,
  /** Gateways send the text of a script once, and then its SHA-1. */
  'named-scripts': 3,
  /** Slaves can report the key count of a single partition. */
  'partition-counts': 3,

  /** Keys of up to 64 KiB. */
  'long-keys': 4,
  /** Larger commands, transactions and log entries. */
  'large-writes': 4,
  /** The reply cache for idempotent retries keeps replies of any length. */
  'long-cached-replies': 4,
  /** The commands of a transaction travel as one argument. */
  'packed-transactions': 4,
  /** A command may use keys from several slots of the same partition. */
  'cross-slot-commands': 4,
  /** A flush also finds expired keys, deletes in a whole partition at once, and can be part of a transaction. */
  'partition-flush': 4,

  streams: 5,
  /** Fields of a hash have expiry times. */
  'expiring-fields': 5,
  /** Long strings that are changed in place are stored in pages. */
  'paged-strings': 5,
  /** Owners delete keys to keep the data below `maxmemory`. */
  eviction: 5,
  /** Live migration of data from or to a running Redis, during which clients may only read. */
  moves: 5,

  /** Databases from 256 on. */
  'many-databases': 6,
  /** ACL SETUSER supports selectors. Earlier servers ignore selectors, and so grant fewer permissions. */
  selectors: 6,
  /** SWAPDB, and the record that says where each database is stored. */
  'swapped-databases': 6,
  /** Values of more than 16 MiB, and writes that carry a whole long string or collection. */
  'large-values': 6,
  /** The policies `allkeys-lrm` and `volatile-lrm`. */
  'lrm-policies': 6,
  /** Gateways pass `CLIENT NO-TOUCH` on to slaves. */
  'no-touch': 6,
  /** Streams remember the ids of their producers' recent messages, to detect duplicates. */
  'idempotent-producers': 6,

  /** A flush is one log entry that starts a new generation of the table. The old generation is deleted later. */
  'table-generations': 7,
  /** A small change of a long string is logged as a patch. */
  patches: 7,

  /** FLUSHDB only marks a database as discarded. A background sweep deletes its keys later. */
  'discarded-databases': 8,

  /** Gateways tell the owner which watches have ended. */
  unwatch: 9,
  /** After XNACK, a pending id of a stream has no consumer. */
  'nacked-entries': 9,
  /** ACL SETUSER limits users to databases. Earlier servers let such a user run nothing. */
  'database-rules': 9,
  /**
   * Partition owners support MIGRATE. HELLO returns the cluster id, so that a cluster cannot migrate keys to itself.
   */
  migrate: 9,
  /** Blocked clients wait at the owner. */
  waiters: 9,
  /** A set's record notes whether Redis would use the `hashtable` encoding for it. */
  'set-encodings': 9,
  /** Owners keep the cursors of SCAN, so that a cursor is valid at every gateway. */
  'owned-cursors': 9,
  /** Within a transaction, a change of functions applies to the calls that follow it. */
  'functions-in-transactions': 9,
  /** Gateways tag commands, and slaves report which keys each tagged command has read and changed. */
  marks: 9,
  /** Gateways return the NOREPLICAS error of `min-replicas-to-write` to the client, without retrying. */
  'replicas-to-write': 9,
  /** Slaves persist their logs' commit positions between checkpoints. */
  'commit-marks': 9,

  /** JSON documents. */
  json: 10,
  /** Slaves also send a report for a tagged command (see `marks`) that stays blocked. */
  waits: 10,

  /** The catalog of search indexes, and their commands. */
  search: 11,

  /** The catalog numbers search indexes in the order of their creation. */
  'index-serials': 12,

  /** A gateway sends a transaction again if the owner replies that its search index is being built. */
  'build-waits': 12,

  /** The metadata log has the cluster's configuration of users only in the form that records edits. */
  'saved-users': 13,

  /** Transactions span partitions. Their locks and decisions are hidden records. */
  'cross-partition-transactions': 14,
  /** A new ring may have rules that give several keys one slot, as a hash tag does. */
  'slot-rules': 14,

  'bloom-filters': 15,
  /** Time series, and the hidden notes of their labels. */
  'time-series': 15,
  'vector-sets': 15,
  suggestions: 15,
  /** The schema of a search index may have SVS-VAMANA, INT8 and UINT8. */
  'redis-8-vectors': 15,
  /** The schema of a search index may have synonyms, PHONETIC, Chinese and SKIPINITIALSCAN. */
  'search-text-options': 15,
  /** The catalog of search has the dictionaries of FT.DICTADD. */
  'search-dictionaries': 15,
  /** A ring has search. Its catalog is in partition 0. */
  'ring-search': 15,
  /** Owners report overwritten keys, changed types and the fields of hashes. Earlier servers would pass on nonsense. */
  'redis-8-events': 15,
} as const;

export type Feature = keyof typeof FEATURE_VERSIONS;

/** The feature version of a view or a program. Earlier versions state none, and count as 1. */
export const featureVersionOf = (one: object | undefined): number =>
  (one as { readonly level?: number } | undefined)?.level ?? FEATURE_VERSION;

/**
 * Like `supports`, but takes the version number itself, as found in a status report or a data directory. It makes no
 * exception for a cluster that is not bootstrapped yet. The newest version needs no lookup by name, which is slow
 * for something that every command does.
 */
export const versionHas = (level: number, feature: Feature): boolean =>
  level >= FEATURE_VERSION || level >= FEATURE_VERSIONS[feature];

/**
 * Whether all servers that may hold data support the feature. Always true before the cluster is bootstrapped, since no
 * server holds data then.
 *
 * A caller that may have no view yet must spell out its default: `view === undefined || supports(…)` to assume support,
 * or `view !== undefined && supports(…)` to assume none.
 */
export const supports = (view: View, feature: Feature): boolean =>
  versionHas(featureVersionOf(view), feature) || !isFounded(view);
