/** The data browser's interface to a collection type: how to read a page of elements, and how to edit an element. */
import type { ConsoleReply, Command } from '../../common/message/console.ts';
import type { Text } from '../replies.ts';
import type { Edit } from './edit.ts';

export const PAGE_ROWS = 50;

/** The reply of HPEXPIRETIME for a field that never expires. */
export const NO_EXPIRY = -1;

export interface Row {
  /** An index, a rank or the id of an entry. */
  readonly id?: string;
  readonly cells: readonly Text[];
  /** In milliseconds since 1970, or `NO_EXPIRY`. Omitted if unknown, or if elements of this type cannot expire. */
  readonly expiresAt?: number | undefined;
}

export interface Page<Found = Row> {
  readonly rows: readonly Found[];
  /** Where the next page begins; undefined on the last page. */
  readonly next: string | undefined;
}

/** A way to page through a collection. A position is an index, a cursor or an id. */
export interface Reader {
  readonly first: string;
  /**
   * `indexed`: positions are zero-based indices. `sparse`: a filter skips most elements, so filling a page may take
   * many commands.
   */
  readonly manner?: 'indexed' | 'sparse' | undefined;
  command(from: string, count: number): Command;
  page(reply: ConsoleReply, from: string, count: number): Page;
}

/** The element that is being edited (`row`), and all rows of its page. */
export interface Chosen {
  readonly row: Row;
  readonly rows: readonly Row[];
  /** The number of elements in the whole collection. */
  readonly size: number;
}

export interface Kind {
  readonly units: readonly [one: string, many: string];
  /** The command that counts the elements. */
  readonly count: string;
  /** The column heading for `Row.id`. */
  readonly id?: string;
  readonly columns: readonly string[];
  /** Set if each element consists of any number of field-value pairs, as a stream entry does. */
  readonly hasPairs?: true;
  /** The hint text of the search box. */
  readonly searchHint: string;
  reader(key: string, search: string, size: number): Reader;
  /** The command that asks when the named elements expire. Omitted if elements cannot expire. */
  expiries?(key: string, names: readonly string[]): Command;
  /** The edit that adds an element. `place` is the user's choice from `places`. */
  add(key: string, cells: readonly string[], place: string | undefined): Edit;
  /** Where a new element can go, if there is a choice. */
  readonly places?: readonly string[];
  /** The edit that changes an element. Omitted for types whose elements are immutable. */
  change?(key: string, chosen: Chosen, cells: readonly string[]): Edit;
  remove(key: string, chosen: Chosen): Edit;
}

/**
 * The parts of `Kind` that the element dialog uses: `add` for a new element, `change` and `remove` for an existing one.
 */
export type Editing = Pick<Kind, 'units' | 'columns'> & Partial<Kind>;

export const HEAD = 'at the head';

/** Where a new element of a list or an array can go. */
export const ENDS = ['at the tail', HEAD];

export const INDEX_HINT = 'Go to index; -1 is the last';

/** Parses a typed index. Throws a message for the user if it is not a whole number. */
export function indexIn(search: string, size: number): number {
  if (!/^(-?\d{1,15})?$/.test(search)) throw new Error('An index is a whole number.');
  const index = Number(search);
  return index < 0 ? Math.max(0, size + index) : index;
}
