/** Gathers a slave's usage statistics for its reports (`common/message/usage.ts`). The counting is done elsewhere. */
import { now, wallNow } from '../../common/io/clock.ts';
import type { DnsCacheFile } from '../../common/io/dns-cache-file.ts';
import type { Log } from '../../common/io/log.ts';
import { counted } from '../../common/text/amounts.ts';
import { resourcesOf } from '../../common/io/resources.ts';
import { ThreadMeter } from '../../common/io/thread-meter.ts';
import { type Usage, USAGE_EVERY_MS, type UsageReport } from '../../common/message/usage.ts';
import type { DurableStore } from '../../storage/io/durable-store.ts';
import { after, LONG_AGO } from '../../common/time.ts';
import type { OwnStats } from '../../gateway/io/port.ts';
import { RecentMean } from '../control/recent-mean.ts';
import type { ClientServer } from './client-server.ts';
import type { MachineRunner } from './machine-runner.ts';
import { expiringKeysOf } from '../serving/scans/keyspace-stats.ts';
import { leftoverRecordsOf } from '../replication/leftovers.ts';

interface Sources {
  readonly dir: string;
  readonly log: Log;
  readonly names: Pick<DnsCacheFile, 'troubles'>;
  readonly store: DurableStore;
  readonly runner: MachineRunner;
  readonly clients: ClientServer;
  readonly control: { tell(message: UsageReport & { readonly kind: 'usage' }): void };
}

export class UsageMeter {
  readonly #sources: Sources;
  readonly #fsync = new RecentMean(now());
  readonly #thread = new ThreadMeter();
  #reportedAt = LONG_AGO;
  #resyncs = { partial: 0, full: 0 };

  constructor(sources: Sources) {
    this.#sources = sources;
  }

  get stats(): OwnStats {
    const { runner, clients } = this.#sources;
    return { slave: runner.state.config.self.slave, usage: this.#usage, gateway: clients.counters };
  }

  get #usage(): Usage {
    const { dir, store, runner, clients, names } = this.#sources;
    const { expiredKeys, expiredFields, hits, misses, evictedKeys, appliedRecords, heldBytes, samples } =
      runner.state.host;
    const { share } = runner.state;
    const usage = {
      ...clients.usage,
      ...clients.commands.rounds.usage,
      thread: this.#thread.usage,
      guards: clients.guards,
      dns: names.troubles,
      expiredKeys,
      expiredFields,
      expiring: expiringKeysOf(runner.state, wallNow()),
      hits,
      misses,
      evictedKeys,
      appliedRecords,
      undoneScripts: runner.state.config.scripts.undone.count,
      leftoverRecords: leftoverRecordsOf(runner.state.replicas),
      ...(share && { usedBytes: share.usedBytes, isOutOfMemory: share.excessBytes > 0 && !share.canFree }),
      writeDurations: samples.durations,
    };
    const { tablesBytes } = store;
    if (tablesBytes === undefined) return { ...usage, ...resourcesOf(undefined) };
    return {
      ...usage,
      ...resourcesOf(dir),
      dataBytes: tablesBytes + heldBytes,
      fsyncMs: this.#fsync.of(runner.logCommits, now()),
      fsyncDurations: runner.logCommits,
    };
  }

  report(): void {
    this.#reportedAt = now();
    this.#logResyncs();
    this.#sources.control.tell({ kind: 'usage', usage: this.#usage, wallMs: wallNow() });
  }

  #logResyncs(): void {
    const { resyncs } = this.#sources.runner.state.host;
    for (const kind of ['partial', 'full'] as const) {
      const count = resyncs[kind] - this.#resyncs[kind];
      if (count > 0)
        this.#sources.log.info(`began ${counted(count, `${kind} resync`, `${kind} resyncs`)} of a replica`);
    }
    this.#resyncs = { ...resyncs };
  }

  reportIfDue(): void {
    if (now() >= after(this.#reportedAt, USAGE_EVERY_MS)) this.report();
  }
}
