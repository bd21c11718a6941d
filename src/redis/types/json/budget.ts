/**
 * Bounds the time and the memory of a command whose cost can grow faster than its document, as with `$..*..*`.
 *
 * Code that keeps a node (a JSON value), a splice (a text edit) or a location in a list or a map must count it here.
 * They all count towards the same memory limit.
 */
import { OR_LESS, scaledToMemory } from '../../../common/memory-limit.ts';
import { noteProgress } from '../../../common/progress.ts';
import type { Data } from '../../keyspace/data.ts';
import type { Node } from './document/node.ts';
import type { Text } from './document/text.ts';
import { limit } from './errors.ts';

const TOO_SLOW = limit('the JSON path takes more processor time than --script-time-limit allows');

/** The number of steps between checks of the clock. Most commands take fewer, and never read the clock. */
const STEPS_BETWEEN_CHECKS = 256;
export const BYTES_A_STEP = 1_024;

const MATCHES_MAX = 1 << 22;

const TOO_MANY = limit(`a JSON command can process at most ${MATCHES_MAX} individual values ${OR_LESS}`);

/** @throws Refusal if `count` values are more than one command may hold. */
export function checkMatches(count: number): void {
  if (count > scaledToMemory(MATCHES_MAX)) throw TOO_MANY;
}

const KEPT_BYTES_MAX = 2 ** 30;
const NODE_BYTES = 100;
const MAP_ENTRY_BYTES = 64;

/** The memory of a splice, including its Buffer object. */
const SPLICE_BYTES = 160;

/** Written bytes are counted this many times, because they are copied on their way to the pages and the log. */
const WRITTEN_COPIES = 4;

const TOO_MUCH = limit(`a JSON command takes at most 1 GiB of memory ${OR_LESS}`);

export class Budget {
  readonly #data: Pick<Data, 'timer'>;
  readonly #stepsMax: number;
  #checkedSteps = 0;
  #steps = 0;
  #keptBytes = 0;
  /** The part of `#keptBytes` that `briefly` does not release. */
  #lastingBytes = 0;
  /** The source text of the node that was counted last. */
  #source: Text | undefined;
  #isLate: (() => boolean) | undefined;

  constructor(data: Pick<Data, 'timer'>, stepsMax = Infinity) {
    this.#data = data;
    this.#stepsMax = stepsMax;
  }

  /**
   * Counts memory that is needed until the command ends, or until the enclosing call of `briefly` returns.
   * @throws Refusal if the memory limit is exceeded, as do the other `keep…` methods.
   */
  keep(bytes: number): void {
    this.#keptBytes += bytes;
    if (this.#keptBytes > scaledToMemory(KEPT_BYTES_MAX)) throw TOO_MUCH;
  }

  /** Counts a node and the loaded text that it references, unless its parent or the previous node shares that text. */
  keepNode({ source, parent }: Node): void {
    const isShared = source === this.#source || source === parent?.source;
    this.keep(NODE_BYTES + (isShared ? 0 : source.loadedBytes));
    this.#source = source;
  }

  /** Counts a node that is stored in a map under its name or index. */
  keepNamed(node: Node): void {
    this.keepNode(node);
    this.keep(MAP_ENTRY_BYTES + node.at - node.childAt);
  }

  keepSplice(): void {
    this.keep(SPLICE_BYTES);
  }

  keepWritten(bytes: number): void {
    this.keep(WRITTEN_COPIES * bytes);
  }

  /** Runs `work`, and then releases the memory that it has counted. */
  briefly<Result>(work: () => Result): Result {
    const passingBytes = this.#keptBytes - this.#lastingBytes;
    const source = this.#source;
    const result = work();
    this.#keptBytes = passingBytes + this.#lastingBytes;
    this.#source = source;
    return result;
  }

  /** For use within a call of `briefly`: runs `work`, whose memory stays counted after `briefly` has returned. */
  lastingly<Result>(work: () => Result): Result {
    const passingBytes = this.#keptBytes - this.#lastingBytes;
    const result = work();
    this.#lastingBytes = this.#keptBytes - passingBytes;
    return result;
  }

  /** Counts a step, and the bytes that it reads. @throws Refusal if the limit of time or steps is exceeded. */
  spend(bytes = 0): void {
    this.#steps += 1 + Math.floor(bytes / BYTES_A_STEP);
    if (this.#steps < STEPS_BETWEEN_CHECKS) return;
    this.#checkedSteps += this.#steps;
    if (this.#checkedSteps > this.#stepsMax)
      throw limit(`the JSON paths take more than ${this.#stepsMax} steps in one document`);
    this.#steps = 0;
    noteProgress();
    if ((this.#isLate ??= this.#data.timer())()) throw TOO_SLOW;
  }
}
