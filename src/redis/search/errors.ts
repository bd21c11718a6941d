/**
 * The errors of FT.* commands. Most copy RediSearch's wording and have no error code, because clients match on the
 * text.
 */
import { fault, usersError, withoutPromise } from '../../common/fault.ts';
import { Failure } from '../../common/reply.ts';
import { CommandError } from '../keyspace/command-error.ts';

const TEXT_LENGTH_MAX = 1024;

/** Decodes a binary (latin1) string. The text may quote client input, so it is truncated and kept to one line. */
const lineOf = (text: string): string =>
  Buffer.from(text.slice(0, TEXT_LENGTH_MAX).replace(/[\r\n]/g, ' '), 'latin1').toString();

/** Builds an error from a binary (latin1) string, which begins with the server's own words. */
export const searchError = (text: string): CommandError => new CommandError(new Failure(lineOf(text)));

/** The error for a schema or a query that exceeds a limit which RediSearch does not have. */
export const searchLimit = (cause: string): CommandError => new CommandError(fault('LIMIT', cause));

export const noSuchIndex = (name: string): CommandError =>
  new CommandError(usersError(lineOf(`${name}: no such index`)));

/** The error for an index whose stored schema the parser refuses with this error. */
export function unparsableSchema({ failure }: CommandError): CommandError {
  const cause = (withoutPromise(failure) ?? failure.text).replace(/^(ERR|LIMIT) /, '');
  return new CommandError(
    new Failure(
      `ERR this version cannot parse the stored definition of the index (${cause}): drop the index without DD, and create it again`,
    ),
  );
}

/** The error of a search whose index lacks this document. Both texts are binary (latin1) strings. */
export function omittedDocument(name: string, cause: string): CommandError {
  const why = lineOf(cause.replace(/^(ERR|LIMIT) /, ''));
  return searchLimit(`the index cannot take the document "${lineOf(name)}" (${why}): change or delete it`);
}

/** The error for a RediSearch feature that is not implemented. Such features are never silently ignored. */
export const unsupported = (feature: string): CommandError => searchError(`ERR ${feature} is not supported`);

/** A slave of a ring has only some of the documents, and must not answer with those alone. */
export const NEEDS_GATEWAY = new CommandError(
  new Failure('ERR a search covers all partitions: send it to the gateway of this ring', 'unsupported'),
);
