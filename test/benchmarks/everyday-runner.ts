/** Runs the works of `everyday-works.ts` at one side. A run has a count of commands, which follows from the last run's rate. */
import { processorMsAt } from './everyday-contenders.ts';
import type { Side } from './everyday-sides.ts';
import { fillFor, KEYS, type Work } from './everyday-works.ts';
import type { Figures } from './results.ts';
import { warmUp } from './warming.ts';

/** No run has less than this share of its work's `count`, since a shorter one would give no rate. */
const COUNT_SHARE_MIN = 0.1;

/** A peer compiles nothing. Its warm-up fills its caches, and finds its rates. */
const PEER_WARMING_SECONDS_MAX = 4;

export class WorkRunner {
  readonly #side: Side;
  readonly #lastRuns = new Map<string, { readonly count: number; readonly rate: number }>();

  constructor(side: Side) {
    this.#side = side;
  }

  /** Writes the data of those works that the side can do, and warms it up with them. */
  async prepare(all: readonly Work[], warmingSeconds: string): Promise<void> {
    const works = all.filter((work) => work.isPossibleAt(this.#side));
    await fillFor(works, this.#side);
    const secondsMax = this.#side.isPiazza ? Infinity : PEER_WARMING_SECONDS_MAX;
    const turns = works.map((work) => (ms: number) => this.run(work, ms));
    await warmUp(turns, `${Math.min(Number(warmingSeconds), secondsMax)}`);
  }

  async run(work: Work, ms: number): Promise<Figures> {
    const count = this.#countOf(work, ms);
    const before = processorMsAt(this.#side);
    const { perSecond: rate, p999, clientMicros } = await work.run(this.#side, count);
    this.#lastRuns.set(work.name, { count, rate });
    return { rate, micros: (1_000 * (processorMsAt(this.#side) - before)) / count, p999, clientMicros };
  }

  /** A work that takes elements must find them, so it takes at most half of those that were brought, or that can differ. */
  #countOf({ name, count, takesFrom }: Work, ms: number): number {
    const wanted = Math.max(COUNT_SHARE_MIN * count, ((this.#lastRuns.get(name)?.rate ?? 0) * ms) / 1_000);
    if (takesFrom === undefined) return Math.ceil(wanted);
    return Math.ceil(Math.min(wanted, this.#lastRuns.get(takesFrom).count / 2, KEYS / 2));
  }
}
