/** The watches of one connection, or of all clients of a gateway's link, by the numbers that their server has given them. */
import { noteProgress } from '../../common/progress.ts';
import { watchedBytesMax, watchWeightOf } from '../../redis/session/transactions/watching.ts';
import type { Watch } from './watched-keys.ts';

/** A link has room for several clients that each watch all they may. */
const CLIENTS_MAX = 2;

/** The lower limit during an upgrade, when gateways do not report ended watches, so most kept watches are stale. */
const EARLIER_BYTES_MAX = 32 << 20;

/** What a watch takes besides its keys. */
const WATCH_BYTES = 256;

const weightOf = ({ keys }: Watch): number =>
  keys.reduce((sum, { counter }) => sum + watchWeightOf(counter.key), WATCH_BYTES);

export class Watches {
  readonly #kept = new Map<number, Watch>();
  #bytes = 0;
  #isClosed = false;

  /** A number that is in use keeps its watch. Beyond the limit the oldest are forgotten, and their transactions do nothing. */
  keep(number: number, watch: () => Watch, areEndsTold = true): void {
    if (this.#isClosed || this.#kept.has(number)) return;
    const kept = watch();
    this.#kept.set(number, kept);
    this.#bytes += weightOf(kept);
    const bytesMax = areEndsTold ? CLIENTS_MAX * watchedBytesMax() : EARLIER_BYTES_MAX;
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

  /** The connection has closed. A WATCH of it that is still parked watches nothing. */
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
