/** Makes the table of a constructor such as `{1, a = 2}`, with the sizes that real Lua would give it. */
import { chargedOf } from './sizes.ts';
import { announcedSizeOf, grownSizeOf, isIndex } from '../layout.ts';
import { isMany, type TableNode } from '../syntax/tree.ts';
import { newTable } from '../allocation.ts';
import type { Run, Site, Table, Value } from '../values.ts';

/** The memory that a table's layout reserves for each keyed entry, even one that is nil or repeats a key. */
const RESERVED_BYTES = 32;

export interface Shape {
  /** Whether the last entry gives any number of items. */
  readonly isOpen: boolean;
  readonly arraySize: number;
  /** 0 if no entry has a key. */
  readonly hashSize: number;
  readonly site: Site;
}

export function shapeOf({ entries }: TableNode, site: Site): Shape {
  const last = entries.at(-1);
  const isOpen = last !== undefined && last.key === undefined && isMany(last.value);
  const itemCount = entries.filter(({ key }) => key === undefined).length;
  const arraySize = announcedSizeOf(isOpen ? itemCount - 1 : itemCount);
  const hashSize = grownSizeOf(announcedSizeOf(entries.length - itemCount));
  return { isOpen, arraySize, hashSize, site };
}

/** The table keeps `items`. */
export const tableOfItems = (run: Run, items: Value[], { arraySize, hashSize }: Shape): Table =>
  newTable(run, items, Math.max(arraySize, items.length), hashSize);

/** `fields` are keys and values by turns. */
export function tableOfFields(run: Run, items: Value[], fields: readonly Value[], shape: Shape): Table {
  const table = tableOfItems(run, items, shape);
  const { length } = items;
  run.site = shape.site;
  // A positional item overrides an explicit key with the same index.
  for (let at = 0; at < fields.length; at += 2)
    if (!isIndex(fields[at], length)) table.set(run, fields[at], fields[at + 1]);
  const unused = chargedOf(fields.length / 2 - table.fieldsMax - (items.length - length));
  if (unused > 0) run.sizeMeter.take(RESERVED_BYTES * unused);
  return table;
}
