/** The errors of search. Most have RediSearch's words and no error code, because programs match them by their text. */
import { Failure } from '../../common/reply.ts';
import { Refusal } from '../keyspace/refusal.ts';

const TEXT_LENGTH_MAX = 1024;

/** The text has one character for each byte. It may quote a client's words, so it is cut and kept to one line. */
export function searchError(text: string): Refusal {
  const line = text.slice(0, TEXT_LENGTH_MAX).replace(/[\r\n]/g, ' ');
  return new Refusal(new Failure(Buffer.from(line, 'latin1').toString()));
}

/** The error for a RediSearch feature that is not implemented. Such features are never silently ignored. */
export const unsupported = (feature: string): Refusal => searchError(`ERR ${feature} is not supported`);
