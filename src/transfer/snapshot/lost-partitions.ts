/**
 * Tracks lost partitions, for which no live slave has all the data. They make a backup fail, unless it may leave them
 * out.
 */
import { counted } from '../../common/text/amounts.ts';
import { RefusedError } from '../../client/errors.ts';
import type { Context } from '../context.ts';

/** The index of each partition's owner among the slaves, or -1. The ring names a lost partition's dead owner. */
export async function liveOwnersOf({ cluster, call }: Context): Promise<readonly number[]> {
  const { owners, slaves } = await cluster.ring(call);
  return owners.map((owner) => (slaves[owner]?.state === 'dead' ? -1 : owner));
}

export class LostPartitions {
  readonly #context: Context;
  readonly #mayMiss: boolean | undefined;
  /** For each lost partition, the slaves that could bring it back. */
  readonly #missing = new Map<number, readonly string[]>();

  /** `mayMiss`: whether lost partitions may be left out. Undefined if the command has no such option. */
  constructor(context: Context, mayMiss?: boolean) {
    this.#context = context;
    this.#mayMiss = mayMiss;
  }

  get count(): number {
    return this.#missing.size;
  }

  /** The slaves that could bring back some lost partition. */
  get slaves(): readonly string[] {
    return [...new Set([...this.#missing.values()].flat())].sort();
  }

  get text(): string {
    const back = this.slaves.length === 0 ? '' : `, until these return: ${this.slaves.join(', ')}`;
    return `the backup lacks ${counted(this.count, 'lost partition', 'lost partitions')}${back}`;
  }

  /**
   * Returns the ownerless partitions that are lost, as opposed to about to get a new owner.
   *
   * @throws RefusedError if a partition is lost, unless `mayMiss` is set.
   */
  async among(ownerless: readonly number[]): Promise<readonly number[]> {
    if (ownerless.length === 0) return [];
    const { cluster, call } = this.#context;
    const { lost = [] } = await cluster.status(call);
    const found = lost.filter(({ partition }) => ownerless.includes(partition));
    const [first] = found;
    if (first !== undefined && this.#mayMiss !== true) {
      const why = `partition ${first.partition} is lost: no live slave has all of its data`;
      const hint = this.#mayMiss === false ? '. --without-lost leaves out what is lost' : '';
      throw new RefusedError('CLUSTERDOWN', why + hint);
    }
    for (const { partition, slaves } of found) this.#missing.set(partition, slaves);
    return found.map(({ partition }) => partition);
  }

  /** Whether the error was caused by a newly lost partition that the backup may leave out. */
  async isBehind(error: unknown, partitions: number): Promise<boolean> {
    if (this.#mayMiss !== true || !(error instanceof RefusedError) || error.code !== 'CLUSTERDOWN')
      return false;
    const before = this.count;
    await this.among(Array.from({ length: partitions }, (_, index) => index));
    return this.count > before;
  }

  /** Call when the backup starts over, since lost partitions may be back. */
  forget(): void {
    this.#missing.clear();
  }
}
