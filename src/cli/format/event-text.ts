/**
 * Formats a cluster event as a human-readable line, in the local time zone.
 *
 *     12  2026-03-01 14:02:11.250  warn  s2 declared dead: its process has exited
 */
import type { ClusterEvent } from '../../common/message/admin.ts';
import { type Paint, printable } from '../../status/text/paint.ts';

const NUMBER_WIDTH = 6;

export function eventText({ number, at, level, text }: ClusterEvent, paint: Paint): string {
  const place = String(number).padStart(NUMBER_WIDTH);
  return `${paint(`${place}  ${localTime(at)}`, 'dim')}  ${level === 'warn' ? paint('warn', 'yellow') : 'info'}  ${printable(text)}`;
}

export function localTime(ms: number): string {
  const date = new Date(ms);
  const two = (value: number): string => String(value).padStart(2, '0');
  const day = [date.getFullYear(), two(date.getMonth() + 1), two(date.getDate())].join('-');
  const time = [date.getHours(), date.getMinutes(), date.getSeconds()].map(two).join(':');
  return `${day} ${time}.${String(date.getMilliseconds()).padStart(3, '0')}`;
}
