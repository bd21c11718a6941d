/** Parses the replies of FT.SEARCH and FT.INFO for display. */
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

/** The index's fields from an FT.INFO reply, each formatted as `@name TYPE`. */
export const schemaIn = (info: Answer): readonly string[] =>
  listOf(memberOf(info, 'attributes')).map(
    (field) => `@${nameOf(memberOf(field, 'attribute'))} ${wordOf(memberOf(field, 'type'))}`,
  );

const memberOf = (pairs: Answer, name: string): Answer | undefined =>
  inGroupsOf(2, listOf(pairs)).find(([one]) => wordOf(one) === name)?.[1];

const nameOf = (answer: Answer | undefined): string => shownText(scalarOf(answer) ?? '');

/**
 * Formats one field of a result. A binary value, such as a vector, is shown only by its size, because its bytes are
 * unreadable and would push the following fields out of view.
 */
function fieldText([name, answer]: readonly Answer[]): string {
  const value = scalarOf(answer) ?? '';
  const readable = readableOf(value)?.concat(isCut(value) ? '…' : '');
  const text = readable ?? `(${isCut(value) ? value.bytes : value.length} bytes)`;
  return name === '$' ? text : `${nameOf(name)}: ${text}`;
}
