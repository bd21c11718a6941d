/** The statistics that each process reports every few seconds. They are only shown to operators, never acted on. */
import { histogram } from './value-shapes.ts';
import { PORT_MAX } from '../address.ts';
import type { Space } from '../disk-space.ts';
import { DATABASES_MAX } from '../ids.ts';
import { NAME_TROUBLES } from '../dns-cache.ts';
import {
  flag,
  integer,
  list,
  number,
  oneOf,
  optional,
  record,
  type RecordOf,
  text,
  type TypeOf,
} from '../wire/shape.ts';
import { roundUsage, sealUsage, transactionCounts } from './round-usage.ts';
import { threadUsage } from './thread-usage.ts';

export const USAGE_EVERY_MS = 2_000;

/** The age after which a report is no longer shown. */
export const USAGE_AGE_MS_MAX = 5 * USAGE_EVERY_MS;

/** The maximum length of each list of error codes, commands or hosts. The most frequent entries are reported. */
export const NAMES_MAX = 32;
export const NAME_LENGTH_MAX = 64;

/** A bound on the number of built-in commands and subcommands. */
const COMMANDS_MAX = 2_048;

const count = integer(0, Number.MAX_SAFE_INTEGER);
const bytes = number(0, Number.MAX_VALUE);

const namedCount = record({
  /** An error code or command name, in printable ASCII. It is untrusted, since clients control it. */
  name: text(NAME_LENGTH_MAX),
  count,
});
export type NamedCount = TypeOf<typeof namedCount>;

const namedCounts = list(namedCount, NAMES_MAX);

/** The security settings of a server's client ports. */
const guards = record({
  /** Whether any client port listens beyond loopback. */
  isExposed: flag,
  /** Whether a client needs a password, or a certificate of its own. */
  needsLogin: flag,
  /** `--protected-mode`. */
  isProtected: flag,
  /** When the server's certificate expires, in milliseconds since 1970. Omitted if it has none. */
  certificateExpiresAt: optional(number(-Number.MAX_VALUE, Number.MAX_VALUE)),
});
export type Guards = TypeOf<typeof guards>;

const pauseState = record({
  /** The remaining time of CLIENT PAUSE, or 0 if clients are not paused. */
  leftMs: count,
  isForAll: flag,
});
export type PauseState = TypeOf<typeof pauseState>;

const troubledName = record({ name: text(1_024), trouble: oneOf(...NAME_TROUBLES) });
export type TroubledName = TypeOf<typeof troubledName>;

/** The keys of a database that have a time to live. */
const expiringKeys = record({ database: count, keys: count, meanTtlMs: number(0, Number.MAX_VALUE) });
export type ExpiringKeys = TypeOf<typeof expiringKeys>;

/** A process's statistics. Counters run from its start; CONFIG RESETSTAT resets `calls`, `errors` and `unknownCommands`. */
export const usage = record({
  /** Resident memory; on Linux without the mapped pages of files. */
  memoryBytes: bytes,
  /** The container's limit, or the machine's memory. */
  memoryLimitBytes: bytes,
  uptimeMs: count,
  /** The kernel's boot id, which the containers of a host share. Omitted if the system has none. */
  kernelBoot: optional(text(1_024)),
  /** The clients connected now, not counting other servers. */
  clients: count,
  /** The same as `total_commands_processed` in INFO. At a slave, it includes commands that gateways have forwarded. */
  commands: count,
  /** The commands that clients have sent to this process. */
  clientCommands: count,
  /** The errors that clients got, by code, without redirects and internal retries. The most frequent code is first. */
  errors: namedCounts,
  /** Unknown commands, by lower-case name. They count as `ERR`, too. */
  unknownCommands: namedCounts,
  /** The calls of each built-in command that has any, as in INFO commandstats at the process's port for clients. */
  calls: optional(list(namedCount, COMMANDS_MAX)),
  /** The time from arrival to reply, for a sample of the reads at that port. */
  readDurations: optional(histogram),
  thread: optional(threadUsage),
  /** The port for clients of a coordination server's gateway. A slave's is part of its address. */
  gatewayPort: optional(integer(0, PORT_MAX)),
  /** Left out unless CLIENT PAUSE is in force. */
  pause: optional(pauseState),
  guards,
  /** The host names of peers for which DNS does not work. Omitted if there are none. */
  dns: optional(list(troubledName, NAMES_MAX)),
  /** Work over several partitions at the process's gateway. Omitted without a gateway, or with one partition. */
  transactions: optional(transactionCounts),
  /** The file system of the server's directory. Omitted if there is no directory, or it cannot be read. */
  disk: optional(record<Space>({ totalBytes: bytes, freeBytes: bytes, freeInodes: optional(bytes) })),
  /**
   * The size of the keys in the store, replicas included. Omitted without a disk. Only slaves report this field and the
   * following ones.
   */
  dataBytes: optional(bytes),
  /** How much the owned partitions count against `maxmemory`. Omitted if there is no bound. */
  usedBytes: optional(bytes),
  /** Whether `usedBytes` exceeds the slave's share with nothing to evict, so that writes get OOM. */
  isOutOfMemory: optional(flag),
  /** The records changed by committed entries, as owner or follower. */
  appliedRecords: optional(count),
  /** The records of flushed or wiped tables that are still to be deleted. */
  leftoverRecords: optional(count),
  /** Both are omitted with one partition. */
  rounds: optional(roundUsage),
  seals: optional(sealUsage),
  /** Scripts whose writes were rolled back after an error. */
  undoneScripts: optional(count),
  evictedKeys: optional(count),
  expiredKeys: optional(count),
  expiredFields: optional(count),
  /** The keys with a TTL in the partitions that the slave owns, as of their last checkpoints. Databases without any are left out. */
  expiring: optional(list(expiringKeys, DATABASES_MAX)),
  /** Keyspace hits and misses, as in INFO. */
  hits: optional(count),
  misses: optional(count),
  /** The mean time of a write to the log, with its fsync, in the last minute. Left out if there was none. */
  fsyncMs: optional(number(0, Number.MAX_VALUE)),
  fsyncDurations: optional(histogram),
  /** The time from arrival to commit, for the writes that the slave has sampled as owner. */
  writeDurations: optional(histogram),
  /**
   * How far the process's wall clock is ahead of the leader's; negative if it is behind. The leader adds this field.
   */
  clockOffsetMs: optional(number(-Number.MAX_VALUE, Number.MAX_VALUE)),
});
export type Usage = TypeOf<typeof usage>;

export const usageReport = {
  usage,
  /** When the report was sent, in milliseconds since 1970 by the sender's clock. */
  wallMs: number(-Number.MAX_VALUE, Number.MAX_VALUE),
};
export type UsageReport = RecordOf<typeof usageReport>;
