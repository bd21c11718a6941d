/**
 * Stores the keys of a file. Short values are batched, since the overhead of a command is several times the cost of
 * storing one.
 *
 *     short values                     ─► `batches.ts` ─► one command for many ─┐
 *     longer ones                      ─► a command for each ───────────────────┼─► `window.ts`
 *     what is too large for one step   ─► in parts ─────────────────────────────┘
 *
 * All writes are idempotent. If a batch is refused, its keys are stored one by one, to find the key at fault. An older
 * server may refuse all batches, and so may a Redis Cluster, which needs a command's keys in one slot.
 *
 * Invariant: the writes of a key take effect in the order of the file.
 */
import type { Reply } from '../../common/reply.ts';
import { RefusedError } from '../../client/errors.ts';
import type { Args } from '../../client/args.ts';
import { valueBytesMax } from '../../redis/dumps/value-writer.ts';
import { isPagedString } from '../../redis/keyspace/strings/pieces.ts';
import { type Batch, LoadBatches, isShort, type Item, nameOf } from './batches.ts';
import type { Context } from '../context.ts';
import { isHeavy, isPart, LargeCollection } from './large-collection.ts';
import { isThere, restoring, restoringAll } from './restoring.ts';
import { WriteWindow } from '../window.ts';
import { type Sharding, slotOfKey, UNSHARDED } from '../../common/slot.ts';
import type { Slot } from '../../common/ids.ts';

/** Batching stops after this many refused batches. A single refusal may only mean that the server was busy. */
const REFUSALS_MAX = 8;

export interface Failed {
  /** The first item that was not acknowledged. */
  readonly item: Item;
  readonly error: unknown;
}

/**
 * The minimum timeout of a write. A write may queue behind megabytes of other writes, perhaps on a slow disk, and no
 * user is waiting for it. Retries stay safe, since servers deduplicate them for two minutes.
 */
const WRITE_MS = 60_000;

/**
 * The factor by which a collection grows in memory when it is decoded to be stored in steps. Each element becomes an
 * object.
 */
const DECODED_TIMES = 64;

function memoryOf(item: Item): number {
  const { key, value } = item;
  if (item.isCollection !== true || isPart(item) || isPagedString(item)) return key.length + value.length;
  return key.length + (isHeavy(item) ? value.length * DECODED_TIMES : valueBytesMax(item));
}

/** Supports only a single caller, which must await each call before the next. */
export class Loader {
  readonly #context: Context;
  readonly #keeps: boolean;
  readonly #window = new WriteWindow();
  readonly #sharding: Sharding;
  readonly #batches: LoadBatches;
  #refusals = 0;
  #large: LargeCollection | undefined;
  #stored = 0;
  #kept = 0;
  #refused = 0;
  #failure: Failed | undefined;

  /**
   * With `keeps`, existing keys are not overwritten. Opening asks the cluster for its partitions, so a cluster of
   * another protocol is refused here. Open the loader before anything is written.
   */
  static async open(context: Context, keeps: boolean): Promise<Loader> {
    return new Loader(context, keeps, await shardingOf(context));
  }

  private constructor(context: Context, keeps: boolean, sharding: Sharding) {
    this.#sharding = sharding;
    this.#batches = new LoadBatches(sharding);
    this.#context = context;
    this.#keeps = keeps;
  }

  /** The number of keys written and acknowledged. Excludes existing keys that were left unchanged. */
  get stored(): number {
    return this.#stored;
  }

  get kept(): number {
    return this.#kept;
  }

  get refused(): number {
    return this.#refused;
  }

  get failure(): Failed | undefined {
    return this.#failure;
  }

