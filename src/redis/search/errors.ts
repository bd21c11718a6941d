/**
 * The errors of FT.* commands. Most copy RediSearch's wording and have no error code, because clients match on the
 * text.
 */
import { Failure } from '../../common/reply.ts';
import { Refusal } from '../keyspace/refusal.ts';

const TEXT_LENGTH_MAX = 1024;

/**
 * Builds an error from a binary (latin1) string. The text may quote client input, so it is truncated and kept to one
 * line.
 */
export function searchError(text: string): Refusal {
  const line = text.slice(0, TEXT_LENGTH_MAX).replace(/[\r\n]/g, ' ');
  return new Refusal(new Failure(Buffer.from(line, 'latin1').toString()));
}

/** The error for a RediSearch feature that is not implemented. Such features are never silently ignored. */
export const unsupported = (feature: string): Refusal => searchError(`ERR ${feature} is not supported`);
