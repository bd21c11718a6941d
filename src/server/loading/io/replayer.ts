/**
 * Replays validated append-only files into an empty cluster. It uses the live migration mechanism (a "move",
 * `common/move.ts`), so no key expires meanwhile, and each batch is applied exactly once, even across a failover.
 *
 *     files ─► `replay.ts` ─► `batch-writer.ts` ─► PIAZZA APPLY, while the next commands are read
 *
 * Invariant: a partition gets its commands in the order of the files.
 */
import { isLibraryNotFound } from '../../../redis/frontend/scripting/libraries.ts';
import { LIMITS } from '../../../transfer/files/dump-file.ts';
import type { Context } from '../../../transfer/context.ts';
import { RefusedError } from '../../../client/errors.ts';
import { commandText } from '../../../transfer/apply/apply-error.ts';
import { repeatable } from '../../../transfer/apply/applier.ts';
import { BatchWriter } from '../../../transfer/apply/batch-writer.ts';
import { partOf } from '../../../transfer/apply/dump-passes.ts';
import { numberSetting } from '../../../transfer/cluster/number-setting.ts';
import { commandsOf } from '../../../transfer/apply/record-commands.ts';
import { newMoveId, MoveApi } from '../../../transfer/cluster/move-api.ts';
import { key } from '../../../common/ids.ts';
import type { Log } from '../../../common/io/log.ts';
import { RateLimitedLog } from '../../../common/io/rate-limited-log.ts';
import { isUnderWay } from '../../../common/move.ts';
import { partitionOfKey } from '../../../common/slot.ts';
import { EMPTY } from '../../../common/util/empty.ts';
import { type AofItem, AofReader } from '../../../redis/dumps/aof/reader.ts';
import type { Part } from '../../../redis/commands/part.ts';
import { DumpError } from '../../../redis/rdb/dump-error.ts';
import type { DumpRecord } from '../../../redis/dumps/reader.ts';
import { failsInRedis, AofReplay, type ReplayStep } from '../replay.ts';
import { type AofPart, type CheckedAof, chunksOf, refusal, refusalAt, sha1, stepsAt } from './append-only.ts';

const ID_PREFIX = 'aof-';

const REWRITE_ADVICE = 'BGREWRITEAOF in Redis replaces the logged commands by their results';

interface FilePosition {
  readonly path: string;
  /** The command's offset in the file, or undefined for a record of a dump. */
  readonly offset: number | undefined;
}

/** Undoes an interrupted replay. Returns true if an earlier replay has finished. */
export async function tidyReplay(context: Context): Promise<boolean> {
  const { cluster, call } = context;
  const [id] = [await cluster.command(['PIAZZA', 'MOVE'], { ...call, purpose: 'read' })].flat().map(String);
  if (id?.startsWith(ID_PREFIX) !== true) return false;
  const api = await MoveApi.open(context);
  const last = await api.state();
  if (last?.stage === 'ended') return true;
  if (!isUnderWay(last)) return false;
  await api.deleteFunctions(id);
  await api.giveUp(id);
  return false;
}

/** Resolves with the number of commands, or rejects with a message for the user. */
export async function replayAppendOnly(
  context: Context,
  { parts, realNameOf }: CheckedAof,
  log: Log,
): Promise<number> {
  const api = await MoveApi.open(context);
  const databases = await numberSetting(context, 'databases');
  const replay = new AofReplay({
    partitions: api.partitions,
    together: api.together,
    databases,
    realNameOf,
    sha1,
  });
  const id = `${ID_PREFIX}${newMoveId()}`;
  await api.begin(id);
  const replayer = new Replayer(api, id, new RateLimitedLog(log));
  for (const part of parts) await replayer.store(part, replay);
  await replayer.drain();
  await api.end(id);
  return replayer.commands;
}

