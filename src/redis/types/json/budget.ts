/** Bounds the work of a command whose cost can grow faster than its document, as with `$..*..*`. */
import { OR_LESS, scaledToMemory } from '../../../common/memory-limit.ts';
import { noteProgress } from '../../../common/progress.ts';
import type { Data } from '../../keyspace/data.ts';
import { limit } from './errors.ts';

const TOO_SLOW = limit('the JSON path takes more processor time than --script-time-limit allows');

/** Most commands end within so many steps, and never read the clock. */
const STEPS_BETWEEN_CHECKS = 256;
const BYTES_A_STEP = 1_024;

/** Each takes a hundred bytes of memory. */
const MATCHES_MAX = 1 << 22;

const TOO_MANY = limit(`a JSON command handles at most ${MATCHES_MAX} values one by one ${OR_LESS}`);

/** @throws Refusal if a command cannot hold so many values. */
export function checkMatches(count: number): void {
  if (count > scaledToMemory(MATCHES_MAX)) throw TOO_MANY;
}

export class Budget {
  readonly #data: Pick<Data, 'timer'>;
  #steps = 0;
  #isLate: (() => boolean) | undefined;

  constructor(data: Pick<Data, 'timer'>) {
    this.#data = data;
  }

  /**
   * Counts a step, and the bytes that it reads.
   * @throws Refusal if the time is over.
   */
  spend(bytes = 0): void {
    this.#steps += 1 + Math.floor(bytes / BYTES_A_STEP);
    if (this.#steps < STEPS_BETWEEN_CHECKS) return;
    this.#steps = 0;
    noteProgress();
    if ((this.#isLate ??= this.#data.timer())()) throw TOO_SLOW;
  }
}
