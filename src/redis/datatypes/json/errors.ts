/**
 * The errors of JSON commands. Clients match on RedisJSON's error messages, so the messages are copied exactly, even
 * where they lack the `ERR` prefix.
 */
import { fault } from '../../../common/fault.ts';
import { Failure } from '../../../common/reply.ts';
import { CommandError } from '../../keyspace/command-error.ts';

export const refusal = (text: string): CommandError => new CommandError(new Failure(text));

export const WRONG_KEY_TYPE = refusal('Existing key has wrong Redis type');
export const NO_KEY = refusal("ERR could not perform this operation on a key that doesn't exist");
export const NOT_AT_ROOT = refusal('ERR new objects must be created at the root');
export const NO_PATH = refusal('ERR Path does not exist');
export const TOO_DEEP = refusal('ERR recursion limit exceeded');
export const NOT_AN_INTEGER = refusal("Couldn't parse as integer");

export const noPathOr = (other: string): CommandError => refusal(`ERR Path does not exist or ${other}`);

export const wrongValueType = (expected: string): CommandError =>
  refusal(`WRONGTYPE wrong type of path value - expected ${expected}`);

export const limit = (text: string): CommandError => new CommandError(fault('LIMIT', text));

export const DOCUMENT_TOO_LARGE = limit('a JSON document has at most 128 MiB');

/** @throws CommandError if `value` is a `Failure`. */
export function orRefuse<Value>(value: Value | Failure): Value {
  if (value instanceof Failure) throw new CommandError(value);
  return value;
}
