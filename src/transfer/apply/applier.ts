/**
 * Applies the spool of one source to Piazza: the dump, and then the stream for as long as it grows.
 *
 *     spool ─► `dump-passes.ts`, `stream-reader.ts` ─► `partition-queues.ts` ─► `batch-sender.ts` ─► PIAZZA APPLY
 *
 * It keeps nothing itself. A start reads the applied offsets, reads the spool from its resume point, and passes over what the applied
 * offsets cover.
 *
 * Invariant: the resume point is at or below all applied offsets. So an applied offset below it shows that a partition has lost its data.
 */
import { setMaxListeners } from 'node:events';

import { isLibraryNotFound } from '../../redis/scripting/libraries.ts';
import { EMPTY } from '../../common/util/empty.ts';
import { isWord } from '../../redis/commands/parse/word.ts';
import { newReader, newSkimmingReader } from '../files/dump-file.ts';
import type { Context } from '../context.ts';
import { PiazzaError, RefusedError } from '../../client/errors.ts';
import type { Words } from '../../client/words.ts';
import { MoveApi } from '../cluster/move-api.ts';
import { type IsSkipped, skipping, skippingIndexes } from '../skipped-keys.ts';
import { ApplyError } from './apply-error.ts';
import { limitsFor, PartitionQueues, type QueueLimits } from './partition-queues.ts';
import { offsetAt, positionInStream, type ResumePoint } from './positions.ts';
import type { ApplyEnd, ApplyProgress } from './progress.ts';
import { sweepBytesFor } from './slot-order.ts';
import { StaleKeys } from './stale-keys.ts';
import { type Pause, type StreamDeps, StreamReader } from './stream-reader.ts';
import { BatchSender } from './batch-sender.ts';
import { type DumpDeps, DumpPass } from './dump-passes.ts';
import { FIRST_FORMAT, type SpoolFormat } from '../spool/records.ts';
import { numberSetting } from '../cluster/number-setting.ts';
import type { SpoolReader } from './spool-reader.ts';
import { type KeyCopier, StaleRounds } from './stale-rounds.ts';

export interface ApplyOptions {
  readonly moveId: string;
  /** The number of this source, from 0, and how many there are. They share the memory. */
  readonly source: number;
  readonly sources: number;
  /** Patterns of keys to leave out, as in KEYS. */
  readonly skip: readonly string[];
  readonly copier: KeyCopier;
  readonly onRefusal: StreamDeps['onRefusal'];
  /** Called when `progress.offset` has grown, or stale keys were copied. */
  readonly onCommit?: () => void;
  /** By default they follow from the numbers of partitions and sources. */
  readonly limits?: QueueLimits;
  /** The same at each start. */
  readonly sweepBytes?: number;
  /** Of the spool. It decides which commands store a record, and so their positions. */
  readonly format?: SpoolFormat;
}

/** How often it looks for idle partitions whose applied offsets are due, and how often it lets the spool delete. */
const TICK_MS = 50;
const RELEASE_MS = 1_000;

/** How long a batch may take, at least. It comes behind megabytes of others, perhaps on a slow disk. */
const BATCH_MS = 30_000;

const NO_COUNTS = { dumpBytes: 0, keys: 0, commands: 0, divided: 0, skipped: 0 };

/** It runs once. */
export class Applier {
  readonly #context: Context;
  readonly #spool: SpoolReader;
  readonly #options: ApplyOptions;
  readonly #isSkipped: IsSkipped;
  /** Each master of a Redis Cluster has all search indexes, so they are taken from the first source alone. */
  readonly #isIndexSkipped: IsSkipped | undefined;
  /** Its reason is the first failure. */
  readonly #halt = new AbortController();
  readonly #stale = new StaleKeys();
  readonly #rounds: StaleRounds;
  #isChecked: boolean;
  #dump: DumpPass | undefined;
  #stream: StreamReader | undefined;
  #offset: number | undefined;

