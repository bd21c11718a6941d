/**
 * The page holds keys and values as binary strings, with one character per byte. This file converts them for display:
 *
 *     Grüße             valid text                    shown as it is
 *     \x89PNG\r\n       anything else                 shown with escapes, as redis-cli does
 *     "nk\n"            a name that could mislead     shown with quotes and escapes
 */
import { addAll } from '../common/util/add-to.ts';

/** The characters converted per call, because a function cannot take millions of arguments. */
const CHUNK = 8_192;

/** The bytes of a text in UTF-8. */
export function bytesOf(text: string): string {
  const bytes = new TextEncoder().encode(text);
  let all = '';
  for (let at = 0; at < bytes.length; at += CHUNK)
    all += String.fromCharCode(...bytes.subarray(at, at + CHUNK));
  return all;
}

/** Control characters that a text field would change or not show; a tab and a line feed are fine. */
const UNSEEN = /[\u0000-\u0008\u000b-\u001f\u007f]/;

/** Decodes bytes as UTF-8. Returns undefined if they are invalid, or contain control characters (`UNSEEN`). */
export function textOf(bytes: string): string | undefined {
  if (UNSEEN.test(bytes)) return undefined;
  try {
    return new TextDecoder('utf-8', { fatal: true, ignoreBOM: true }).decode(
      Uint8Array.from(bytes, (one) => one.charCodeAt(0)),
    );
  } catch {
    return undefined;
  }
}

const ESCAPES: Readonly<Record<string, string>> = { '\\': '\\\\', '\n': '\\n', '\r': '\\r', '\t': '\\t' };

export const escaped = (bytes: string): string =>
  bytes.replace(
    /[^ -[\]-~]/g,
    (one) => ESCAPES[one] ?? `\\x${one.charCodeAt(0).toString(16).padStart(2, '0')}`,
  );

/** The inverse of `escaped`; undefined if the text is not validly escaped. */
export function unescaped(text: string): string | undefined {
  if (!/^(?:[ -[\]-~]|\\(?:[\\nrt]|x[0-9a-f]{2}))*$/i.test(text)) return undefined;
  return text.replace(/\\(?:x(..)|(.))/g, (_, hex: string | undefined, letter = '') =>
    hex === undefined ? (LETTERS[letter as string] ?? '') : String.fromCharCode(Number.parseInt(hex, 16)),
  );
}

const LETTERS: Readonly<Record<string, string>> = { '\\': '\\', n: '\n', r: '\r', t: '\t' };

/** Characters that show as nothing or as a space, or that reorder the following text. U+2800 is the empty Braille cell. */
const INVISIBLE = /(?! )[\p{C}\p{Z}\p{Default_Ignorable_Code_Point}\u2800]/gu;

/** Quotes bytes as redis-cli does, so that they can be typed again. If they are a `text`, its letters stay as they are. */
export function quoted(bytes: string, text: string | undefined): string {
  // A letter and a separate accent look like the accented letter.
  const inside =
    text !== undefined && text === text.normalize()
      ? text.replaceAll('\\', '\\\\').replace(INVISIBLE, (one) => escaped(bytesOf(one)))
      : escaped(bytes);
  return `"${inside.replaceAll('"', '\\"')}"`;
}

/** Names that need quotes: the empty one, those that look quoted, and those with spaces that a page does not show. */
const UNCLEAR = /^$|^[ "]| $| {2}/;

/** A name, such as a key, for display. Different names give different texts, and every character of those is visible. */
export function shown(bytes: string): string {
  const text = textOf(bytes);
  const isPlain = text?.normalize() === text && text?.search(INVISIBLE) === -1 && !UNCLEAR.test(text);
  return isPlain ? text : quoted(bytes, text).replaceAll('  ', ' \\x20');
}

/** The pattern for SCAN. Input without `*`, `?` or `[` is taken as a key prefix. */
export const patternOf = (typed: string): string => (isPattern(typed) ? typed : prefixPattern(typed));

export const prefixPattern = (prefix: string): string => `${prefix.replace(/[\\*?[]/g, '\\$&')}*`;

export const isPattern = (typed: string): boolean => /[*?[]/.test(typed);

export interface Folder {
  /** The common prefix of the folder's keys, up to and including a colon. */
  readonly prefix: string;
  readonly keys: number;
}

export interface Level {
  readonly folders: readonly Folder[];
  /** Keys that are in no folder. */
  readonly keys: readonly string[];
}

/** Sorts user:2 before user:10. */
export const compareKeys = new Intl.Collator('en', { numeric: true }).compare;

/**
 * Groups keys that begin with `prefix` into folders, by the next colon. A key that would be alone in its folder is
 * listed directly.
 */
export function levelOf(keys: readonly string[], prefix: string): Level {
  const groups = new Map<string, string[]>();
  const single: string[] = [];
  for (const key of keys) {
    const colon = key.indexOf(':', prefix.length);
    if (colon === -1 || colon === key.length - 1) single.push(key);
    else {
      const name = key.slice(0, colon + 1);
      const group = groups.get(name);
      if (group === undefined) groups.set(name, [key]);
      else group.push(key);
    }
  }
  const folders: Folder[] = [];
  for (const [name, group] of groups) {
    if (group.length === 1) addAll(single, group);
    else folders.push({ prefix: name, keys: group.length });
  }
  return {
    folders: folders.sort((a, b) => compareKeys(a.prefix, b.prefix)),
    keys: inOrder(single),
  };
}

export const flatLevel = (keys: readonly string[]): Level => ({ folders: [], keys: inOrder(keys) });

const inOrder = (keys: readonly string[]): readonly string[] => [...keys].sort(compareKeys);

/** Formats a PTTL reply, such as "never", "in 40 s" or "in 3 h". */
export function expiryText(ttlMs: number): string {
  if (ttlMs < 0) return 'never';
  const units = [
    [86_400_000, 'days'],
    [3_600_000, 'h'],
    [60_000, 'min'],
  ] as const;
  const [ms, unit] = units.find(([size]) => ttlMs >= 2 * size) ?? [1_000, 's'];
  return `in ${Math.ceil(ttlMs / ms)} ${unit}`;
}
