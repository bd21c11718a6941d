/**
 * Filters on labels. A series must meet every expression:
 *
 *     name=value    name=(one,other)     it has the label, with such a value
 *     name!=value   name!=(one,other)    it lacks the label, or has another value
 *     name!=                             it has the label
 *     name=                              it lacks the label
 */
import { fault } from '../../../../common/fault.ts';
import { noteWork } from '../../../../common/memory/drawing.ts';
import { totalLength } from '../../../../common/util/slices.ts';
import { CommandError } from '../../../keyspace/command-error.ts';
import { nameOf } from '../../../keyspace/elements.ts';
import type { WantedLabel } from '../../../keyspace/entry.ts';
import { decodePairs } from '../layout.ts';
import { refusal } from '../opening.ts';

interface Matcher {
  readonly name: string;
  /** Undefined stands for any value. */
  readonly values: ReadonlySet<string> | undefined;
  /** Whether a series must have such a label, rather than lack it. */
  readonly isWanted: boolean;
}

export type LabelFilter = readonly Matcher[];

/** The limits of a filter, which is sent to every partition, and applied to every series. */
export const MATCHERS_MAX = 1_024;
export const BYTES_MAX = 1 << 20;

const TOO_LARGE = new CommandError(
  fault('LIMIT', 'a filter on labels has at most 1,024 expressions and 1 MiB'),
);
const UNREADABLE = refusal('failed parsing labels');

/** @throws CommandError if the filter is invalid. */
export function filterOf(expressions: readonly Buffer[]): LabelFilter {
  if (expressions.length > MATCHERS_MAX || totalLength(expressions) > BYTES_MAX) throw TOO_LARGE;
  const filter = expressions.map((expression) => matcherOf(nameOf(expression)));
  if (wantedBy(filter).length === 0) throw refusal('please provide at least one matcher');
  return filter;
}

function matcherOf(expression: string): Matcher {
  const at = expression.indexOf('=');
  const isNegated = expression[at - 1] === '!';
  const name = expression.slice(0, Math.max(0, at - Number(isNegated)));
  const value = expression.slice(at + 1);
  if (name === '') throw UNREADABLE;
  if (value === '') return { name, values: undefined, isWanted: isNegated };
  return { name, values: new Set(value.startsWith('(') ? listIn(value) : [value]), isWanted: !isNegated };
}

function listIn(text: string): readonly string[] {
  const values = text === '()' ? [] : text.slice(1, -1).split(',');
  if (!text.endsWith(')') || values.includes('')) throw UNREADABLE;
  return values;
}

/** The labels of which the filter names the values. Every filter has at least one. */
export const wantedBy = (filter: LabelFilter): readonly WantedLabel[] =>
  filter.flatMap(({ name, values, isWanted }) => (isWanted && values !== undefined ? { name, values } : []));

/** `labels` are encoded. A name may occur in them several times. */
export function matches(filter: LabelFilter, labels: Buffer): boolean {
  const texts = decodePairs(labels).map(([name, value]) => [nameOf(name), nameOf(value)] as const);
  return filter.every(({ name, values, isWanted }) => {
    noteWork();
    return texts.some((label) => label[0] === name && values?.has(label[1]) !== false) === isWanted;
  });
}
