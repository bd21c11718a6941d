/** How long a command waits for an element, such as BLPOP. */
import { Failure } from '../../common/reply.ts';
import { longDoubleOf } from '../types/string/long-double.ts';
import { EMPTY } from '../../common/util/empty.ts';
import { isWord } from '../commands/parse/word.ts';

const badTimeout = new Failure('ERR timeout is not a float or out of range');
const negative = new Failure('ERR timeout is negative');

/** Redis counts milliseconds in a signed integer of 64 bits. */
const MS_MAX = 2 ** 63;

/** In milliseconds; 0: for ever. The timeout stands last, or first before a number of keys. */
export function timeoutIn(args: readonly Buffer[]): number | Failure {
  const [name = EMPTY, first] = args;
  const word = (isWord(name, 'blmpop') || isWord(name, 'bzmpop') ? first : args.at(-1)) ?? EMPTY;
  const text = word.toString('latin1');
  const found = longDoubleOf(word);
  const seconds = found?.kind === 'infinite' ? Infinity : found && Number(text);
  if (seconds === undefined || Number.isNaN(seconds)) return badTimeout;
  const ms = Math.ceil(seconds * 1_000);
  // Redis says so of too large ones, too.
  return ms < 0 || ms >= MS_MAX ? negative : Math.abs(ms);
}
