/** Takes server replies apart, and renders them as text. */
import type { Answer, Cut } from '../common/message/console.ts';
import { bytesText } from '../common/text/amounts.ts';
import { bytesOf, escaped, textOf } from './keys.ts';
import { grouped } from './words.ts';

/** A string in a reply: either complete, or truncated (`Cut`). */
export type Text = string | Cut;

export const isList = (answer: Answer | undefined): answer is readonly Answer[] => Array.isArray(answer);

export const listOf = (answer: Answer | undefined): readonly Answer[] => (isList(answer) ? answer : []);

export const isCut = (answer: Answer | undefined): answer is Cut =>
  typeof answer === 'object' && 'start' in answer;

export const errorIn = (answer: Answer | undefined): string | undefined =>
  typeof answer === 'object' && 'error' in answer ? answer.error : undefined;

/** A string, a number or a status; undefined for anything else, such as nil. */
export function scalarOf(answer: Answer | undefined): Text | undefined {
  if (typeof answer === 'number') return `${answer}`;
  if (typeof answer !== 'object' || isCut(answer)) return answer;
  if ('integer' in answer) return answer.integer;
  return 'status' in answer ? answer.status : undefined;
}

export const startOf = (text: Text | undefined): string => (isCut(text) ? text.start : (text ?? ''));

/** The text of an answer that is always short, such as a cursor. */
export const wordOf = (answer: Answer | undefined): string => startOf(scalarOf(answer));

export const textsOf = (answer: Answer | undefined): readonly Text[] =>
  listOf(answer).flatMap((one) => scalarOf(one) ?? []);

/** Flattens nested lists. */
export const leavesOf = (answer: Answer): readonly Answer[] =>
  isList(answer) ? answer.flatMap(leavesOf) : [answer];

/** Whether any list in the answer was truncated. */
export const isPartial = (answer: Answer): boolean =>
  leavesOf(answer).some((leaf) => typeof leaf === 'object' && 'more' in leaf);

export const inGroupsOf = <T>(size: number, all: readonly T[]): readonly (readonly T[])[] =>
  Array.from({ length: Math.ceil(all.length / size) }, (_, at) => all.slice(at * size, (at + 1) * size));

/** A truncated string may end in half a UTF-8 character, which must not make it count as binary. */
const LAST_CHARACTER = /[\xc2-\xf4][\x80-\xbf]{0,3}$/;

/** Decodes a string for display. Undefined if it is binary. */
export const readableOf = (text: Text): string | undefined =>
  isCut(text) ? textOf(text.start.replace(LAST_CHARACTER, '')) : textOf(text);

export const shownText = (text: Text): string => readableOf(text) ?? escaped(startOf(text));

/** The characters to escape. They include bidirectional controls, which would reverse the following text. */
const ESCAPED = /[\\\n\t\u202a-\u202e\u2066-\u2069]/g;

/** Quotes a string as redis-cli does, so that it can be typed again. Letters of all languages stay as they are. */
export function quotedText(text: Text): string {
  const inside = readableOf(text)?.replace(ESCAPED, (one) => escaped(bytesOf(one))) ?? escaped(startOf(text));
  return `"${inside.replaceAll('"', '\\"')}"${isCut(text) ? `… (${bytesText(text.bytes)})` : ''}`;
}

/** Quotes a word only if a command line requires it. */
export const typedText = (word: string): string => (/^[!#-&(-[\]-~]+$/.test(word) ? word : quotedText(word));

/** Formats an answer as redis-cli prints it. */
export function answerText(answer: Answer): string {
  if (typeof answer === 'number') return `(integer) ${answer}`;
  if (typeof answer === 'string' || isCut(answer)) return quotedText(answer);
  if (isList(answer)) return listText(answer);
  if ('integer' in answer) return `(integer) ${answer.integer}`;
  if ('error' in answer) return `(error) ${answer.error}`;
  if ('more' in answer) return `… ${grouped(answer.more)} more not shown`;
  return 'status' in answer ? answer.status : '(nil)';
}

function listText(list: readonly Answer[]): string {
  if (list.length === 0) return '(empty array)';
  const width = `${list.length}) `.length;
  const indent = `\n${' '.repeat(width)}`;
  return list
    .map((one, index) => `${index + 1}) `.padStart(width) + answerText(one).replaceAll('\n', indent))
    .join('\n');
}
