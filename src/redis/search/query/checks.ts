/** The checks that need the whole tree of a query. */
import type { Field } from '../schema/index-schema.ts';
import { searchError } from '../errors.ts';
import { type Query, childrenOf } from './query.ts';
import type { QueryReader } from './reader.ts';

const isEmptyTerm = (query: Query): boolean => query.kind === 'term' && query.text === '';

/**
 * Rejects a search for the empty string in fields without INDEXEMPTY. `outer` lists the text fields to which the node's
 * ancestors restrict it.
 */
export function checkEmptyValues(query: Query, outer?: readonly Field[]): void {
  const fields = query.textFields?.filter((field) => outer?.includes(field) ?? true) ?? outer;
  if (isEmptyTerm(query)) requireIndexEmpty(fields ?? []);
  if (query.kind === 'tags' && query.patterns.some(isEmptyTerm)) requireIndexEmpty([query.field]);
  for (const child of childrenOf(query)) checkEmptyValues(child, fields);
}

export function checkDistanceNames(nodes: Iterable<Query>, reader: QueryReader): void {
  const names = new Set<string>();
  for (const node of nodes) {
    const name = 'distanceName' in node ? node.distanceName : undefined;
    if (name === undefined) continue;
    if (reader.fieldOf(name) !== undefined)
      throw searchError(`Property \`${name}\` already exists in schema`);
    if (names.has(name)) throw searchError(`Property \`${name}\` specified more than once`);
    names.add(name);
  }
}

function requireIndexEmpty(fields: readonly Field[]): void {
  if (fields.length > 0 && !fields.some(({ flags }) => flags.has('INDEXEMPTY')))
    throw searchError('Use `INDEXEMPTY` in field creation in order to index and query for empty strings');
}
