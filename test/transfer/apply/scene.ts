/** A spool, a cluster that only notes what it is told to do, and a network between them whose order and faults follow from a seed. */
import type { Context } from '../../../src/transfer/context.ts';
import { AbortedError, RefusedError, TimeoutError } from '../../../src/client/errors.ts';
import { Applier, type ApplyOptions } from '../../../src/transfer/apply/applier.ts';
import type { SpoolReader } from '../../../src/transfer/apply/spool-reader.ts';
import type { ResumePoint } from '../../../src/transfer/apply/positions.ts';
import type { ApplyEnd } from '../../../src/transfer/apply/progress.ts';
import type { Args } from '../../../src/client/args.ts';
import { type Key, key } from '../../../src/common/ids.ts';
import type { KeyRecord } from '../../../src/common/key-record.ts';
import { failedInBatch } from '../../../src/common/move.ts';
import { OK, type Reply } from '../../../src/common/reply.ts';
import { EMPTY } from '../../../src/common/util/empty.ts';
import { below, type Prng, prng } from '../../../src/common/util/prng.ts';
import { encodeCommand } from '../../../src/redis/resp/writer.ts';
import { DumpWriter } from '../../../src/redis/dumps/writer.ts';
import { commandsIn } from '../../../src/redis/frontend/transactions/packed-commands.ts';

export const DUMP_OFFSET = 1_000;

export const streamOf = (...lines: readonly string[]): Buffer =>
  Buffer.concat(lines.map((line) => encodeCommand(line.split(' '))));

export function dumpOf(records: readonly KeyRecord[], about = {}, libraries: readonly string[] = []): Buffer {
  const writer = new DumpWriter('redis', 12);
  const texts = libraries.map((text) => Buffer.from(text));
  return Buffer.concat([
    writer.begin(about, texts),
    ...records.map((one) => writer.records([one])),
    writer.end(),
  ]);
}

export interface Setting {
  readonly dump?: Buffer;
  readonly stream?: Buffer;
  readonly partitions?: number;
  readonly seed?: number;
  /** Of a hundred batches, so many are lost, so many come late, and so many lose their reply. */
  readonly faults?: number;
  /** The error of a command that fails. */
  readonly errorOf?: (line: string) => string | undefined;
  /** A batch with more commands is too large. */
  readonly commandsMax?: number;
  readonly chunkBytesMax?: number;
  /** Is told of each command that is done, as its line. */
  readonly onDone?: (line: string) => void;
  /** Copies keys from the source, and returns its offset. By default they are only noted. */
  readonly copy?: (keys: readonly string[]) => Promise<number>;
}

export class Scene implements SpoolReader {
  readonly name = 'old:6379';
  readonly dumpOffset = DUMP_OFFSET;
  resumePoint: ResumePoint | undefined;
  readonly appliedOffsets: number[];
  /** Each batch that was done, as lines like `0 SET a 1`, which begin with the database. */
  readonly batches: { readonly partition: number; readonly lines: readonly string[] }[] = [];
  readonly functions: string[] = [];
  readonly replicationId = 'f00d';
  /** The keys that were copied from the source, and what was said about it. */
  readonly copied = new Set<string>();
  readonly refusals: string[] = [];
  #staleKeys: readonly Key[] = [];
  /** How much of the stream was read by the latest start. */
  readBytes = 0;
  /** How far any start has read it. */
  readOffset = DUMP_OFFSET;
  /** No batch arrives meanwhile. */
  isDown = false;
  applier: Applier | undefined;
  readonly #setting: Required<Setting>;
  readonly #random: Prng;
  readonly #events: (() => void)[] = [];
  readonly #stopped = new Set<Applier | undefined>();
  #nowMs = 0;

  constructor(setting: Setting) {
    const defaults = {
      dump: dumpOf([]),
      stream: streamOf(),
      partitions: 1,
      seed: 1,
      faults: 0,
    };
    this.#setting = {
      ...defaults,
      errorOf: () => undefined,
      commandsMax: Infinity,
      chunkBytesMax: 200,
      onDone: () => undefined,
      copy: () => Promise.resolve(this.endOffset),
      ...setting,
    };
    this.#random = prng(this.#setting.seed);
    this.appliedOffsets = new Array<number>(this.#setting.partitions).fill(0);
  }

  get lines(): readonly string[] {
    return this.batches.flatMap(({ lines }) => lines);
  }

  get endOffset(): number {
    return DUMP_OFFSET + this.#setting.stream.length;
  }

  get isDone(): boolean {
    const offsets = [this.resumePoint?.offset, this.applier?.progress.offset];
    return offsets.every((offset) => offset === this.endOffset) && this.#staleKeys.length === 0;
  }

