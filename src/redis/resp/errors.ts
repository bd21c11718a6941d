/**
 * The errors that several commands share. The texts are those of Redis, because clients and their tests compare
 * them.
 *
 * Some errors repeat what the client sent. As in Redis, such a text ends at the first zero byte, and line breaks become
 * blanks. Otherwise an argument could end the error's line and forge another reply.
 */
import { fault } from '../../common/fault.ts';
import { Failure } from '../../common/reply.ts';
import { VALUE_BYTES_MAX } from '../../common/limits.ts';

export const syntaxError = new Failure('ERR syntax error');

export const notAnInteger = new Failure('ERR value is not an integer or out of range');

export const notAFloat = new Failure('ERR value is not a valid float');

export const sumOverflows = new Failure('ERR increment or decrement would overflow');

export const sumNotFinite = new Failure('ERR increment would produce NaN or Infinity');

export const nonLocalKey = new Failure(
  'ERR Script attempted to access a non local key in a cluster node',
  'unsupported',
);
export const crossSlot = new Failure("CROSSSLOT Keys in request don't hash to the same slot", 'unsupported');

export const tooLarge = fault('LIMIT');

export const wrongType = new Failure('WRONGTYPE Operation against a key holding the wrong kind of value');

export const noView = fault('CLUSTERDOWN', 'this server does not know the cluster yet');

/** `name` is the name in the registry: `get`, `client|id`. */
export const wrongArity = (name: string): Failure =>
  new Failure(`ERR wrong number of arguments for '${name}' command`);

export const invalidExpire = (name: string): Failure =>
  new Failure(`ERR invalid expire time in '${name}' command`);

/** An error that repeats what the client sent. `text` must begin with the error code. */
export const echoing = (text: string): Failure =>
  new Failure(text.replace(/[\r\n]+$/, '').replace(/[\r\n]/g, ' '));

/** An argument as part of an error's text. */
export function textOf(bytes: Buffer | undefined): string {
  if (bytes === undefined) return '';
  const end = bytes.indexOf(0);
  // The length is capped, since a RESTORE payload may exceed the longest JavaScript string.
  return bytes.toString('utf8', 0, Math.min(VALUE_BYTES_MAX, end === -1 ? bytes.length : end));
}

/** The data has reached `maxmemory`, and nothing can be evicted. */
export const oom = new Failure("OOM command not allowed when used memory > 'maxmemory'.");
export const oomInExec = new Failure(`EXECABORT Transaction discarded because of: ${oom.text}`);
