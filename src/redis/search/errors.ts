/**
 * The errors of FT.* commands. Most copy RediSearch's wording and have no error code, because clients match on the
 * text.
 */
import { fault, usersError } from '../../common/fault.ts';
import { Failure } from '../../common/reply.ts';
import { Refusal } from '../keyspace/refusal.ts';

const TEXT_LENGTH_MAX = 1024;

/** Decodes a binary (latin1) string. The text may quote client input, so it is truncated and kept to one line. */
const lineOf = (text: string): string =>
  Buffer.from(text.slice(0, TEXT_LENGTH_MAX).replace(/[\r\n]/g, ' '), 'latin1').toString();

/** Builds an error from a binary (latin1) string, which begins with the server's own words. */
export const searchError = (text: string): Refusal => new Refusal(new Failure(lineOf(text)));

/** The error for a definition or a query that exceeds a limit which RediSearch does not have. */
export const searchLimit = (cause: string): Refusal => new Refusal(fault('LIMIT', cause));

export const noSuchIndex = (name: string): Refusal =>
  new Refusal(usersError(lineOf(`${name}: no such index`)));

/** The error for a RediSearch feature that is not implemented. Such features are never silently ignored. */
export const unsupported = (feature: string): Refusal => searchError(`ERR ${feature} is not supported`);
