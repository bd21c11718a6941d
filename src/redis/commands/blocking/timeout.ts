/** The timeout of BLPOP and its relatives. */
import { Failure } from '../../../common/reply.ts';
import { EMPTY } from '../../../common/util/empty.ts';
import { longDoubleOf } from '../../../common/libc/long-double.ts';

const badTimeout = new Failure('ERR timeout is not a float or out of range');
const negative = new Failure('ERR timeout is negative');
const outOfRange = new Failure('ERR timeout is out of range');

/** Redis counts milliseconds in a signed integer of 64 bits. */
const MS_MAX = 2 ** 63;

/** Parses a timeout given in seconds, and returns milliseconds. 0 means no timeout. */
export function timeoutOf(arg: Buffer = EMPTY): number | Failure {
  const text = arg.toString('latin1');
  const found = longDoubleOf(arg);
  const seconds = found?.kind === 'infinite' ? Infinity : found && Number(text);
  if (seconds === undefined || Number.isNaN(seconds)) return badTimeout;
  const ms = Math.ceil(seconds * 1_000);
  if (ms >= MS_MAX) return outOfRange;
  return ms < 0 ? negative : Math.abs(ms);
}
