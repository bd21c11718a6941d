/** Two ways to detect writes at the source Redis during a migration's cut-over, when its writers should be stopped. */
import { counted } from '../../common/text/amounts.ts';
import { AbortedError } from '../../client/errors.ts';
import type { RemoteServer } from '../remote/server.ts';
import { LateWrites, type Removed, removedIn } from '../psync/late-writes.ts';
import { type Feed, offsetIn } from './replica.ts';

export interface Observation {
  readonly line: string;
  /** True for a definite write. False if the source gives no way to tell. */
  readonly isWrite: boolean;
}

export interface WriteDetector {
  /** Starts watching for writes. */
  begin(masters: readonly RemoteServer[]): Promise<void>;
  /**
   * Reports the first few writes since the last call. `isFenced` says that the masters were set to refuse writes
   * throughout.
   */
  observe(isFenced: boolean, signal: AbortSignal): Promise<readonly Observation[]>;
  end(): void;
}

/** Detects writes by reading the replication stream. */
export class StreamWriteDetector implements WriteDetector {
  readonly #feeds: readonly Feed[];
  /** Each source's counts of expired and evicted data, at the offset up to which its stream was read. */
  readonly #removed = new Map<Feed, Removed | undefined>();

  constructor(feeds: readonly Feed[]) {
    this.#feeds = feeds;
  }

  async begin(): Promise<void> {
    const begin = async (feed: Feed): Promise<void> => {
      const { spool } = feed.link;
      if (spool === undefined) return;
      spool.keptFrom = spool.end;
      spool.keptFrom = (await this.#advance(feed)).offset;
    };
    await Promise.all(this.#feeds.map(begin));
  }

  async observe(isFenced: boolean, signal: AbortSignal): Promise<readonly Observation[]> {
    return (await Promise.all(this.#feeds.map((feed) => this.#observe(feed, isFenced, signal)))).flat();
  }

  end(): void {
    for (const { link } of this.#feeds) if (link.spool !== undefined) link.spool.keptFrom = undefined;
  }

  async #observe(feed: Feed, isFenced: boolean, signal: AbortSignal): Promise<readonly Observation[]> {
    const { name } = feed.source;
    const { offset, bySource } = await this.#advance(feed);
    const late = await writesUpTo(offset, feed, signal);
    const writes = late
      .writes(bySource)
      .map((write) => ({ line: `${name} has done ${write}`, isWrite: true }));
    if (bySource !== undefined || isFenced || !late.hasRemovals) return writes;
    return [
      ...writes,
      { line: `${name} has removed data, and does not tell whether it had expired`, isWrite: false },
    ];
  }

  /**
   * The source's current offset, and what it has expired or evicted since the last call. A single INFO gives both for
   * the same instant.
   */
  async #advance(feed: Feed): Promise<{ offset: number; bySource: Removed | undefined }> {
    const info = await (await feed.source.server()).info();
    const before = this.#removed.get(feed);
    const now = removedIn(info);
    this.#removed.set(feed, now);
    // CONFIG RESETSTAT may have reset the counters.
    const isKnown = before && now && now.keys >= before.keys && now.fields >= before.fields;
    return {
      offset: offsetIn(info, feed),
      bySource: isKnown ? { keys: now.keys - before.keys, fields: now.fields - before.fields } : undefined,
    };
  }
}

async function writesUpTo(end: number, { link: { spool } }: Feed, signal: AbortSignal): Promise<LateWrites> {
  const late = new LateWrites();
  let at = spool?.keptFrom ?? end;
  if (spool === undefined || at >= end) return late;
  for await (const chunk of spool.readStream(at, signal)) {
    late.push(chunk.subarray(0, end - at));
    at += chunk.length;
    if (at >= end) break;
  }
  if (signal.aborted) throw new AbortedError(true);
  spool.keptFrom = end;
  return late;
}

type Counted = Pick<RemoteServer, 'name' | 'info'>;

interface ChangeCount {
  /** NaN if the server does not report the count. */
  readonly changes: number;
  readonly savedAt: string | undefined;
  /** False before Redis 7, where scripts can write despite `min-replicas-to-write` (the fence). */
  readonly obeysFence: boolean;
}

/**
 * Detects writes from `rdb_changes_since_last_save`, when there is no replication stream. Expiry does not raise this
 * counter, but some reads do, so it is ignored while the source is reliably fenced.
 */
export class CountWriteDetector implements WriteDetector {
  #counts = new Map<Counted, ChangeCount>();

  async begin(masters: readonly Counted[]): Promise<void> {
    this.#counts = await countsAt(masters);
  }

  async observe(isFenced: boolean): Promise<readonly Observation[]> {
    const before = this.#counts;
    this.#counts = await countsAt([...before.keys()]);
    return [...this.#counts].flatMap(([server, now]) =>
      isFenced && now.obeysFence ? [] : (observationOf(server, before.get(server) ?? now, now) ?? []),
    );
  }

  end(): void {
    this.#counts.clear();
  }
}

function observationOf({ name }: Counted, before: ChangeCount, now: ChangeCount): Observation | undefined {
  const changes = now.changes - before.changes;
  if (changes > 0)
    return { line: `${name} has made ${counted(changes, 'change', 'changes')}`, isWrite: true };
  if (Number.isNaN(changes)) return { line: `${name} does not count its changes in INFO`, isWrite: false };
  if (changes === 0 && now.savedAt === before.savedAt) return undefined;
  return { line: `${name} has just saved a dump, which resets its count of changes`, isWrite: false };
}

async function countsAt(servers: readonly Counted[]): Promise<Map<Counted, ChangeCount>> {
  const countAt = async (server: Counted): Promise<[Counted, ChangeCount]> => {
    const info = await server.info();
    const count = {
      changes: Number(info.get('rdb_changes_since_last_save')),
      savedAt: info.get('rdb_last_save_time'),
      obeysFence: Number.parseInt(info.get('redis_version') ?? '', 10) >= 7,
    };
    return [server, count];
  };
  return new Map(await Promise.all(servers.map(countAt)));
}
