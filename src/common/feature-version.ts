/**
 * The feature version of a cluster: what all its servers can read, so that each may write it.
 *
 * During a rolling upgrade the feature version stays as it was, and one can go back. It rises when the last server is upgraded
 * (`coordination/membership/upgrade.ts`), and never falls. The formats on disk follow it, so that earlier versions leave alone
 * what they would misread: a slave's format is the feature version, the journal's is the feature version plus 1.
 *
 * Code asks for a feature by its name, and compares no numbers.
 */
import { isFounded, type View } from './view.ts';

/** The highest feature version that this build supports. */
export const FEATURE_VERSION = 11;

/** The feature version that brings each feature. At feature version 0 one directory keeps the journal. */
const FEATURE_VERSIONS = {
  'replicated-journal': 1,

  /** Databases other than 0. */
  databases: 2,
  /** Data types other than strings. */
  collections: 2,
  functions: 2,
  /** Slaves answer in RESP3 when a gateway asks for it. */
  'resp3-replies': 2,
  /** From here on `slave-server --downgrade` cannot rewrite a directory. */
  'final-log-format': 2,

  'paged-collections': 3,
  /** Gateways send the text of a script once, and then its SHA-1. */
  'named-scripts': 3,
  /** Slaves say how many keys one partition has. */
  'partition-counts': 3,

  /** Keys of up to 64 KiB. */
  'long-keys': 4,
  /** Larger commands, transactions and log entries. */
  'large-writes': 4,
  /** The reply cache for idempotent retries keeps replies of any length. */
  'long-cached-replies': 4,
  /** The commands of a transaction travel as one argument. */
  'packed-transactions': 4,
  /** One command has keys in several slots of a partition. */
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
  /** Data is moved in from a running Redis, or out, while clients may only read. */
  moves: 5,

  /** Databases from 256 on. */
  'many-databases': 6,
  /** ACL SETUSER adds selectors. Earlier servers skip them, and so allow less. */
  selectors: 6,
  /** SWAPDB, and the record that says where each database is stored. */
  'swapped-databases': 6,
  /** Values of more than 16 MiB, and writes that carry a whole long string or collection. */
  'large-values': 6,
  /** The policies `allkeys-lrm` and `volatile-lrm`. */
  'lrm-policies': 6,
  /** Gateways tell slaves of `CLIENT NO-TOUCH`. */
  'no-touch': 6,
  /** Streams remember what their producers have added. */
  'idempotent-producers': 6,

  /** A flush is one log entry, and the new table is stored beside the remains of the old one. */
  'table-generations': 7,
  /** A small change of a long string is logged as a patch. */
  patches: 7,

  /** FLUSHDB discards a stored database, whose keys the sweep deletes later. */
  'discarded-databases': 8,

  /** Gateways tell the owner which watches have ended. */
  unwatch: 9,
  /** After XNACK, a pending id of a stream has no consumer. */
  'nacked-entries': 9,
  /** ACL SETUSER limits users to databases. Earlier servers let such a user run nothing. */
  'database-rules': 9,
  /** Owners do the steps of MIGRATE, and HELLO names the cluster, so that none migrates to itself. */
  migrate: 9,
  /** Blocked clients wait at the owner. */
  waiters: 9,
  /** A set that Redis would keep as a hash table says so in its record. */
  'set-encodings': 9,
  /** Owners keep the cursors of SCAN, so that a cursor is valid at every gateway. */
  'owned-cursors': 9,
  /** Within a transaction, a change of functions applies to the calls that follow it. */
  'functions-in-transactions': 9,
  /** Gateways mark commands, and slaves report what these have read and changed. */
  marks: 9,
  /** A gateway passes the NOREPLICAS of `CONFIG SET min-replicas-to-write` on at once. */
  'replicas-to-write': 9,
  /** Slaves note between two checkpoints how far their logs are committed. */
  'commit-marks': 9,

  /** JSON documents. */
  json: 10,
  /** Slaves report a marked command that stays blocked. */
  waits: 10,

  /** The catalog of search indexes, and their commands. */
  search: 11,
} as const;

export type Feature = keyof typeof FEATURE_VERSIONS;

/** The feature version of a view or a program. Earlier versions state none, and count as 1. */
export const featureVersionOf = (one: { readonly level?: number } | undefined): number => one?.level ?? 1;

/**
 * Like `supports`, for a bare feature version: that of a status, a directory, or a view that counts even before the
 * cluster is founded.
 */
export const versionHas = (level: number, feature: Feature): boolean => level >= FEATURE_VERSIONS[feature];

/**
 * Whether all servers that may hold the data know the feature. Before the cluster is founded none holds any.
 *
 * A caller that may have no view says what it assumes then: `view === undefined || supports(…)` if it goes ahead, and
 * `view !== undefined && supports(…)` if it holds back.
 */
export const supports = (view: View, feature: Feature): boolean =>
  versionHas(featureVersionOf(view), feature) || !isFounded(view);
