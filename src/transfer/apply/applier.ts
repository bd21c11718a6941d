/**
 * Applies one source's spool (the local copy of what that Redis has replicated) to Piazza: first the dump, then the
 * replication stream for as long as it grows.
 *
 *     spool ─► `dump-passes.ts`, `stream-reader.ts` ─► `partition-queues.ts` ─► `batch-sender.ts` ─► PIAZZA APPLY
 *
 * The applier stores no state itself. Each partition stores an *applied offset*: how much of the spool it has
 * committed. At each start the applier reads the spool from its *resume point*, the offset up to which it has been
 * trimmed, and skips what the applied offsets cover.
 *
 * Invariant: the resume point is at or below all applied offsets. So an applied offset below it shows that a partition has lost its data.
 */
import { setMaxListeners } from 'node:events';

import { isLibraryNotFound } from '../../redis/frontend/scripting/libraries.ts';
import { EMPTY } from '../../common/util/empty.ts';
import { isKeyword } from '../../redis/resp/parse/keyword.ts';
import { newReader, newSkimmingReader } from '../files/dump-file.ts';
import type { Context } from '../context.ts';
import { PiazzaError, RefusedError } from '../../client/errors.ts';
import type { Args } from '../../client/args.ts';
import { MoveApi } from '../cluster/move-api.ts';
import { type IsSkipped, skipping, skippingIndexes } from '../skipped-keys.ts';
import { ApplyError } from './apply-error.ts';
import { limitsFor, PartitionQueues, type QueueLimits } from './partition-queues.ts';
import { offsetAt, positionInStream, type ResumePoint } from './positions.ts';
import type { ApplyEnd, ApplyProgress } from './progress.ts';
import { sweepBytesFor } from './slot-order.ts';
import { StaleKeys } from './stale-keys.ts';
import { type Pause, type StreamDeps, ReplicationStreamReader } from './stream-reader.ts';
import { BatchSender } from './batch-sender.ts';
import { type DumpDeps, DumpPass } from './dump-passes.ts';
import { FIRST_FORMAT, type SpoolFormat } from '../spool/records.ts';
import { numberSetting } from '../cluster/number-setting.ts';
import type { SpoolReader } from './spool-reader.ts';
import { type KeyCopier, StaleRounds } from './stale-rounds.ts';

export interface ApplyOptions {
  readonly moveId: string;
  /** The index of this source, and the number of sources. All sources share one memory budget. */
  readonly source: number;
  readonly sources: number;
  /** Patterns of keys to leave out, as in KEYS. */
  readonly skip: readonly string[];
  readonly copier: KeyCopier;
  readonly onRefusal: StreamDeps['onRefusal'];
  /** Called when `progress.offset` has grown, or stale keys were copied. */
  readonly onCommit?: () => void;
  /** By default, derived from the numbers of partitions and sources. */
  readonly limits?: QueueLimits;
  /** The size of `SlotOrder`'s sorting window, in bytes. Must not change across restarts. */
  readonly sweepBytes?: number;
  /**
   * The spool's format version. It decides which commands are generated for a dump record. Progress in the dump is
   * saved as a count of commands, so a resumed run must generate the same commands.
   */
  readonly format?: SpoolFormat;
}

/** How often to check whether idle partitions need their applied offsets advanced, and how often to trim the spool. */
const TICK_MS = 50;
const RELEASE_MS = 1_000;

/** The minimum timeout of a batch, which may queue behind megabytes of other batches, perhaps on a slow disk. */
const BATCH_MS = 30_000;

const NO_COUNTS = { dumpBytes: 0, keys: 0, commands: 0, divided: 0, skipped: 0 };

/** An applier can be run only once. */
export class Applier {
  readonly #context: Context;
  readonly #spool: SpoolReader;
  readonly #options: ApplyOptions;
  readonly #isSkipped: IsSkipped;
  /** Each master of a Redis Cluster has all search indexes, so they are taken from the first source alone. */
  readonly #isIndexSkipped: IsSkipped | undefined;
  /** Aborted with the first failure as its reason. */
  readonly #halt = new AbortController();
  readonly #stale = new StaleKeys();
  readonly #rounds: StaleRounds;
  #isChecked: boolean;
  #dump: DumpPass | undefined;
  #stream: ReplicationStreamReader | undefined;
  #offset: number | undefined;

  constructor(context: Context, spool: SpoolReader, options: ApplyOptions) {
    const { signal } = this.#halt;
    // Each batch that waits to be retried listens to this signal.
    setMaxListeners(0, signal);
    this.#context = { ...context, call: { signal, timeoutMs: Math.max(context.call.timeoutMs, BATCH_MS) } };
    this.#spool = spool;
    this.#options = options;
    this.#isSkipped = skipping(options.skip);
    this.#isIndexSkipped = options.source === 0 ? skippingIndexes(options.skip) : undefined;
    this.#isChecked = spool.resumePoint !== undefined;
    const { copier } = options;
    this.#rounds = new StaleRounds({ stale: this.#stale, spool, copier, world: context.world, signal });
  }

