/** Parses the replies of FT.SEARCH and FT.INFO for display. */
import type { ConsoleReply } from '../../common/message/console.ts';
import { inGroupsOf, isCut, listOf, readableOf, scalarOf, shownName, argOf } from '../replies.ts';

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
export function resultsIn(reply: ConsoleReply): Results {
  const [total, ...rest] = listOf(reply);
  const hits = inGroupsOf(3, rest)
    .filter(({ length }) => length === 3)
    .map(([key, score, fields]) => ({
      key: nameOf(key),
      score: Number(argOf(score)),
      content: inGroupsOf(2, listOf(fields)).map(fieldText).join('\n'),
    }));
  return { total: Number(argOf(total)), hits };
}

export interface SchemaField {
  readonly name: string;
  /** The field's type in the schema, such as TEXT or TAG. */
  readonly type: string;
}

/** The index's fields from an FT.INFO reply. */
export const schemaIn = (info: ConsoleReply): readonly SchemaField[] =>
  listOf(memberOf(info, 'attributes')).map((field) => ({
    name: nameOf(memberOf(field, 'attribute')),
    type: argOf(memberOf(field, 'type')),
  }));

const memberOf = (pairs: ConsoleReply, name: string): ConsoleReply | undefined =>
  inGroupsOf(2, listOf(pairs)).find(([one]) => argOf(one) === name)?.[1];

const nameOf = (reply: ConsoleReply | undefined): string => shownName(scalarOf(reply) ?? '');

/**
 * Formats one field of a result. A binary value, such as a vector, is shown only by its size, because its bytes are
 * unreadable and would push the following fields out of view.
 */
function fieldText([name, reply]: readonly ConsoleReply[]): string {
  const value = scalarOf(reply) ?? '';
  const readable = readableOf(value)?.concat(isCut(value) ? '…' : '');
  const text = readable ?? `(${isCut(value) ? value.bytes : value.length} bytes)`;
  return name === '$' ? text : `${nameOf(name)}: ${text}`;
}
