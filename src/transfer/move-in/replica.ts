/**
 * Moves data in by acting as a Redis replica (PSYNC). For each source, a `PsyncLink` writes the replication data to
 * local files (the spool), and an `Applier` applies them to the cluster.
 *
 * `receive` runs the links, and `run` the appliers. They are separate because the links stay open for a while after the
 * cut-over.
 */
import type { Context } from '../context.ts';
import { AbortedError } from '../../client/errors.ts';
import { Applier } from '../apply/applier.ts';
import { offsetAt } from '../apply/positions.ts';
import { MoveApi } from '../cluster/move-api.ts';
import { moveError } from '../move-error.ts';
import { ConditionVariable } from '../condition.ts';
import type { Mover } from '../move/plan.ts';
import { firstOf, unlessAborted } from '../tasks.ts';
import type { MoveProgress } from '../move/progress.ts';
import { PsyncLink } from '../psync/link.ts';
import type { RemoteServer } from '../remote/server.ts';
import { replicationIn, type Source, type Sources, withoutReply } from '../remote/sources.ts';
import { Lag } from '../psync/lag.ts';
import { RestartError } from '../psync/restart.ts';
import { SourceSpool } from '../spool/source-spool.ts';
import { sourceFolderOf, type Spool } from '../spool/spool.ts';
import type { MoveRecord } from '../spool/records.ts';
import { keysInAll, keyspaceOf } from '../remote/keyspace.ts';
import { SourceCopier } from './source-copier.ts';

/** How often a source is asked for its offset. The lag is overestimated by up to this interval. */
const SAMPLE_MS = 200;
const SAMPLES_PER_SLOT_CHECK = 5;

/** The maximum number of refused command names that are reported. */
const REFUSALS_MAX = 32;

const PHASES = ['receiving', 'checking', 'copying', 'following'] as const;

export interface ReplicaDeps {
  readonly context: Context;
  readonly sources: Sources;
  readonly spool: Spool;
  readonly say: (line: string) => void;
}

/** The state of one source. */
export interface Feed {
  readonly source: Source;
  readonly link: PsyncLink;
  readonly lag: Lag;
  /** Whether an earlier run has applied part of this source's dump. */
  readonly isBegun: boolean;
  readonly keysInAll: number;
  applier?: Applier;
}

export class PsyncReplica implements Mover {
  readonly feeds: readonly Feed[];
  readonly #deps: ReplicaDeps;
  readonly #record: MoveRecord;
  readonly #commits = new ConditionVariable();
  /** The reason why Piazza refused a command, keyed by command name. */
  readonly #refusals = new Map<string, string>();
  #running = AbortSignal.abort();
  #hasBadDump = false;

  /** `isNew` means that no earlier run of this move has requested a dump. */
  static async open(deps: ReplicaDeps, record: MoveRecord, isNew: boolean): Promise<PsyncReplica> {
    const { context, sources, spool, say } = deps;
    const { world } = context;
    const api = await MoveApi.open(context);
    const feedOf = async (source: Source, index: number): Promise<Feed> => {
      const server = await source.server();
      await expectOffset(server);
      const folder = sourceFolderOf(spool, record.id, index);
      const kept = await SourceSpool.open(folder, source.name);
      if (kept === undefined && !isNew)
        throw new RestartError(`the last start has left no usable dump of ${source.name}`);
      const appliedOffsets = isNew ? [] : await api.appliedOffsets(record.id, `${index}`);
      const appliedOffset = offsetAt(Math.max(0, ...appliedOffsets)) ?? 0;
      const link = new PsyncLink({ source, folder, appliedOffset, world, say }, kept);
      return {
        source,
        link,
        lag: new Lag(world.monotonicMs()),
        isBegun: appliedOffsets.some((offset) => offset > 0),
        keysInAll: keysInAll(await keyspaceOf(server)),
      };
    };
    return new PsyncReplica(deps, record, await Promise.all(sources.all.map(feedOf)));
  }

  private constructor(deps: ReplicaDeps, record: MoveRecord, feeds: readonly Feed[]) {
    this.#deps = deps;
    this.#record = record;
    this.feeds = feeds;
  }

  /** Progress in the phase of the slowest source. For a source that is past that phase, all keys count as done. */
  get progress(): MoveProgress {
    const nowMs = this.#deps.context.world.monotonicMs();
    const phase = PHASES.find((one) => this.feeds.some((feed) => phaseOf(feed) === one)) ?? 'following';
    const sum = (count: (feed: Feed) => number): number =>
      this.feeds.reduce((all, feed) => all + count(feed), 0);
    const lags = this.feeds.map(({ lag, applier }) => lag.at(nowMs, applier?.progress.offset ?? -1));
    return {
      phase,
      keys: sum((feed) => (phaseOf(feed) === phase ? (feed.applier?.progress.keys ?? 0) : feed.keysInAll)),
      keysInAll: sum((feed) => feed.keysInAll),
      lagMs: phase === 'following' ? Math.max(...lags) : undefined,
    };
  }

