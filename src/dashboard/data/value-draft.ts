/**
 * The editable form (draft) of a value: plain text, pretty-printed JSON, or text with escapes for binary data.
 *
 * Whatever the user did not change is written back byte for byte. So JSON is pretty-printed only if removing the white
 * space again gives the original bytes.
 */
import { isCut, readableOf, startOf, type Text } from '../replies.ts';
import { bytesOf, escaped, unescaped } from '../keys.ts';

export interface Draft {
  readonly form: 'text' | 'json' | 'escaped';
  readonly text: string;
}

const STRINGS_AND_BLANKS = /("(?:[^"\\]|\\.)*")|\s+/gs;

export function draftOf(value: Text): Draft {
  const text = readableOf(value);
  if (text === undefined) return { form: 'escaped', text: escaped(startOf(value)) };
  const json = /^[[{]/.test(text) && !isCut(value) ? parsed(text) : undefined;
  // Deeply nested JSON is not pretty-printed: its indentation grows quadratically, and it could overflow the stack.
  if (json === undefined || depthOf(text) > DEPTH_MAX || JSON.stringify(json) !== text)
    return { form: 'text', text };
  return { form: 'json', text: JSON.stringify(json, undefined, 2) };
}

/** The bytes to write for a draft, or undefined if it has an invalid escape sequence. */
export function valueOf({ form, text }: Draft): string | undefined {
  if (form === 'escaped') return unescaped(text);
  // Strip white space instead of serializing the parsed JSON, which would round long numbers.
  const isJson = form === 'json' && parsed(text) !== undefined;
  return bytesOf(isJson ? text.replace(STRINGS_AND_BLANKS, '$1') : text);
}

/** The bytes of all drafts. Throws a message for the user if a draft has an invalid escape sequence. */
export const valuesOf = (drafts: readonly Draft[]): readonly string[] =>
  drafts.map((draft) => {
    const value = valueOf(draft);
    if (value !== undefined) return value;
    throw new Error(
      'Binary values take ASCII. After a backslash comes n, r, t, a backslash, or x and two digits.',
    );
  });

const DEPTH_MAX = 32;

function depthOf(json: string): number {
  let depth = 0;
  let most = 0;
  for (const sign of json.replace(STRINGS_AND_BLANKS, '')) {
    if (sign === '[' || sign === '{') most = Math.max(most, (depth += 1));
    else if (sign === ']' || sign === '}') depth -= 1;
  }
  return most;
}

function parsed(text: string): unknown {
  try {
    return JSON.parse(text);
  } catch {
    return undefined;
  }
}