  get progress(): ApplyProgress {
    const { dumpBytes, keys, skipped: keysSkipped } = this.#dump?.counts ?? NO_COUNTS;
    const { commands, divided, skipped } = this.#stream?.counts ?? NO_COUNTS;
    const offset = this.#offset;
    const phase = offset !== undefined ? 'following' : this.#isChecked ? 'copying' : 'checking';
    return { phase, dumpBytes, offset, keys, commands, divided, skipped: keysSkipped + skipped };
  }

  /**
   * The number of stale keys: keys that must be copied from the source because a command on them was not applied. They
   * may be incomplete at the target, regardless of `progress.offset`.
   */
  get staleKeys(): number {
    return this.#stale.size;
  }

  /** Runs until the signal aborts or the applier cannot continue. Rejects only on an error from the spool, or a bug. */
  async run(signal: AbortSignal): Promise<ApplyEnd> {
    const stop = (): void => this.#halt.abort(STOPPED);
    signal.addEventListener('abort', stop);
    if (signal.aborted) stop();
    await this.#apply().catch((error: unknown) => this.#halt.abort(error));
    signal.removeEventListener('abort', stop);
    const reason: unknown = this.#halt.signal.reason;
    if (reason instanceof Ended) return reason.end;
    if (!(reason instanceof ApplyError || reason instanceof PiazzaError)) throw reason;
    return { kind: 'failed', why: `cannot apply what ${this.#spool.name} has sent: ${reason.message}` };
  }

