/**
 * Per-process metrics. A coordination server exports its own, even when there is no leader. A `slave-server` has no
 * HTTP port, so the leader exports the values that the slave reports, under the same metric names.
 */
import type { Usage } from '../../../common/message/usage.ts';
import { causeOf } from '../../../common/text/round-time.ts';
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

const callsOf = ({ slave, usage: { calls = [] } }: Process): readonly Series[] =>
  calls.map(({ name, count }) => [{ slave, command: name }, count]);

function slowestRoundOf({ slave, usage }: Process): readonly Series[] {
  const slowest = usage.rounds?.slowest;
  return slowest === undefined ? [] : [[{ slave, cause: causeOf(slowest) }, slowest.ms / 1_000]];
}

export const processTable: Table<readonly Process[]> = {
  build_info: {
    kind: 'gauge',
    help: 'Always 1; the label has the version of Piazza',
    read: (processes) => processes.map(({ slave, version }) => [{ slave, version }, 1]),
  },
  cpu_seconds_total: {
    kind: 'counter',
    help: 'Processor time of the process, in all its threads',
    read: each(({ thread }) => thread && thread.processMs / 1_000),
  },
  thread_cpu_seconds_total: {
    kind: 'counter',
    help: 'Processor time of the one thread that runs commands',
    read: each(({ thread }) => thread && thread.processorMs / 1_000),
  },
  thread_busy_seconds_total: {
    kind: 'counter',
    help: 'Time in which the thread that runs commands was not idle; a rate of 1 means that it is saturated',
    read: each(({ thread }) => thread && thread.busyMs / 1_000),
  },
  event_loop_delay_seconds: {
    kind: 'histogram',
    help: 'How late the thread that runs commands comes to a timer; sampled four times a second',
    read: each(({ thread }) => thread?.delays),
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
  command_calls_total: {
    kind: 'counter',
    help: 'Calls by command, as in INFO commandstats; a slave-server includes those that gateways forwarded',
    read: (processes) => processes.flatMap(callsOf),
  },
  error_replies_total: {
    kind: 'counter',
    help: 'Errors that clients got, by code; without redirects, and without what servers and tools retry by themselves',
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
    help: 'Commands and transactions that this gateway has had committed in rounds',
    read: each(({ transactions }) => transactions?.committed),
  },
  transactions_read_total: {
    kind: 'counter',
    help: 'Reads over several partitions, alone or in a pipeline, that this gateway has answered',
    read: each(({ transactions }) => transactions?.read),
  },
  transaction_conflicts_total: {
    kind: 'counter',
    help: 'Times that reads over several partitions met a concurrent write, and were repeated in a round',
    read: each(({ transactions }) => transactions?.conflicts),
  },
  rounds_total: {
    kind: 'counter',
    help: 'Rounds that this slave has completed as the owner of partition 0',
    read: each(({ rounds }) => rounds?.completed),
  },
  rounds_abandoned_total: {
    kind: 'counter',
    help: 'Rounds that this slave has given up, because of a silent slave or a limit',
    read: each(({ rounds }) => rounds?.abandoned),
  },
  round_jobs_total: {
    kind: 'counter',
    help: 'Pipelines, transactions and single commands in the completed rounds',
    read: each(({ rounds }) => rounds?.jobs),
  },
  round_age_seconds: {
    kind: 'gauge',
    help: 'Age of the running round, with its abandoned tries; 0 if there is none',
    read: each(({ rounds }) => rounds && (rounds.running?.ms ?? 0) / 1_000),
  },
  slowest_round_seconds: {
    kind: 'gauge',
    help: 'Time of the slowest round of the last ten minutes, if it was slow; the label names what held it up',
    read: (processes) => processes.flatMap(slowestRoundOf),
  },
  old_locks: {
    kind: 'gauge',
    help: 'Seals of rounds that have lasted for a second, at their owner',
    read: each(({ seals }) => seals?.old),
  },
  old_lock_age_seconds: {
    kind: 'gauge',
    help: 'Age of the oldest seal that has lasted for a second; 0 if there is none',
    read: each(({ seals }) => seals && seals.oldestMs / 1_000),
  },
  read_duration_seconds: {
    kind: 'histogram',
    help: 'Latency of reads at this gateway or slave, from arrival to reply; one in 17 is sampled',
    read: each(({ readDurations }) => readDurations),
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
