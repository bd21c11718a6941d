/** What the commands on suggestions share in reading their arguments. */
import { Failure } from '../../../common/reply.ts';
import { doubleOf } from '../../resp/parse/double.ts';

/** An upper bound on the length of a keyword or number. */
const ARG_BYTES_MAX = 400;

export const numberOf = (arg: Buffer): number | undefined =>
  arg.length > ARG_BYTES_MAX ? undefined : doubleOf(arg);

/** An error that quotes an argument, which is truncated and kept to one line. */
export const failureAbout = (arg: Buffer, textOf: (quoted: string) => string): Failure =>
  new Failure(textOf(arg.toString('utf8', 0, ARG_BYTES_MAX).replace(/[\r\n]/g, ' ')));