  /**
   * Whether the next run can reuse the spool. False if a dump is incomplete, or failed validation (a fresh dump may
   * pass).
   */
  get isResumable(): boolean {
    return !this.#hasBadDump && this.feeds.every(({ link }) => link.spool?.hasWholeDump === true);
  }

  /** The number of commands and transactions that were split across partitions in this run. */
  get divided(): number {
    return this.feeds.reduce((all, { applier }) => all + (applier?.progress.divided ?? 0), 0);
  }

  /**
   * A warning for each replicated command that Piazza refused in this run. The affected keys were copied from the
   * source instead, but applications that send these commands after the cut-over would get errors.
   */
  get refusals(): readonly string[] {
    return [...this.#refusals.values()];
  }

  receive(signal: AbortSignal): Promise<void> {
    const links = this.feeds.map(
      ({ link }) =>
        (stop: AbortSignal) =>
          link.run(stop),
    );
    return firstOf(signal, [
      ...links,
      ...this.feeds.map((feed) => (stop: AbortSignal) => this.#watch(feed, stop)),
    ]);
  }

  run(signal: AbortSignal): Promise<void> {
    this.#running = signal;
    return firstOf(
      signal,
      this.feeds.map((feed) => (stop: AbortSignal) => this.#apply(feed, stop)),
    );
  }

  async catchUp(): Promise<void> {
    const reach = async (feed: Feed): Promise<void> => {
      const offset = await offsetOf(feed);
      const isReached = (): boolean => (feed.applier?.progress.offset ?? -1) >= offset;
      if (!(await this.#commits.until(isReached, this.#running))) throw new AbortedError(true);
    };
    await Promise.all(this.feeds.map(reach));
  }

  async finish(): Promise<void> {
    await this.catchUp();
    const isWhole = (): boolean => this.feeds.every(({ applier }) => applier?.staleKeys === 0);
    if (!(await this.#commits.until(isWhole, this.#running))) throw new AbortedError(true);
  }

  async #apply(feed: Feed, signal: AbortSignal): Promise<void> {
    const { link } = feed;
    const spool = await link.untilSpool(signal);
    if (spool === undefined) return;
    const { context, say } = this.#deps;
    const moveId = this.#record.id;
    const index = this.feeds.indexOf(feed);
    const replicationId = (): string => spool.replicationId;
    const applier = new Applier(context, spool, {
      moveId,
      source: index,
      copier: new SourceCopier({ context, source: feed.source, moveId, index, replicationId, say }),
      onRefusal: (name, why) => this.#onRefusal(name, why),
      sources: this.feeds.length,
      skip: this.#record.skip,
      format: this.#record.format,
      onCommit: () => {
        link.acknowledge(applier.progress.offset ?? 0);
        this.#commits.notify();
      },
    });
    feed.applier = applier;
    const end = await applier.run(signal);
    if (end.kind === 'flushed') throw new RestartError(`${spool.name} has done ${end.command}`);
    if (end.kind !== 'failed') return;
    this.#hasBadDump = !feed.isBegun && applier.progress.phase === 'checking';
    throw moveError(end.why);
  }

  #onRefusal(name: string, why: string): void {
    if (this.#refusals.has(name) || this.#refusals.size >= REFUSALS_MAX) return;
    this.#refusals.set(name, why);
    this.#deps.say(`copying keys from the source, since ${why}`);
  }

  async #watch(feed: Feed, signal: AbortSignal): Promise<void> {
    const { context, sources } = this.#deps;
    for (let round = 1; !signal.aborted; round += 1) {
      const askedMs = context.world.monotonicMs();
      const offset = await unlessAborted(offsetOf(feed), signal).catch(withoutReply);
      if (offset !== undefined) feed.lag.add(askedMs, offset);
      if (offset === undefined || round % SAMPLES_PER_SLOT_CHECK === 0)
        await unlessAborted(sources.locate(feed.source), signal).catch((error: unknown) => {
          if (!signal.aborted) throw error;
        });
      await context.world.sleep(SAMPLE_MS, signal);
    }
  }
}

function phaseOf({ link, applier }: Feed): (typeof PHASES)[number] {
  if (link.spool?.resumePoint !== undefined) return 'following';
  return link.spool?.hasWholeDump === true ? (applier?.progress.phase ?? 'checking') : 'receiving';
}

const offsetOf = async (feed: Feed): Promise<number> =>
  offsetIn(await (await feed.source.server()).info('replication'), feed);

/**
 * The replication offset in the source's INFO. Throws if the replication id differs from the spool's, since the offsets
 * are then not comparable.
 */
export function offsetIn(info: ReadonlyMap<string, string>, { source, link }: Feed): number {
  const { id, offset } = replicationIn(info, source.name);
  if (id !== link.spool?.replicationId) throw moveError(`the move is not linked to ${source.name}`);
  return offset;
}

/** Throws if the source hides its replication offset, which is needed to tell when everything is copied. */
async function expectOffset(server: RemoteServer): Promise<void> {
  if (!(await server.info('replication')).has('master_repl_offset'))
    throw new RestartError(`${server.name} does not tell its replication offset`, true);
}
