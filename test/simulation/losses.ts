/**
 * Data that is given up by an operator's order, as the judge is told of it.
 *
 *     order ─► … ─► a configuration that begins anew is announced ─► its owner serves
 *       └────────── every key of the partition is gone, once ──────────┘
 *
 * What reappears behind that was forfeited and came back; an order that nothing came of took nothing away.
 */
import type { Partition } from '../../src/common/ids.ts';
import { partitionOf } from '../../src/common/slot.ts';
import type { View } from '../../src/common/view.ts';
import { isRead, keysOf } from '../judge/command-facts.ts';
import type { Operation } from '../judge/history.ts';
import { slotOfName } from './databases.ts';
import type { SlaveProcess } from './slave.ts';
import { ALL_KEYS } from './command-choice.ts';
import { sealOf } from '../../src/slave/replication/locks.ts';
import { isOpen } from '../../src/slave/replication/replica.ts';

interface Loss {
  readonly partition: Partition;
  readonly since: number;
  readonly began: number;
  /** When it was first served anew; Infinity: not yet. */
  ended: number;
}

/** The same write once more, whenever that may be. */
const again = (one: Operation): Operation => ({
  ...one,
  id: AGAIN_FROM - one.id,
  client: `again-${one.client}-${one.id}`,
  ended: Infinity,
  reply: undefined,
});

/** Below the ids of the deletions. */
const AGAIN_FROM = -1_000_000;

/** A forfeit of partition 0 drops the seals in the other partitions. The operator is warned of them, and keeps it. */
export function sparingSeals(
  lost: readonly Partition[],
  slaves: readonly SlaveProcess[],
): readonly Partition[] {
  const hasSeal = slaves.some(({ state }) =>
    state.replicas.some((replica) => replica && !lost.includes(replica.partition) && sealOf(replica)),
  );
  return hasSeal ? lost.filter((partition) => partition !== 0) : lost;
}

export class Losses {
  readonly #partitions: number;
  /** By partition: when its loss was last ordered. */
  readonly #ordered = new Map<Partition, number>();
  readonly #losses: Loss[] = [];
  /** Those that nobody has served yet. */
  #open: Loss[] = [];

  constructor(partitions: number) {
    this.#partitions = partitions;
  }

  ordered(partitions: readonly Partition[], now: number): void {
    for (const partition of partitions) this.#ordered.set(partition, now);
  }

  announced({ configurations }: View): void {
    configurations.forEach(({ since }, index) => {
      const partition = index as Partition; // An index of configurations is a partition.
      const began = this.#ordered.get(partition);
      if (since === undefined || began === undefined) return;
      if (this.#losses.some((loss) => loss.partition === partition && loss.since === since)) return;
      const loss = { partition, since, began, ended: Infinity };
      this.#losses.push(loss);
      this.#open.push(loss);
    });
  }

  /** What began anew and was never served, perhaps on a slave that was just going. */
  get unserved(): readonly Partition[] {
    const last = new Map(this.#losses.map((loss) => [loss.partition, loss]));
    return [...last.values()].filter(({ ended }) => ended === Infinity).map(({ partition }) => partition);
  }

  stepped({ state }: SlaveProcess, now: number): void {
    if (this.#open.length === 0) return;
    for (const loss of this.#open) {
      const replica = state.replicas[loss.partition];
      if (replica !== undefined && isOpen(replica) && replica.configuration.since === loss.since)
        loss.ended = now;
    }
    this.#open = this.#open.filter(({ ended }) => ended === Infinity);
  }

  /**
   * What the judge must know besides this history: that the keys were deleted, and which writes may have been done once
   * before that and once after it. These are writes that their clients have numbered and sent again. Which of them were
   * done is given up with the data.
   */
  operations(history: readonly Operation[] = []): readonly Operation[] {
    return [...this.#deletions(), ...history.filter((one) => this.#isGivenUp(one)).map(again)];
  }

  #isGivenUp({ client, command, began, ended }: Operation): boolean {
    const [name = ''] = keysOf(command);
    return (
      client.startsWith('numbered') &&
      !isRead(command) &&
      this.#losses.some(
        (loss) => loss.partition === this.#partitionOf(name) && began < loss.ended && ended > loss.began,
      )
    );
  }

  #deletions(): readonly Operation[] {
    const lost = this.#losses.flatMap((loss) =>
      ALL_KEYS.filter((name) => this.#partitionOf(name) === loss.partition).map((name) => ({ loss, name })),
    );
    return lost.map(({ loss: { began, ended }, name }, index) => ({
      id: -1 - index,
      client: `operator${index}`,
      command: ['FORFEIT', name],
      began,
      ended,
      reply: ended === Infinity ? undefined : 'OK',
    }));
  }

  #partitionOf(name: string): Partition {
    return partitionOf(slotOfName(name), this.#partitions);
  }
}
