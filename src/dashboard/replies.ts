/** Takes server replies apart, and renders them as text. */
import type { ConsoleReply, Cut } from '../common/message/console.ts';
import { bytesText } from '../common/text/amounts.ts';
import { escaped, quoted, shown, textOf } from './keys.ts';
import { grouped } from './state-text.ts';

/** A string in a reply: either complete, or truncated (`Cut`). */
export type Text = string | Cut;

export const isList = (reply: ConsoleReply | undefined): reply is readonly ConsoleReply[] =>
  Array.isArray(reply);

export const listOf = (reply: ConsoleReply | undefined): readonly ConsoleReply[] =>
  isList(reply) ? reply : [];

export const isCut = (reply: ConsoleReply | undefined): reply is Cut =>
  typeof reply === 'object' && 'start' in reply;

export const errorIn = (reply: ConsoleReply | undefined): string | undefined =>
  typeof reply === 'object' && 'error' in reply ? reply.error : undefined;

/** A string, a number or a status; undefined for anything else, such as nil. */
export function scalarOf(reply: ConsoleReply | undefined): Text | undefined {
  if (typeof reply === 'number') return `${reply}`;
  if (typeof reply !== 'object' || isCut(reply)) return reply;
  if ('integer' in reply) return reply.integer;
  return 'status' in reply ? reply.status : undefined;
}

export const startOf = (text: Text | undefined): string => (isCut(text) ? text.start : (text ?? ''));

/** The text of a reply that is always short, such as a cursor. */
export const argOf = (reply: ConsoleReply | undefined): string => startOf(scalarOf(reply));

export const textsOf = (reply: ConsoleReply | undefined): readonly Text[] =>
  listOf(reply).flatMap((one) => scalarOf(one) ?? []);

/** Flattens nested lists. */
export const leavesOf = (reply: ConsoleReply): readonly ConsoleReply[] =>
  isList(reply) ? reply.flatMap(leavesOf) : [reply];

/** Whether any list in the reply was truncated. */
export const isPartial = (reply: ConsoleReply): boolean =>
  leavesOf(reply).some((leaf) => typeof leaf === 'object' && 'more' in leaf);

export const inGroupsOf = <T>(size: number, all: readonly T[]): readonly (readonly T[])[] =>
  Array.from({ length: Math.ceil(all.length / size) }, (_, at) => all.slice(at * size, (at + 1) * size));

/** A truncated string may end in half a UTF-8 character, which must not make it count as binary. */
const LAST_CHARACTER = /[\xc2-\xf4][\x80-\xbf]{0,3}$/;

/** Decodes a string for display. Undefined if it is binary. */
export const readableOf = (text: Text): string | undefined =>
  isCut(text) ? textOf(text.start.replace(LAST_CHARACTER, '')) : textOf(text);

export const shownText = (text: Text): string => readableOf(text) ?? escaped(startOf(text));

/** Like `shownText` for a name, which must not look like another. */
export const shownName = (text: Text): string => (isCut(text) ? shownText(text) : shown(text));

/** Quotes a string as redis-cli does, so that it can be typed again. Letters of all languages stay as they are. */
export function quotedText(text: Text): string {
  return quoted(startOf(text), readableOf(text)) + (isCut(text) ? `… (${bytesText(text.bytes)})` : '');
}

/** Quotes an argument only if a command line requires it. */
export const typedText = (arg: string): string => (/^[!#-&(-[\]-~]+$/.test(arg) ? arg : quotedText(arg));

/** Formats a reply as redis-cli prints it. */
export function replyText(reply: ConsoleReply): string {
  if (typeof reply === 'number') return `(integer) ${reply}`;
  if (typeof reply === 'string' || isCut(reply)) return quotedText(reply);
  if (isList(reply)) return listText(reply);
  if ('integer' in reply) return `(integer) ${reply.integer}`;
  if ('error' in reply) return `(error) ${reply.error}`;
  if ('more' in reply) return `… ${grouped(reply.more)} more not shown`;
  return 'status' in reply ? reply.status : '(nil)';
}

function listText(list: readonly ConsoleReply[]): string {
  if (list.length === 0) return '(empty array)';
  const width = `${list.length}) `.length;
  const indent = `\n${' '.repeat(width)}`;
  return list
    .map((one, index) => `${index + 1}) `.padStart(width) + replyText(one).replaceAll('\n', indent))
    .join('\n');
}
