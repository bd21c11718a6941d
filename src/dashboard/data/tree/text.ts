/** Formats JSON text for display. The text is never parsed, so member order and all digits are preserved. */
import { isCut, quotedText, shownText, type Text } from '../../replies.ts';
import type { Place } from './value.ts';

/** Escapes DEL, the only control character that the server leaves unescaped. */
const visible = (json: string): string => json.replaceAll('\x7f', '\\u007f');

/** Strips the brackets from the reply of JSON.GET for a path with one match. */
export const textIn = (match: Text): Text =>
  isCut(match)
    ? { ...match, start: visible(match.start.slice(1)), bytes: match.bytes - 2 }
    : visible(match.slice(1, -1));

/** A string, an empty container, or a punctuation mark. */
const TOKENS = /"[^"\\]*(?:\\.[^"\\]*)*"|\[\]|\{\}|[[\]{},:]/g;

/** Longer JSON is not pretty-printed, because a text field with many thousands of lines is slow. */
const INDENTED_BYTES_MAX = 32 * 1024;
const INDENTS_MAX = 16;

/** Pretty-prints compact JSON with a line for each member and element, unless it is long. */
export function indented(json: Text): Text {
  if (isCut(json) || json.length > INDENTED_BYTES_MAX) return json;
  let depth = 0;
  const lineBreak = (change: number): string => `\n${'  '.repeat(Math.min((depth += change), INDENTS_MAX))}`;
  return json.replace(TOKENS, (token) => {
    if (token === '[' || token === '{') return token + lineBreak(1);
    if (token === ']' || token === '}') return lineBreak(-1) + token;
    if (token === ',') return token + lineBreak(0);
    return token === ':' ? ': ' : token;
  });
}

/** Labels are truncated to this length, which is more than a line shows. */
const LABEL_LENGTH = 200;

const shortened = (text: string): string =>
  text.length > LABEL_LENGTH ? `${text.slice(0, LABEL_LENGTH)}…` : text;

/** The label of a tree row. Member names are quoted, to distinguish them from array indices. */
export const stepText = (step: Place['step']): string =>
  typeof step === 'string' ? shortened(quotedText(step)) : `${step ?? '$'}`;

export const pathText = (path: string): string => shortened(shownText(path));
