/** The active WATCHes of one connection, or of all clients behind a gateway's link, indexed by watch number. */
import { noteProgress } from '../../../common/progress.ts';
import { watchedBytesMax, watchWeightOf } from '../../../redis/frontend/transactions/client-watches.ts';
import type { Watch } from '../../owner-state/watched-keys.ts';

/** A link's memory limit for watches, as a multiple of one client's limit. */
const CLIENTS_MAX = 2;

/** The memory overhead of a watch, excluding its keys. */
const WATCH_BYTES = 256;

const weightOf = ({ keys }: Watch): number =>
  keys.reduce((sum, { counter }) => sum + watchWeightOf(counter.key), WATCH_BYTES);

export class Watches {
  readonly #kept = new Map<number, Watch>();
  #bytes = 0;
  #isClosed = false;

  /**
   * Adds a watch, unless its number is in use. Over the limit, the oldest watches are dropped, and their transactions
   * abort.
   */
  keep(number: number, watch: () => Watch): void {
    if (this.#isClosed || this.#kept.has(number)) return;
    const kept = watch();
    this.#kept.set(number, kept);
    this.#bytes += weightOf(kept);
    const bytesMax = CLIENTS_MAX * watchedBytesMax();
    for (const oldest of this.#kept.keys()) {
      if (this.#bytes <= bytesMax) return;
      this.#forget(oldest);
    }
  }

  /** The watches with these numbers, or undefined if any is unknown. */
  all(numbers: readonly number[]): readonly Watch[] | undefined {
    const found = numbers.flatMap((number) => this.#kept.get(number) ?? []);
    return found.length === numbers.length ? found : undefined;
  }

  /** Ends these watches, and returns whether all were known. */
  forget(numbers: readonly number[] = [...this.#kept.keys()]): boolean {
    return numbers.filter((number) => this.#forget(number)).length === numbers.length;
  }

  /** Ends all watches when the connection closes. A WATCH command that is still queued will be ignored when it runs. */
  close(): void {
    this.#isClosed = true;
    this.forget();
  }

  #forget(number: number): boolean {
    noteProgress();
    const watch = this.#kept.get(number);
    if (watch === undefined) return false;
    this.#kept.delete(number);
    this.#bytes -= weightOf(watch);
    watch.among.unwatch(watch);
    return true;
  }
}
