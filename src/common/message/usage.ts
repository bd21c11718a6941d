/** The statistics that each process reports every few seconds. They are only shown to operators, never acted on. */
import type { Histogram } from '../histogram.ts';
import { histogram } from './value-shapes.ts';
import type { Space } from '../disk-space.ts';
import { DATABASES_MAX } from '../ids.ts';
import { NAME_TROUBLES, type NameTrouble } from '../dns-cache.ts';
import { flag, integer, list, number, oneOf, optional, record, text } from '../wire/shape.ts';
import {
  type LargeCopy,
  largeCopy,
  type LockUsage,
  lockUsage,
  type TransactionCounts,
  transactionCounts,
} from './transaction-usage.ts';

/** The keys of a database that have a time to live. */
export interface ExpiringKeys {
  readonly database: number;
  readonly keys: number;
  readonly meanTtlMs: number;
}

export const USAGE_EVERY_MS = 2_000;

/** The age after which a report is no longer shown. */
export const USAGE_AGE_MS_MAX = 5 * USAGE_EVERY_MS;

/** The maximum length of each list of error codes, commands or hosts. The most frequent entries are reported. */
export const NAMES_MAX = 32;
export const NAME_LENGTH_MAX = 64;

export interface NamedCount {
  /** An error code or command name, in printable ASCII. It is untrusted, since clients control it. */
  readonly name: string;
  readonly count: number;
}

/** The security settings of a server's client ports. */
export interface Guards {
  /** Whether any client port listens beyond loopback. */
  readonly isExposed: boolean;
  /** Whether a client needs a password, or a certificate of its own. */
  readonly needsLogin: boolean;
  /** `--protected-mode`. */
  readonly isProtected: boolean;
  /** When the server's certificate expires, in milliseconds since 1970. Omitted if it has none. */
  readonly certificateExpiresAt?: number | undefined;
}

export interface TroubledName {
  readonly name: string;
  readonly trouble: NameTrouble;
}

export interface PauseState {
  /** The remaining time of CLIENT PAUSE, or 0 if clients are not paused. */
  readonly leftMs: number;
  readonly isForAll: boolean;
}

/** A process's statistics. Counters run from its start; CONFIG RESETSTAT resets `errors` and `unknownCommands`. */
export interface Usage {
  /** Resident memory; on Linux without the mapped pages of files. */
  readonly memoryBytes: number;
  /** The container's limit, or the machine's memory. */
  readonly memoryLimitBytes: number;
  /** Left out by servers of earlier versions. */
  readonly uptimeMs?: number | undefined;
  /** The clients connected now, not counting other servers. */
  readonly clients: number;
  /** The same as `total_commands_processed` in INFO. At a slave, it includes commands that gateways have forwarded. */
  readonly commands: number;
  /** Error replies to clients, by code, as in INFO errorstats. The most frequent code is first. */
  readonly errors: readonly NamedCount[];
  /** Unknown commands, by lower-case name. They count as `ERR`, too. */
  readonly unknownCommands: readonly NamedCount[];
  /** Left out unless CLIENT PAUSE is in force. */
  readonly pause?: PauseState | undefined;
  /** Left out by servers of earlier versions. */
  readonly guards?: Guards | undefined;
  /** The host names of peers for which DNS does not work. Omitted if there are none. */
  readonly dns?: readonly TroubledName[] | undefined;
  /** The cross-partition transactions of the process's gateway. Omitted without a gateway, or with one partition. */
  readonly transactions?: Readonly<TransactionCounts> | undefined;
  /** Omitted unless one of these transactions has copied 1 MiB in the last hour. */
  readonly largeCopy?: LargeCopy | undefined;
  /** The file system of the server's directory. Omitted if there is no directory, or it cannot be read. */
  readonly disk?: Space | undefined;
  /**
   * The size of the keys in the store, replicas included. Omitted without a disk. Only slaves report this field and the
   * following ones.
   */
  readonly dataBytes?: number | undefined;
  /** How much the owned partitions count against `maxmemory`. Omitted if there is no bound. */
  readonly usedBytes?: number | undefined;
  /**
   * Whether `usedBytes` exceeds the slave's share with nothing to evict, so that writes get OOM. Left out by earlier
   * versions.
   */
  readonly isOutOfMemory?: boolean | undefined;
  /** The records changed by committed entries, as owner or follower. */
  readonly appliedRecords?: number | undefined;
  /** The records of flushed or wiped tables that are still to be deleted. */
  readonly leftoverRecords?: number | undefined;
  /** Omitted with one partition. */
  readonly locks?: LockUsage | undefined;
  /** Scripts whose writes were rolled back after an error. */
  readonly undoneScripts?: number | undefined;
  readonly evictedKeys?: number | undefined;
  readonly expiredKeys?: number | undefined;
  readonly expiredFields?: number | undefined;
  /** The keys with a TTL in the partitions that the slave owns, as of their last checkpoints. Databases without any are left out. */
  readonly expiring?: readonly ExpiringKeys[] | undefined;
  /** Keyspace hits and misses, as in INFO. */
  readonly hits?: number | undefined;
  readonly misses?: number | undefined;
  /** The mean time of a write to the log, with its fsync, in the last minute. Left out if there was none. */
  readonly fsyncMs?: number | undefined;
  readonly fsyncDurations?: Histogram | undefined;
  /** The time from arrival to commit, for the writes that the slave has sampled as owner. */
  readonly writeDurations?: Histogram | undefined;
  /**
   * How far the process's wall clock is ahead of the leader's; negative if it is behind. The leader adds this field.
   */
  readonly clockOffsetMs?: number | undefined;
}

