/**
 * A value as it is edited: as text, as JSON with line breaks, or with escapes if it is no text.
 *
 * Whatever was not changed is written back to the byte. So JSON gets line breaks only if taking them out again gives the
 * same bytes.
 */
import { bytesOf, escaped, textOf, unescaped } from '../keys.ts';

export interface Draft {
  readonly form: 'text' | 'json' | 'escaped';
  readonly text: string;
}

export function draftOf(value: string): Draft {
  const text = textOf(value);
  if (text === undefined) return { form: 'escaped', text: escaped(value) };
  const json = /^[[{]/.test(text) ? parsed(text) : undefined;
  if (json === undefined || JSON.stringify(json) !== text) return { form: 'text', text };
  return { form: 'json', text: JSON.stringify(json, undefined, 2) };
}

/** The bytes to be written; undefined if there is a wrong escape. */
export function valueOf({ form, text }: Draft): string | undefined {
  if (form === 'escaped') return unescaped(text);
  const json = form === 'json' ? parsed(text) : undefined;
  return bytesOf(json === undefined ? text : JSON.stringify(json));
}

function parsed(text: string): unknown {
  try {
    return JSON.parse(text);
  } catch {
    return undefined;
  }
}