  /** Runs until the applier is halted, or throws. */
  async #apply(): Promise<void> {
    const api = await MoveApi.open(this.#context);
    const { resumePoint } = this.#spool;
    const sender = await this.#senderTo(api, resumePoint);
    const from = resumePoint ?? (await this.#copyDump(api, sender));
    this.#stale.add(await this.#spool.staleKeys(), from.offset, from.offset);
    const stream = (this.#stream = new ReplicationStreamReader(from, {
      queues: sender.queues,
      stale: this.#stale,
      isSkipped: this.#isSkipped,
      isIndexSkipped: this.#isIndexSkipped,
      canSwap: api.canSwap,
      together: api.together,
      onRefusal: this.#options.onRefusal,
    }));
    const tasks = [
      this.#follow(api, sender, stream),
      this.#keepHouse(sender, stream),
      this.#rounds.keep(sender),
      this.#rounds.copy(sender, stream, () => {
        this.#noteCommitted(sender.queues);
        this.#options.onCommit?.();
      }),
    ];
    await Promise.all(tasks.map((task) => task.catch((error: unknown) => this.#halt.abort(error))));
  }

  async #senderTo(api: MoveApi, resumePoint: ResumePoint | undefined): Promise<BatchSender> {
    const { moveId: id, sources, limits = limitsFor(api.partitions, sources) } = this.#options;
    const source = `${this.#options.source}`;
    const position = resumePoint === undefined ? 0 : positionInStream(resumePoint.offset);
    const queues = new PartitionQueues(await api.appliedOffsets(id, source), position, limits);
    return new BatchSender(queues, {
      api,
      id,
      source,
      signal: this.#halt.signal,
      nowMs: () => this.#context.world.monotonicMs(),
      isHeld: () => !this.#rounds.isDurable,
      onReply: () => this.#noteCommitted(queues),
      onRefused: (batch, index, error) => this.#stream?.onRefused(batch, index, error) === true,
      onFailure: (error) => this.#halt.abort(error),
    });
  }

  async #copyDump(api: MoveApi, sender: BatchSender): Promise<ResumePoint> {
    const databases = await numberSetting(this.#context, 'databases');
    const { sources, sweepBytes = sweepBytesFor(api.partitions, sources) } = this.#options;
    const { signal } = this.#halt;
    const splitsHeavy = this.#options.format !== FIRST_FORMAT;
    const deps = {
      spool: this.#spool,
      signal,
      isSkipped: this.#isSkipped,
      isIndexSkipped: this.#isIndexSkipped,
      partitions: api.partitions,
      together: api.together,
      databases,
      sweepBytes,
      splitsHeavy,
    };
    // If any offset is applied, an earlier run has already checked the dump.
    if (sender.queues.appliedOffsetMax === 0) await this.#checkDump(deps);
    this.#isChecked = true;
    this.#dump = new DumpPass(deps, newReader());
    const database = await this.#dump.copy(sender, (text) =>
      this.#changeFunctions(api, ['LOAD', 'REPLACE', text]),
    );
    return { offset: this.#spool.dumpOffset, database };
  }

  /**
   * Validates the dump, first with a fast reader that only skims values. That reader mistakes a long string of packed
   * items for one oversized item, so any refusal is checked again by a full read.
   */
  async #checkDump(deps: DumpDeps): Promise<void> {
    this.#dump = new DumpPass(deps, newSkimmingReader());
    if ((await this.#dump.check()) === undefined) return;
    this.#dump = new DumpPass(deps, newReader());
    const refusal = await this.#dump.check();
    if (refusal !== undefined) throw refusal;
  }

  async #follow(api: MoveApi, sender: BatchSender, stream: ReplicationStreamReader): Promise<void> {
    const { signal } = this.#halt;
    this.#noteCommitted(sender.queues);
    for await (const chunk of this.#spool.readStream(stream.point.offset, signal)) {
      signal.throwIfAborted();
      stream.push(chunk);
      for (let pause = stream.read(); pause.kind !== 'hungry'; pause = stream.read())
        await this.#onPause(pause, api, sender);
      await this.#rounds.untilDurable();
      sender.sendDue();
      this.#noteCommitted(sender.queues);
    }
    this.#halt.abort(new ApplyError('its spool has ended'));
  }

  async #onPause(pause: Pause, api: MoveApi, sender: BatchSender): Promise<void> {
    if (pause.kind === 'flushed') throw new Ended(pause);
    if (pause.kind === 'unknown')
      return pause.onKeys(await this.#options.copier.keysOf(pause.args, this.#halt.signal));
    await this.#rounds.untilDurable();
    await (pause.kind === 'functions' ? this.#onFunctions(api, sender, pause.commands) : sender.untilRoom());
  }

  /** Advances the applied offsets of idle partitions, and lets the spool delete what lies below all applied offsets. */
  async #keepHouse(sender: BatchSender, stream: ReplicationStreamReader): Promise<void> {
    const { world, call } = this.#context;
    let released = this.#spool.resumePoint;
    let next = stream.point;
    let releasedAtMs = -Infinity;
    for (; !call.signal.aborted; await world.sleep(TICK_MS, call.signal)) {
      sender.sendDue();
      if (next.offset === released?.offset) next = stream.point;
      const isDue = next.offset !== released?.offset && world.monotonicMs() >= releasedAtMs + RELEASE_MS;
      if (!isDue || !this.#rounds.isDurable || sender.queues.appliedOffsetMin < positionInStream(next.offset))
        continue;
      await this.#spool.release(next);
      released = next;
      releasedAtMs = world.monotonicMs();
    }
  }

  /**
   * Runs FUNCTION commands from the stream. Waits for all applied offsets to catch up first, so that a restart repeats
   * at most these commands, and no earlier ones.
   */
  async #onFunctions(
    api: MoveApi,
    sender: BatchSender,
    commands: readonly (readonly Buffer[])[],
  ): Promise<void> {
    await sender.untilSettled();
    for (const args of commands) await this.#changeFunctions(api, repeatable(args));
  }

  async #changeFunctions(api: MoveApi, args: Args): Promise<void> {
    try {
      await api.changeFunctions(this.#options.moveId, args);
    } catch (error) {
      if (!(error instanceof RefusedError)) throw error;
      // An earlier attempt has already deleted the library.
      if (isLibraryNotFound(error)) return;
      throw new ApplyError(`Piazza refuses FUNCTION ${String(args[0]).toUpperCase()}: ${error.message}`);
    }
  }

  #noteCommitted({ committed }: PartitionQueues): void {
    this.#rounds.notify();
    const applied = offsetAt(committed);
    const offset = applied === undefined ? undefined : Math.min(applied, this.#stale.since);
    if (offset === this.#offset) return;
    this.#offset = offset;
    this.#options.onCommit?.();
  }
}

/** Thrown to end the applier without a failure. */
class Ended extends Error {
  override readonly name = 'Ended';
  readonly end: ApplyEnd;

  constructor(end: ApplyEnd) {
    super(end.kind);
    this.end = end;
  }
}

const STOPPED = new Ended({ kind: 'stopped' });

/** Rewrites the arguments of a FUNCTION command to make it idempotent. */
export function repeatable([, arg = EMPTY, ...rest]: readonly Buffer[]): Args {
  if (isKeyword(arg, 'load')) return [arg, 'REPLACE', rest.at(-1) ?? EMPTY];
  const [payload = EMPTY, policy = EMPTY] = rest;
  if (isKeyword(arg, 'restore') && !isKeyword(policy, 'flush')) return [arg, payload, 'REPLACE'];
  return [arg, ...rest];
}
