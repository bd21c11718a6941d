/**
 * The error codes that may be shown to anybody. Others are hidden, since a script can put user data into an error's
 * first word.
 */
import { faults } from '../fault.ts';

const OF_REDIS =
  'ASK BUSY BUSYGROUP BUSYKEY CROSSSLOT DENIED ERR EXECABORT IDONTKNOW INVALIDOBJ LOADING MOVED NOAUTH NOGROUP NOPERM ' +
  'NOPROTO NOQUORUM NOSCRIPT NOTBUSY OOM READONLY UNBLOCKED UNKILLABLE WRONGPASS WRONGTYPE';

const KNOWN: ReadonlySet<string> = new Set([...OF_REDIS.split(' '), ...Object.keys(faults)]);

/** Maps unknown codes to `OTHER`. `code` may be followed by the cause of an UNCERTAIN error. */
export const publicCodeOf = (code: string): string =>
  KNOWN.has(code.split(' ', 1)[0] ?? '') ? code : 'OTHER';

/**
 * The code under which an error is counted if a user has worded it, so that it does not pass for a server's trouble.
 * `error` is its text or its code.
 */
export const usersCodeOf = (error: string): string => (error.split(' ', 1)[0] === 'ERR' ? 'ERR' : 'OTHER');
