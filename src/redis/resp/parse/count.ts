/** Parses counts that have a minimum: how many elements a client wants, or how many keys follow. */
import { Failure } from '../../../common/reply.ts';
import { integerOf } from './integer.ts';

export const notPositive = new Failure('ERR value is out of range, must be positive');
export const noKeys = new Failure('ERR numkeys should be greater than 0');

/** Returns undefined if the argument is not an integer, or is below `least`. */
export function countOf(bytes: Buffer, least: 0 | 1): number | undefined {
  const count = integerOf(bytes);
  return count === undefined || count < least ? undefined : Number(count);
}
