/** The replies of FT.SEARCH and FT.INFO, as texts for people. */
import type { Answer } from '../../common/message/console.ts';
import { inGroupsOf, isCut, listOf, readableOf, scalarOf, shownText, wordOf } from '../answers.ts';

export interface Results {
  readonly total: number;
  readonly hits: readonly Hit[];
}

export interface Hit {
  readonly key: string;
  readonly score: number;
  readonly content: string;
}

/** Reads the reply to a search WITHSCORES. */
export function resultsIn(answer: Answer): Results {
  const [total, ...rest] = listOf(answer);
  const hits = inGroupsOf(3, rest)
    .filter(({ length }) => length === 3)
    .map(([key, score, fields]) => ({
      key: nameOf(key),
      score: Number(wordOf(score)),
      content: inGroupsOf(2, listOf(fields)).map(fieldText).join('\n'),
    }));
  return { total: Number(wordOf(total)), hits };
}

/** The fields in a reply of FT.INFO, as a query names them, each with its type. */
export const schemaIn = (info: Answer): readonly string[] =>
  listOf(memberOf(info, 'attributes')).map(
    (field) => `@${nameOf(memberOf(field, 'attribute'))} ${wordOf(memberOf(field, 'type'))}`,
  );

const memberOf = (pairs: Answer, name: string): Answer | undefined =>
  inGroupsOf(2, listOf(pairs)).find(([one]) => wordOf(one) === name)?.[1];

const nameOf = (answer: Answer | undefined): string => shownText(scalarOf(answer) ?? '');

/**
 * A binary value, such as a vector, is shown only by its size. Its bytes would say nothing, and hide the following
 * fields.
 */
function fieldText([name, answer]: readonly Answer[]): string {
  const value = scalarOf(answer) ?? '';
  const readable = readableOf(value)?.concat(isCut(value) ? '…' : '');
  const text = readable ?? `(${isCut(value) ? value.bytes : value.length} bytes)`;
  return name === '$' ? text : `${nameOf(name)}: ${text}`;
}
