/** Limits the bytes that a command may collect in memory for its reply, or for a result that it stores. */
import { Meter } from '../../common/memory/meter.ts';
import { OR_LESS, scaledToMemory } from '../../common/memory/limits.ts';
import { fault } from '../../common/fault.ts';
import { CommandError } from './command-error.ts';

export const replyBytesMax = (): number => scaledToMemory(512 << 20);

/** The overhead that is counted for each element, which is also an object in memory. */
export const ELEMENT_BYTES = 64;

export const REPLY_TOO_LONG = new CommandError(
  fault(
    'LIMIT',
    `a command's result is limited to 512 MiB ${OR_LESS}, counting ${ELEMENT_BYTES} extra bytes per element: request fewer elements, such as with COUNT`,
  ),
);

/** The bytes that these texts count towards the limit. */
export const gatheredBytesOf = (texts: readonly Buffer[]): number =>
  texts.reduce((sum, { length }) => sum + length + ELEMENT_BYTES, 0);

/** @throws CommandError if `count` elements exceed the limit, however short they are. */
export function checkCount(count: number): void {
  if (count * ELEMENT_BYTES > replyBytesMax()) throw REPLY_TOO_LONG;
}

const errorOf = (): Error => REPLY_TOO_LONG;

/** Counts what a command has collected, and throws a `CommandError` when the limit is exceeded. */
export class ResultBudget {
  /** The bytes of the texts, without the overhead per element. */
  bytes = 0;
  readonly #meter = new Meter({ bytes: replyBytesMax(), errorOf });

  /** `count`: how many elements there will be, if that is known. */
  constructor(count = 0) {
    this.add(0, count);
  }

  /** Counts `bytes` more bytes, and `count` elements that have not been counted yet. */
  add(bytes: number, count = 0): void {
    this.bytes += bytes;
    this.#meter.take(count * ELEMENT_BYTES, bytes);
  }
}
