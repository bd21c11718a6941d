/**
 * Reads each partition from a snapshot of its own instant. That suits a cluster of one partition, and a ring that
 * cannot be cut, since it has lost or damaged partitions. Any other ring is read by `joint-snapshots.ts`.
 *
 *     who owns what ─► a snapshot at each owner ─► its partitions, page by page ─► whole
 *           ▲                                          │ GONE: another slave owns it now, or the snapshot has ended
 *           └─────── the partition once more ◄─ torn ◄─┘
 *
 * A partition's records are followed by the marker `whole` if the partition is complete, or by `torn` if its snapshot
 * was lost midway (the slave answered GONE) and it must be read again.
 *
 * A transaction may have keys in any slots and databases of its partition. So all of a partition comes from one
 * snapshot.
 */
import { RefusedError } from '../../client/errors.ts';
import type { Context } from '../context.ts';
import type { RecordBatch } from '../pipeline.ts';
import { liveOwnersOf, type LostPartitions } from './lost-partitions.ts';
import { Backoff } from './backoff.ts';
import { pagesOf, TornSnapshot } from './snapshot-pages.ts';
import type { SnapshotCommands } from './snapshot-commands.ts';

/**
 * An open snapshot keeps its slave from reusing disk space. So a snapshot covers at most this fraction of all
 * partitions, and no further partition is started from it after `AGE_MS_MAX`.
 */
const SHARE_MAX = 1 / 8;
const AGE_MS_MAX = 600_000;

/** The maximum number of attempts per partition. After that the backup fails, since it might never end. */
export const TRIES = 5;

/** The parameters and shared state of one backup or export. */
export interface SnapshotPlan {
  /** An id of 16 hex digits, shared by all snapshots of this backup. */
  readonly backup: string;
  readonly partitions: number;
  readonly lost: LostPartitions;
  readonly commands: SnapshotCommands;
  /** With --salvage, collects the damaged partitions, from which only the intact data was read. */
  readonly salvaged?: Set<number> | undefined;
}

export class ClusterSnapshots {
  readonly #context: Context;
  readonly #backoff: Backoff;
  readonly #plan: SnapshotPlan;
  /** The unfinished partitions, each with its number of interrupted attempts. */
  readonly #left: Map<number, number>;

  constructor(context: Context, plan: SnapshotPlan) {
    this.#context = context;
    this.#backoff = new Backoff(context);
    this.#plan = plan;
    this.#left = new Map(Array.from({ length: plan.partitions }, (_, index) => [index, 0]));
  }

  async *records(): AsyncGenerator<RecordBatch, void> {
    for (;;) {
      const owners = await liveOwnersOf(this.#context);
      const ownerless = [...this.#left.keys()].filter((index) => (owners[index] ?? -1) < 0);
      for (const index of await this.#plan.lost.among(ownerless)) this.#left.delete(index);
      for (const group of groupsOf(owners, this.#left)) yield* this.#group(group);
      const [next] = this.#left.keys();
      if (next === undefined) return;
      await this.#backoff.pause(next);
    }
  }

  /** Reads some partitions of one owner from one snapshot. */
  async *#group(group: readonly number[]): AsyncGenerator<RecordBatch> {
    const { world } = this.#context;
    const { commands, backup } = this.#plan;
    const name = await commands.open(group, backup);
    const openedMs = world.monotonicMs();
    try {
      for (const index of group) {
        yield* this.#partition(index, name);
        if (world.monotonicMs() - openedMs > AGE_MS_MAX) return;
      }
    } finally {
      await commands.close(group[0] ?? 0, name);
    }
  }

  async *#partition(index: number, name: Buffer): AsyncGenerator<RecordBatch> {
    const { commands, partitions, salvaged } = this.#plan;
    const isSalvaged = salvaged !== undefined && (await commands.say('SALVAGE', index, name)) === 'SALVAGED';
    let isBegun = false;
    try {
      for await (const records of pagesOf({ commands, index, partitions, name })) {
        isBegun = true;
        yield records;
      }
      this.#left.delete(index);
      if (isSalvaged) salvaged.add(index);
      yield 'whole';
    } catch (error) {
      if (!(error instanceof TornSnapshot)) throw error;
      if (!isBegun) return;
      const tries = (this.#left.get(index) ?? 0) + 1;
      if (tries === TRIES) throw tornTooOften(index);
      this.#left.set(index, tries);
      yield 'torn';
    }
    this.#backoff.renew();
  }
}

const tornTooOften = (index: number): RefusedError =>
  new RefusedError(
    'TRYAGAIN',
    `partition ${index} changed its owner or its snapshot ended while it was read, ${TRIES} times: begin again`,
  );

/**
 * Groups the remaining partitions by owner, in groups of limited size, and omits ownerless ones. `owners` is indexed by
 * partition.
 */
function groupsOf(owners: readonly number[], left: ReadonlyMap<number, unknown>): readonly number[][] {
  const most = Math.max(1, owners.length * SHARE_MAX);
  const groups: number[][] = [];
  const open = new Map<number, number[]>();
  for (const index of left.keys()) {
    const owner = owners[index] ?? -1;
    if (owner < 0) continue;
    const group = open.get(owner);
    if (group !== undefined && group.length < most) group.push(index);
    else {
      const fresh = [index];
      open.set(owner, fresh);
      groups.push(fresh);
    }
  }
  return groups;
}
