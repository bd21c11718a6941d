/** Numbers that must not be below some least one: how many elements a client wants, or how many keys follow. */
import { Failure } from '../../../common/reply.ts';
import { integerOf } from './integer.ts';

export const notPositive = new Failure('ERR value is out of range, must be positive');
export const noKeys = new Failure('ERR numkeys should be greater than 0');

/** Undefined if it is no integer, or below the least. */
export function countOf(bytes: Buffer, least: 0 | 1): number | undefined {
  const count = integerOf(bytes);
  return count === undefined || count < least ? undefined : Number(count);
}
