/** Partitions that a backup cannot have: no live slave has all of their data. It fails, unless it is to do without them. */
import { counted } from '../../common/text/amounts.ts';
import { RefusedError } from '../../client/errors.ts';
import type { Context } from '../context.ts';

export class LostPartitions {
  readonly #context: Context;
  readonly #mayMiss: boolean | undefined;
  /** By partition: the slaves that could bring it back. */
  readonly #missing = new Map<number, readonly string[]>();

  /** `mayMiss`: undefined where no option allows that. */
  constructor(context: Context, mayMiss?: boolean) {
    this.#context = context;
    this.#mayMiss = mayMiss;
  }

  get count(): number {
    return this.#missing.size;
  }

  /** Each of them could bring back some. */
  get slaves(): readonly string[] {
    return [...new Set([...this.#missing.values()].flat())].sort();
  }

  get text(): string {
    const back = this.slaves.length === 0 ? '' : `, until these return: ${this.slaves.join(', ')}`;
    return `the backup lacks ${counted(this.count, 'lost partition', 'lost partitions')}${back}`;
  }

  /**
   * Looks whether partitions without an owner are lost, or will soon have another one. Returns those that will never come.
   *
   * @throws RefusedError if there are any, and the backup is to be whole.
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

  /** Whether a part of the backup failed because something was lost meanwhile, and it may do without that. */
  async isBehind(error: unknown, partitions: number): Promise<boolean> {
    if (this.#mayMiss !== true || !(error instanceof RefusedError) || error.code !== 'CLUSTERDOWN')
      return false;
    const before = this.count;
    await this.among(Array.from({ length: partitions }, (_, index) => index));
    return this.count > before;
  }

  /** The backup begins anew. What was lost may be back. */
  forget(): void {
    this.#missing.clear();
  }
}