  constructor(context: Context, spool: SpoolReader, options: ApplyOptions) {
    const { signal } = this.#halt;
    // Each batch that pauses between its attempts listens.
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

  /** These are copied again and again, so the target may have only a part of one, whatever the offset says. */
  get staleKeys(): number {
    return this.#stale.size;
  }

  /** Runs until the signal aborts, or it cannot go on. Rejects only with what the spool throws, or with a bug. */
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

  /** It ends only when it is halted, or throws. */
  async #apply(): Promise<void> {
    const api = await MoveApi.open(this.#context);
    const { resumePoint } = this.#spool;
    const sender = await this.#senderTo(api, resumePoint);
    const from = resumePoint ?? (await this.#copyDump(api, sender));
    this.#stale.add(await this.#spool.staleKeys(), from.offset, from.offset);
    const stream = (this.#stream = new StreamReader(from, {
      queues: sender.queues,
      stale: this.#stale,
      isSkipped: this.#isSkipped,
      isIndexSkipped: this.#isIndexSkipped,
      canSwap: api.canSwap,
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
      onAnswer: () => this.#noteCommitted(queues),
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
      databases,
      sweepBytes,
      splitsHeavy,
    };
    // An earlier start has checked it before it wrote anything.
    if (sender.queues.appliedOffsetMax === 0) await this.#checkDump(deps);
    this.#isChecked = true;
    this.#dump = new DumpPass(deps, newReader());
    const database = await this.#dump.copy(sender, (text) =>
      this.#changeFunctions(api, ['LOAD', 'REPLACE', text]),
    );
    return { offset: this.#spool.dumpOffset, database };
  }

  /** A skim takes a long string of packed items for one item that is too long. So only a full reading may refuse a dump. */
  async #checkDump(deps: DumpDeps): Promise<void> {
    this.#dump = new DumpPass(deps, newSkimmingReader());
    if ((await this.#dump.check()) === undefined) return;
    this.#dump = new DumpPass(deps, newReader());
    const refusal = await this.#dump.check();
    if (refusal !== undefined) throw refusal;
  }

  async #follow(api: MoveApi, sender: BatchSender, stream: StreamReader): Promise<void> {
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
  async #keepHouse(sender: BatchSender, stream: StreamReader): Promise<void> {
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

  /** All applied offsets come first, so that a later start repeats at most these commands, and no earlier ones. */
  async #onFunctions(
    api: MoveApi,
    sender: BatchSender,
    commands: readonly (readonly Buffer[])[],
  ): Promise<void> {
    await sender.untilSettled();
    for (const args of commands) await this.#changeFunctions(api, repeatable(args));
  }

  async #changeFunctions(api: MoveApi, words: Words): Promise<void> {
    try {
      await api.changeFunctions(this.#options.moveId, words);
    } catch (error) {
      if (!(error instanceof RefusedError)) throw error;
      // An earlier attempt has deleted it.
      if (isLibraryNotFound(error)) return;
      throw new ApplyError(`Piazza refuses FUNCTION ${String(words[0]).toUpperCase()}: ${error.message}`);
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

/** An end that is no failure. */
class Ended extends Error {
  override readonly name = 'Ended';
  readonly end: ApplyEnd;

  constructor(end: ApplyEnd) {
    super(end.kind);
    this.end = end;
  }
}

const STOPPED = new Ended({ kind: 'stopped' });

/** The words after FUNCTION, so that they have the same effect the second time. */
export function repeatable([, word = EMPTY, ...rest]: readonly Buffer[]): Words {
  if (isWord(word, 'load')) return [word, 'REPLACE', rest.at(-1) ?? EMPTY];
  const [payload = EMPTY, policy = EMPTY] = rest;
  if (isWord(word, 'restore') && !isWord(policy, 'flush')) return [word, payload, 'REPLACE'];
  return [word, ...rest];
}
