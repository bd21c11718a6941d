/** What a command gathers in memory, to answer with it or to store it. Its bytes bound it. */
import { OR_LESS, scaledToMemory } from '../../common/memory-limit.ts';
import { fault } from '../../common/fault.ts';
import { noteProgress } from '../../common/progress.ts';
import { Refusal } from '../keyspace/refusal.ts';

export const answerBytesMax = (): number => scaledToMemory(512 << 20);

/** Each element counts so many bytes more: it is an object, too. */
const ELEMENT_BYTES = 64;

export const TOO_LONG_AN_ANSWER = new Refusal(
  fault(
    'LIMIT',
    `one command gathers at most 512 MiB ${OR_LESS}, with ${ELEMENT_BYTES} bytes for each element: ask for fewer`,
  ),
);

/** What these texts count. */
export const gatheredBytesOf = (texts: readonly Buffer[]): number =>
  texts.reduce((sum, { length }) => sum + length + ELEMENT_BYTES, 0);

/** @throws Refusal if so many elements are too much, however short they are. */
export function checkCount(count: number): void {
  if (count * ELEMENT_BYTES > answerBytesMax()) throw TOO_LONG_AN_ANSWER;
}

/** Its methods throw a refusal when it is too much. */
export class Gathering {
  /** Of the texts alone. */
  bytes = 0;
  #count = 0;
  readonly #bytesMax = answerBytesMax();

  /** `count`: how many elements there will be, if that is known. */
  constructor(count = 0) {
    this.add(0, count);
  }

  /** `count`: of elements that were not known before. */
  add(bytes: number, count = 0): void {
    noteProgress();
    this.bytes += bytes;
    this.#count += count;
    if (this.bytes + this.#count * ELEMENT_BYTES > this.#bytesMax) throw TOO_LONG_AN_ANSWER;
  }
}
