/** The functions of expressions, by their names in lower case. */
import { type Builtin, checkCount } from './arguments.ts';
import { DATE_FUNCTIONS } from './dates.ts';
import { NUMBER_FUNCTIONS } from './numbers.ts';
import { STRING_FUNCTIONS } from './strings.ts';

/** Always true: only a property can be missing, and `../evaluation.ts` handles `exists(@property)` itself. */
const exists: Builtin = (args) => {
  checkCount('exists', args, 1);
  return 1;
};

export const FUNCTIONS: ReadonlyMap<string, Builtin> = new Map(
  Object.entries({ exists, ...NUMBER_FUNCTIONS, ...STRING_FUNCTIONS, ...DATE_FUNCTIONS }),
);

/** `case` and `matched_terms` need more than their argument values, so `../evaluation.ts` implements them itself. */
export const isFunction = (name: string): boolean =>
  FUNCTIONS.has(name) || name === 'case' || name === 'matched_terms';
