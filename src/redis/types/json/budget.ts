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

const KEPT_BYTES_MAX = 512 << 20;

const TOO_MUCH = limit(`the paths of a JSON command take at most 512 MiB of memory ${OR_LESS}`);

export class Budget {
  readonly #data: Pick<Data, 'timer'>;
  #steps = 0;
  #keptBytes = 0;
  #isLate: (() => boolean) | undefined;

  constructor(data: Pick<Data, 'timer'>) {
    this.#data = data;
  }

  /**
   * Counts memory that the command needs until its end.
   * @throws Refusal if it is too much.
   */
  keep(bytes: number): void {
    this.#keptBytes += bytes;
    if (this.#keptBytes > scaledToMemory(KEPT_BYTES_MAX)) throw TOO_MUCH;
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