  /** One start. It is stopped after so many events, or when the whole spool may be deleted. What is on its way then still arrives. */
  async run(options: Partial<ApplyOptions> = {}, eventsMax = 100_000): Promise<ApplyEnd> {
    const stop = new AbortController();
    this.applier = new Applier(this.#context(), this, {
      moveId: 'm',
      source: 0,
      sources: 1,
      skip: [],
      copier: {
        // The source knows this command alone.
        keysOf: ([name, first = EMPTY]) => Promise.resolve(String(name) === 'ARSET' ? [key(first)] : []),
        copy: (keys) => {
          for (const name of keys) this.copied.add(name);
          return this.#setting.copy(keys);
        },
      },
      onRefusal: (_, why) => void this.refusals.push(why),
      ...options,
    });
    stop.signal.addEventListener('abort', () => this.#stopped.add(this.applier));
    const running = { end: this.applier.run(stop.signal), isOver: false };
    const onEnd = (): void => void (running.isOver = true);
    running.end.then(onEnd, onEnd);
    for (let count = 0; !running.isOver; count += 1) {
      if (count >= eventsMax || this.isDone) stop.abort();
      for (let turns = 0; turns < 4; turns += 1) await Promise.resolve();
      this.#nowMs += 5;
      this.#events.splice(below(this.#random, Math.max(1, this.#events.length)), 1)[0]?.();
    }
    return running.end;
  }

  readDump(): AsyncIterable<Buffer> {
    if (this.resumePoint !== undefined) throw new Error('the dump is deleted');
    return this.#chunksOf(this.#setting.dump);
  }

  async *readStream(offset: number, signal: AbortSignal): AsyncIterable<Buffer> {
    if (offset !== (this.resumePoint?.offset ?? DUMP_OFFSET)) throw new Error('the stream is deleted there');
    this.readBytes = 0;
    for await (const chunk of this.#chunksOf(this.#setting.stream.subarray(offset - DUMP_OFFSET))) {
      this.readBytes += chunk.length;
      this.readOffset = Math.max(this.readOffset, offset + this.readBytes);
      yield chunk;
    }
    while (!signal.aborted) await this.later();
  }

  staleKeys(): Promise<readonly Key[]> {
    return Promise.resolve(this.#staleKeys);
  }

  async keepStaleKeys(keys: readonly Key[]): Promise<void> {
    const { applier } = this;
    await this.later();
    // A start that was killed writes no more.
    if (!this.#stopped.has(applier)) this.#staleKeys = keys;
  }

  async release(point: ResumePoint): Promise<void> {
    await this.later();
    this.resumePoint = point;
  }

  async *#chunksOf(bytes: Buffer): AsyncIterable<Buffer> {
    for (let at = 0; at < bytes.length;) {
      await this.later();
      const chunk = bytes.subarray(at, at + 1 + below(this.#random, this.#setting.chunkBytesMax));
      at += chunk.length;
      yield chunk;
    }
  }

  later(): Promise<void> {
    return new Promise((resolve) => this.#events.push(resolve));
  }

  #context(): Context {
    const status = { partitions: this.appliedOffsets.length };
    const command = (args: Args, { signal }: Context['call']): Promise<Reply> => this.#command(args, signal);
    return {
      call: { timeoutMs: 1_000 },
      world: { monotonicMs: () => this.#nowMs, sleep: () => this.later() },
      cluster: { status: () => Promise.resolve(status), command },
    } as unknown as Context; // An applier uses no more.
  }

  async #command(args: Args, signal: AbortSignal): Promise<Reply> {
    if (signal.aborted) throw new AbortedError(true);
    if (args[0] === 'CONFIG') return [Buffer.from('databases'), Buffer.from('16')];
    if (args[1] === 'MOVE') return this.#changeFunctions(args.slice(4).join(' '));
    const fate = Math.floor(below(this.#random, 100) / this.#setting.faults);
    await this.later();
    const isBatch = args.length > 7;
    if (fate === 0 || (this.isDown && isBatch)) throw new TimeoutError('the batch is lost');
    if (fate === 1) return this.#delay(args);
    const reply = this.#apply(args);
    await this.later();
    if (fate === 2) throw new TimeoutError('the answer is lost');
    if (reply instanceof RefusedError) throw reply;
    return reply;
  }

  #delay(args: Args): never {
    const wait = (): void =>
      void (below(this.#random, 8) === 0 ? this.#apply(args) : this.#events.push(wait));
    this.#events.push(wait);
    throw new TimeoutError('the batch is late');
  }

  async #changeFunctions(line: string): Promise<Reply> {
    const error = this.#setting.errorOf(line);
    if (error !== undefined) throw new RefusedError('ERR', error);
    this.functions.push(line);
    await this.later();
    return OK;
  }

  #apply(args: Args): number | RefusedError {
    const [partition = 0, from, to = 0] = args.slice(4, 7).map(Number);
    const appliedOffset = this.appliedOffsets[partition] ?? 0;
    if (appliedOffset !== from) return appliedOffset;
    const commands = commandsIn(args.slice(7) as Buffer[]);
    if (commands === undefined) throw new Error('a batch has an invalid command');
    const lines = commands.map(
      ({ database, args }) => `${database} ${args.map((arg) => arg.toString('latin1')).join(' ')}`,
    );
    if (lines.length > this.#setting.commandsMax) return new RefusedError('LIMIT', 'it is too large');
    for (const [index, error] of lines.map(this.#setting.errorOf).entries())
      if (error !== undefined)
        return new RefusedError('ERR', failedInBatch(index, error).text.slice('ERR '.length));
    for (const line of lines) this.#setting.onDone(line);
    if (lines.length > 0) this.batches.push({ partition, lines });
    return (this.appliedOffsets[partition] = to);
  }
}
