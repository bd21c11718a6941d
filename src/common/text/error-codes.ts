/** The first words of errors that may be shown to anybody. A script can put its users' data in that place. */
import { faults } from '../fault.ts';

const OF_REDIS =
  'ASK BUSY BUSYGROUP BUSYKEY CROSSSLOT DENIED ERR EXECABORT IDONTKNOW INVALIDOBJ LOADING MOVED NOAUTH NOGROUP NOPERM ' +
  'NOPROTO NOQUORUM NOSCRIPT NOTBUSY OOM READONLY UNBLOCKED UNKILLABLE WRONGPASS WRONGTYPE';

const KNOWN: ReadonlySet<string> = new Set([...OF_REDIS.split(' '), ...Object.keys(faults)]);

/** `code` may be followed by the cause of an unknown outcome. */
export const publicCodeOf = (code: string): string =>
  KNOWN.has(code.split(' ', 1)[0] ?? '') ? code : 'OTHER';
