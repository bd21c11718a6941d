/** Streams in the data browser: their entries, the newest first, and their consumer groups. */
import type { ConsoleReply } from '../../common/message/console.ts';
import { inGroupsOf, isList, listOf, scalarOf, type Text, textsOf, argOf } from '../replies.ts';
import type { Kind } from './kind.ts';

const NEWEST = '+';

export const stream: Kind = {
  units: ['entry', 'entries'],
  count: 'XLEN',
  id: 'ID',
  columns: ['Field', 'Value'],
  hasPairs: true,
  searchHint: 'Go to ID, or to a time in ms',
  reader: (key, search, size) => ({
    first: search === '' ? NEWEST : search,
    command: (from, count) => ['XREVRANGE', key, from, '-', 'COUNT', `${count}`],
    page(reply, from, count) {
      const rows = listOf(reply)
        .map(listOf)
        .map(([id, pairs]) => ({ id: argOf(id), cells: textsOf(pairs) }));
      const isLast = rows.length < count || (from === NEWEST && size <= count);
      return { rows, next: isLast ? undefined : `(${rows.at(-1)?.id ?? ''}` };
    },
  }),
  add: (key, cells) => ({ checks: [], writes: [['XADD', key, '*', ...cells]] }),
  // No precondition is needed: an entry never changes, and its id is never reused.
  remove: (key, { row }) => ({ checks: [], writes: [['XDEL', key, row.id ?? '']] }),
};

/** The timestamp in a server-generated id. Undefined for other ids, such as 1-0, which would show as dates in 1970. */
export const timeInId = (id: string): number | undefined =>
  /^\d{13}-\d+$/.test(id) ? Number.parseInt(id) : undefined;

/** The XINFO fields of a group or a consumer. Nil, such as an unknown lag, becomes undefined. */
export type Info = ReadonlyMap<string, Text | undefined>;

export const infosOf = (reply: ConsoleReply): readonly Info[] =>
  listOf(reply)
    .filter(isList)
    .map((pairs) => new Map(inGroupsOf(2, pairs).map(([name, value]) => [argOf(name), scalarOf(value)])));
