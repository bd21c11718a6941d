/** The arguments of LMPOP and ZMPOP: `numkeys key … end [COUNT count]`. */
import { Failure } from '../../../common/reply.ts';
import { ArgumentParser } from './argument-parser.ts';
import { noKeys } from './count.ts';

export interface MultiPop<End> {
  readonly names: readonly Buffer[];
  readonly end: End;
  readonly count: number;
}

const noCount = new Failure('ERR count should be greater than 0');

/** `args` begins with the command's name. `ends` holds the two valid keywords: LEFT and RIGHT, or MIN and MAX. */
export function multiPopOf<End extends string>(
  args: readonly Buffer[],
  ends: readonly [End, End],
): MultiPop<End> | Failure {
  const parser = new ArgumentParser(args, 1);
  const names = parser.several(parser.atLeast(1, noKeys));
  const end = parser.takeOneOf(ends);
  if (end === undefined) parser.fail();
  const count = parser.take('count', 1) ? parser.atLeast(1, noCount) : 1;
  return parser.finish({ names, end: end ?? ends[0], count });
}