  get #isGathering(): boolean {
    return this.#refusals < REFUSALS_MAX;
  }

  /** Resolves when there is room for more, or with false if a write has failed and no more are accepted. */
  async put(item: Item): Promise<boolean> {
    const name = nameOf(item);
    if (item.isRest !== true)
      this.#large = isPart(item) || isPagedString(item) ? this.#largeOf(item) : undefined;
    if (this.#isGathering && this.#large === undefined && isShort(item)) {
      const due = this.#batches.add(name, item);
      if (due !== undefined) return this.#send(due);
      if (this.#batches.isFull) await this.#sendAll();
      return this.#failure === undefined;
    }
    const before = this.#batches.takeWith(name, item);
    if (before !== undefined) await this.#send(before);
    return this.#send(new Map([[name, item]]), this.#large);
  }

  /** Sends the remaining batches, and waits for all writes in flight. */
  async end(): Promise<void> {
    await this.#sendAll();
    await this.#window.drain();
  }

  async #sendAll(): Promise<void> {
    for (const batch of this.#batches.takeAll()) await this.#send(batch);
  }

  #send(batch: Batch, large?: LargeCollection): Promise<boolean> {
    const items = [...batch.values()];
    const bytes = items.reduce((sum, item) => sum + memoryOf(item), 0);
    return this.#window.add({ keys: [...batch.keys()], bytes, perform: () => this.#store(items, large) });
  }

  /** Never rejects. */
  async #store(items: readonly Item[], large: LargeCollection | undefined): Promise<boolean> {
    let [item] = items as readonly [Item];
    try {
      if (items.length > 1 && this.#isGathering && (await this.#storeTogether(items))) return true;
      for (item of items) await this.#storeOne(item, large);
      return true;
    } catch (error) {
      if (error instanceof RefusedError) this.#refused += 1;
      this.#failure ??= { item, error };
      return false;
    }
  }

  /** Returns false if the cluster refuses the batch. */
  async #storeTogether(items: readonly Item[]): Promise<boolean> {
    const [{ database }] = items as readonly [Item];
    try {
      const reply = await this.#command(restoringAll(items, this.#keeps), database);
      const kept = typeof reply === 'number' ? reply : 0;
      this.#kept += kept;
      this.#stored += items.length - kept;
      return true;
    } catch (error) {
      if (!(error instanceof RefusedError)) throw error;
      this.#refusals += 1;
      return false;
    }
  }

  async #storeOne(item: Item, large: LargeCollection | undefined): Promise<void> {
    const storing = large?.add(item) ?? this.#storeWhole(item);
    const isKept = await storing.then(
      (reply) => this.#keeps && reply === undefined,
      (error: unknown) => {
        if (isThere(error)) return true;
        throw error;
      },
    );
    // A collection in several parts is counted once, at its last part.
    if (item.goesOn === true) return;
    if (isKept) this.#kept += 1;
    else this.#stored += 1;
  }

  /**
   * Stores a key with one command. A collection whose RESTORE would block the server for long is stored with several
   * smaller commands instead. If a Redis or the user's ACL refuses those, RESTORE is used after all.
   */
  #storeWhole(item: Item): Promise<Reply> {
    const atOnce = (): Promise<Reply> => this.#command(restoring(item, this.#keeps), item.database);
    return isHeavy(item) ? this.#largeOf(item).addWhole(item, atOnce) : atOnce();
  }

  #command(args: Args, database: number | undefined): Promise<Reply> {
    const { cluster, call } = this.#context;
    const timeoutMs = Math.max(call.timeoutMs, WRITE_MS);
    return cluster.command(args, { database, timeoutMs, signal: call.signal });
  }

  #largeOf({ key, database }: Item): LargeCollection {
    const { world } = this.#context;
    const send = (args: Args): Promise<Reply> => this.#command(args, database);
    const slotOf = (name: string): Slot => slotOfKey(name, this.#sharding, database);
    return new LargeCollection(key, { send, slotOf, keeps: this.#keeps, wallMs: () => world.wallMs() });
  }
}

/** A user who may not ask for the status learns no slot rules. That only makes some writes span partitions. */
async function shardingOf(context: Context): Promise<Sharding> {
  const partitions = await partitionsOf(context);
  if (partitions === 1) return UNSHARDED;
  try {
    return { partitions, together: (await context.cluster.status(context.call)).together };
  } catch (error) {
    if (error instanceof RefusedError) return { partitions };
    throw error;
  }
}

/** The number of partitions. A Redis counts as one partition, since it accepts any keys in one command. */
async function partitionsOf({ cluster, call }: Context): Promise<number> {
  try {
    const ranges = await cluster.keyRanges(call);
    return ranges.reduce((sum, { partitions }) => sum + partitions, 0);
  } catch (error) {
    if (error instanceof RefusedError) return 1;
    throw error;
  }
}