export interface UsageReport {
  readonly usage: Usage;
  /** When the report was sent, in milliseconds since 1970 by the sender's clock. */
  readonly wallMs: number;
}

const count = integer(0, Number.MAX_SAFE_INTEGER);
const bytes = number(0, Number.MAX_VALUE);
const namedCounts = list(record<NamedCount>({ name: text(NAME_LENGTH_MAX), count }), NAMES_MAX);

const guards = record<Guards>({
  isExposed: flag,
  needsLogin: flag,
  isProtected: flag,
  certificateExpiresAt: optional(number(-Number.MAX_VALUE, Number.MAX_VALUE)),
});

export const usage = record<Usage>({
  memoryBytes: bytes,
  memoryLimitBytes: bytes,
  uptimeMs: optional(count),
  clients: count,
  commands: count,
  errors: namedCounts,
  unknownCommands: namedCounts,
  pause: optional(record<PauseState>({ leftMs: count, isForAll: flag })),
  guards: optional(guards),
  dns: optional(
    list(record<TroubledName>({ name: text(1_024), trouble: oneOf(...NAME_TROUBLES) }), NAMES_MAX),
  ),
  transactions: optional(transactionCounts),
  largeCopy: optional(largeCopy),
  disk: optional(record<Space>({ totalBytes: bytes, freeBytes: bytes, freeInodes: optional(bytes) })),
  dataBytes: optional(bytes),
  usedBytes: optional(bytes),
  isOutOfMemory: optional(flag),
  appliedRecords: optional(count),
  leftoverRecords: optional(count),
  locks: optional(lockUsage),
  undoneScripts: optional(count),
  evictedKeys: optional(count),
  expiredKeys: optional(count),
  expiredFields: optional(count),
  expiring: optional(
    list(
      record<ExpiringKeys>({ database: count, keys: count, meanTtlMs: number(0, Number.MAX_VALUE) }),
      DATABASES_MAX,
    ),
  ),
  hits: optional(count),
  misses: optional(count),
  fsyncMs: optional(number(0, Number.MAX_VALUE)),
  fsyncDurations: optional(histogram),
  writeDurations: optional(histogram),
  clockOffsetMs: optional(number(-Number.MAX_VALUE, Number.MAX_VALUE)),
});

export const usageReport = { usage, wallMs: number(-Number.MAX_VALUE, Number.MAX_VALUE) };
