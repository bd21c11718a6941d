/**
 * Reads a whole ring as of one instant. The capitals are commands, and GONE is a slave's reply if a snapshot is lost.
 *
 *     OPEN at each owner ─► CUT ─► TAKE at each owner ─► pages, by turns
 *       ▲                    │       │                     │
 *       └─── close all ◄── fails ◄─ GONE                  GONE ─► TornSnapshot
 *
 * The cut fixes all partitions at their owners, and holds writes for about a commit (`slave/serving/backup/cut.ts`). It
 * may run twice, or meet a new owner. So a slave is read only if it has fixed the positions of the cut's reply (A12).
 *
 * A lost snapshot cannot be retaken for the same instant, so everything must then be read again.
 */
import { addTo } from '../../common/util/add-to.ts';
import { PiazzaError } from '../../client/errors.ts';
import type { Context } from '../context.ts';
import { Backoff } from './backoff.ts';
import { askForCut } from './cut.ts';
import { liveOwnersOf } from './lost-partitions.ts';
import { pagesOf } from './snapshot-pages.ts';
import type { SnapshotCommands } from './snapshot-commands.ts';
import { ClusterSnapshots, type SnapshotPlan } from './snapshots.ts';
import type { PipelineChunk, RecordBatch } from '../pipeline.ts';

/** The errors of a cut that a failover or a silent slave causes. */
const PASSING = /^(TRYAGAIN|CLUSTERDOWN|TIMEOUT)$/;

/** The partitions of one owner. */
interface Share {
  readonly partitions: readonly number[];
  /** The first of `partitions`. If the slave is gone, commands go to that partition's new owner, which answers GONE. */
  readonly first: number;
  readonly name: Buffer;
}

export class JointSnapshots {
  readonly #context: Context;
  readonly #commands: SnapshotCommands;
  readonly #plan: SnapshotPlan;
  readonly #shares = new Set<Share>();

  constructor(context: Context, plan: SnapshotPlan) {
    this.#context = context;
    this.#commands = plan.commands;
    this.#plan = plan;
  }

  /** If the plan leaves out lost partitions, no cut is possible, and the others are read one by one. */
  async *records(): AsyncGenerator<RecordBatch, void> {
    try {
      yield* (await this.#takeAll())
        ? this.#byTurns()
        : new ClusterSnapshots(this.#context, this.#plan).records();
    } finally {
      await this.#closeAll();
    }
  }

  /** Reads round-robin, so that no slave has all the work at once, but keeps the parts of a value together. */
  async *#byTurns(): AsyncGenerator<PipelineChunk> {
    const lanes = Array.from(this.#shares, (share) => this.#pages(share));
    let isInValue = false;
    for (let lane = lanes.shift(); lane !== undefined; lane = lanes.shift()) {
      const page = await lane.next();
      if (page.done === true) continue;
      const last = 'catalog' in page.value ? undefined : page.value.at(-1);
      if (last !== undefined) isInValue = last.goesOn === true;
      if (isInValue) lanes.unshift(lane);
      else lanes.push(lane);
      yield page.value;
    }
  }

  /** Takes all snapshots at one cut, and waits for a failover if necessary. Returns false if a partition is lost. */
  async #takeAll(): Promise<boolean> {
    const backoff = new Backoff(this.#context);
    for (;;) {
      const { owned, ownerless } = await this.#owners();
      if ((await this.#plan.lost.among(ownerless)).length > 0) return false;
      const why = ownerless.length > 0 ? `partition ${ownerless[0]} has no owner` : await this.#take(owned);
      if (why === undefined) return true;
      await this.#closeAll();
      await backoff.awaitCut(why);
    }
  }

  async #owners(): Promise<{ owned: readonly (readonly number[])[]; ownerless: readonly number[] }> {
    const owners = await liveOwnersOf(this.#context);
    const owned = new Map<number, number[]>();
    const ownerless: number[] = [];
    for (let index = 0; index < this.#plan.partitions; index += 1) {
      const owner = owners[index] ?? -1;
      if (owner < 0) ownerless.push(index);
      else addTo(owned, owner, index);
    }
    return { owned: [...owned.values()], ownerless };
  }

  /** Returns undefined if all slaves have taken their snapshots, and otherwise why another try is needed. */
  async #take(owned: readonly (readonly number[])[]): Promise<string | undefined> {
    try {
      await allOf(owned.map((partitions) => this.#open(partitions)));
      const seqs = await askForCut(this.#context, this.#plan.partitions, this.#plan.backup);
      const replies = await allOf(Array.from(this.#shares, (share) => this.#takeAt(share, seqs)));
      return replies.every((reply) => reply === 'TAKEN') ? undefined : 'a partition has changed its owner';
    } catch (error) {
      if (error instanceof PiazzaError && PASSING.test(error.code)) return error.message;
      throw error;
    }
  }

  async #open(partitions: readonly number[]): Promise<void> {
    const name = await this.#commands.open(partitions, this.#plan.backup);
    this.#shares.add({ partitions, first: partitions[0] ?? 0, name });
  }

  #takeAt({ partitions, first, name }: Share, seqs: readonly number[]): Promise<string> {
    const positions = partitions.flatMap((index) => [`${index}`, `${seqs[index]}`]);
    return this.#commands.say('TAKE', first, name, positions);
  }

  async *#pages(share: Share): AsyncGenerator<PipelineChunk, undefined> {
    const source = { commands: this.#commands, partitions: this.#plan.partitions, name: share.name };
    for (const index of share.partitions) yield* pagesOf({ ...source, index });
    await this.#close(share);
  }

  async #close(share: Share): Promise<void> {
    this.#shares.delete(share);
    await this.#commands.close(share.first, share.name);
  }

  async #closeAll(): Promise<void> {
    await Promise.all([...this.#shares].map((share) => this.#close(share)));
  }
}

/** Like `Promise.all`, but waits for all promises even if one fails, so that what they opened can be closed. */
async function allOf<Value>(works: readonly Promise<Value>[]): Promise<readonly Value[]> {
  await Promise.allSettled(works);
  return Promise.all(works);
}
