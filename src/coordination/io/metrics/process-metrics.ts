/**
 * Per-process metrics. A coordination server exports its own, even when there is no leader. A `slave-server` has no
 * HTTP port, so the leader exports the values that the slave reports, under the same metric names.
 */
import type { Usage } from '../../../common/message/usage.ts';
import type { Metric, Series, Table } from './registry.ts';

export interface Process {
  /** The slave's id, or undefined for a coordination server. */
  readonly slave: string | undefined;
  readonly version: string | undefined;
  readonly usage: Usage;
}

type Read = Metric<readonly Process[]>['read'];

/** Error codes that are exported even at 0, since Prometheus sees no increase in the first value of a series. */
export const ALERTED_CODES = ['CLUSTERDOWN', 'CROSSSLOT', 'NOSPACE', 'UNCERTAIN'];

const each =
  (read: (usage: Usage) => Series[1]): Read =>
  (processes) =>
    processes.map(({ slave, usage }) => [{ slave }, read(usage)]);

function errorsOf({ slave, usage }: Process): readonly Series[] {
  const counts = new Map(ALERTED_CODES.map((code) => [code, 0]));
  for (const { name, count } of usage.errors) counts.set(name, (counts.get(name) ?? 0) + count);
  return Array.from(counts, ([code, count]) => [{ slave, code }, count]);
}

export const processTable: Table<readonly Process[]> = {
  build_info: {
    kind: 'gauge',
    help: 'Always 1; the label has the version of Piazza',
    read: (processes) => processes.map(({ slave, version }) => [{ slave, version }, 1]),
  },
  memory_bytes: {
    kind: 'gauge',
    help: 'Resident memory, without the cached pages of files, which the system can drop',
    read: each(({ memoryBytes }) => memoryBytes),
  },
  memory_limit_bytes: {
    kind: 'gauge',
    help: 'Memory limit of the container, or the memory of the machine',
    read: each(({ memoryLimitBytes }) => memoryLimitBytes),
  },
  disk_free_bytes: {
    kind: 'gauge',
    help: 'Available space on the file system of the data directory',
    read: each(({ disk }) => disk?.freeBytes),
  },
  disk_size_bytes: {
    kind: 'gauge',
    help: 'Size of the file system of the data directory',
    read: each(({ disk }) => disk?.totalBytes),
  },
  data_bytes: {
    kind: 'gauge',
    help: 'Size of the stored keys and values, replicas included, without the write-ahead log',
    read: each(({ dataBytes }) => dataBytes),
  },
  connected_clients: {
    kind: 'gauge',
    help: 'Client connections, without those of other servers',
    read: each(({ clients }) => clients),
  },
  commands_processed_total: {
    kind: 'counter',
    help: 'Commands processed, including those that other servers forwarded',
    read: each(({ commands }) => commands),
  },
  error_replies_total: {
    kind: 'counter',
    help: 'Error replies by code, as in INFO errorstats',
    read: (processes) => processes.flatMap(errorsOf),
  },
  evicted_keys_total: { kind: 'counter', help: 'Keys evicted', read: each(({ evictedKeys }) => evictedKeys) },
  expired_keys_total: {
    kind: 'counter',
    help: 'Keys removed because their time to live was over',
    read: each(({ expiredKeys }) => expiredKeys),
  },
  transactions_committed_total: {
    kind: 'counter',
    help: 'Cross-partition transactions that this gateway has committed',
    read: each(({ transactions }) => transactions?.committed),
  },
  transactions_read_total: {
    kind: 'counter',
    help: 'Cross-partition reads that this gateway has answered without locks',
    read: each(({ transactions }) => transactions?.read),
  },
  transactions_recovered_total: {
    kind: 'counter',
    help: 'Cross-partition transactions whose old locks this gateway has ended',
    read: each(({ transactions }) => transactions?.recovered),
  },
  transaction_conflicts_total: {
    kind: 'counter',
    help: 'Attempts at cross-partition transactions that met a lock or a concurrent write',
    read: each(({ transactions }) => transactions?.conflicts),
  },
  transaction_copied_bytes_total: {
    kind: 'counter',
    help: 'Size of the values that transactions have copied between partitions',
    read: each(({ transactions }) => transactions?.copiedBytes),
  },
  old_locks: {
    kind: 'gauge',
    help: 'Locks of cross-partition transactions that have outlived their time, at their owner',
    read: each(({ locks }) => locks?.old),
  },
  old_lock_age_seconds: {
    kind: 'gauge',
    help: 'Age of the oldest lock that has outlived its time; 0 if there is none',
    read: each(({ locks }) => locks && locks.oldestMs / 1_000),
  },
  write_duration_seconds: {
    kind: 'histogram',
    help: 'Latency of writes at their owner, from arrival until replicated and committed; one is sampled every 50 ms at most',
    read: each(({ writeDurations }) => writeDurations),
  },
  fsync_duration_seconds: {
    kind: 'histogram',
    help: 'Latency of commits to the write-ahead log, with the fsync if --durability is fsync',
    read: each(({ fsyncDurations }) => fsyncDurations),
  },
};