class Replayer {
  commands = 0;
  readonly #api: MoveApi;
  readonly #id: string;
  readonly #skipped: RateLimitedLog;
  readonly #batches: BatchWriter<FilePosition>;

  constructor(api: MoveApi, id: string, skipped: RateLimitedLog) {
    this.#api = api;
    this.#id = id;
    this.#skipped = skipped;
    this.#batches = new BatchWriter({
      api,
      id,
      source: '',
      onRefused: (place, error, command) => this.#passOver(place, error, commandText(command)),
    });
  }

  async store(part: AofPart, replay: AofReplay): Promise<void> {
    const reader = new AofReader(LIMITS);
    const { path } = part;
    replay.beginFile();
    try {
      for await (const chunk of chunksOf(part)) await this.#take(reader.push(chunk), part, replay);
      if (reader.end() !== part.bytes) throw new DumpError('is shorter');
    } catch (error) {
      throw error instanceof DumpError ? refusal(path, 'has changed since it was checked') : error;
    }
  }

  drain(): Promise<void> {
    return this.#batches.untilCommitted();
  }

  *#stepsOf(record: DumpRecord): Generator<ReplayStep> {
    if (record.type === 'function library') {
      yield { kind: 'function', args: [EMPTY, Buffer.from('LOAD'), record.value ?? EMPTY] };
      return;
    }
    const partition = partitionOfKey(key(record.key), this.#api, record.database);
    for (const args of commandsOf(record))
      yield { kind: 'write', partition, command: partOf(args, record.database) };
  }

  async #take(items: Iterable<AofItem>, part: AofPart, replay: AofReplay): Promise<void> {
    for (const item of items) {
      const place = { path: part.path, offset: 'args' in item ? item.offset : undefined };
      this.commands += Number('args' in item);
      for (const step of 'args' in item ? stepsAt(part, replay, item) : this.#stepsOf(item)) {
        const waiting = this.#takeOne(step, place);
        if (waiting !== undefined) await waiting;
      }
    }
    await this.#batches.untilRoom();
  }

  /**
   * Returns a promise only if the caller must wait: a promise per command would cost as much as parsing the command.
   */
  #takeOne(step: ReplayStep, place: FilePosition): Promise<void> | undefined {
    if (step.kind === 'function') return this.#changeFunctions(step.args, place);
    if (step.kind === 'flush') return this.#flush(step.command, place);
    this.#batches.add(step.partition, step.command, place);
    return this.#batches.isFull ? this.#batches.untilRoom() : undefined;
  }

  /** Skips a refused command if Redis would skip it too, and throws otherwise. */
  #passOver({ path, offset }: FilePosition, error: string, command: string): void {
    const why = `${command}: ${error}`;
    if (offset === undefined) throw refusal(path, `has data that cannot be stored: ${why}`);
    if (!failsInRedis(error)) throw refusalAt(path, offset, `${why}. ${REWRITE_ADVICE}`);
    this.#skipped.warn(`the command at offset ${offset} of ${path} fails, and is passed over: ${why}`);
  }

  /**
   * Runs FLUSHDB or FLUSHALL in every partition. A flush must be alone in its batch, so the queues are drained before
   * and after it.
   */
  async #flush(command: Part, place: FilePosition): Promise<void> {
    await this.drain();
    for (let partition = 0; partition < this.#api.partitions; partition += 1)
      this.#batches.add(partition, command, place);
    await this.drain();
  }

  /** Applies a FUNCTION command. It need not wait for pending batches, since functions and data are independent. */
  async #changeFunctions(args: readonly Buffer[], place: FilePosition): Promise<void> {
    try {
      await this.#api.changeFunctions(this.#id, repeatable(args));
    } catch (error) {
      if (!(error instanceof RefusedError)) throw error;
      // Ignore "library not found": an earlier attempt of this command has already deleted the library.
      if (!isLibraryNotFound(error)) this.#passOver(place, `${error.code} ${error.message}`, 'FUNCTION');
    }
  }
}
