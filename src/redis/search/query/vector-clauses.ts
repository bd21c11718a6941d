/**
 * Parses KNN and VECTOR_RANGE clauses. Their `=>{…}` attributes may come much later in the query, so a clause is
 * converted to a query node only after the whole query has been read.
 */
import type { CommandError } from '../../keyspace/command-error.ts';
import { searchError, unsupported } from '../errors.ts';
import type { VectorField } from '../schema/index-schema.ts';
import { vectorBytesOf } from '../vectors/elements.ts';
import type { Attribute } from './attributes.ts';
import { type Token, unescaped } from './lexer.ts';
import { integerOf, invalidNumber, numberOf, type Operand, readOperand } from './numbers.ts';
import type { Nearest, Query } from './query.ts';
import type { QueryReader } from './reader.ts';
import { checkedOptions, isVectorOption } from './vector-options.ts';

export interface VectorClause {
  readonly fieldName: string;
  readonly vector: Token;
  readonly extent: { readonly radius: Operand } | { readonly count: Token; readonly filter: Query };
  readonly options: Attribute[];
  /** The name given with AS. */
  readonly alias: string | undefined;
  /** The value of `$yield_distance_as`. */
  yieldedName?: string;
}

const COUNT_MAX = 2n ** 58n;

const invalid = (reason: string): CommandError =>
  searchError(`Error parsing vector similarity query: ${reason}`);

const wrongCommand = (expected: string, { at, text }: Token): CommandError =>
  searchError(`Syntax error: ${expected} at offset ${at} near ${text}`);

/** Reads the `[KNN …]` that follows `=>`. */
export function readNearest(reader: QueryReader, filter: Query): VectorClause {
  reader.expect('[');
  const command = reader.expect('word');
  const count = reader.expect(
    reader.isAt('number') && /^\d+$/.test(reader.peek().text) ? 'number' : 'parameter',
  );
  const fieldName = vectorNameAt(reader, reader.expect('field'));
  const vector = reader.expect('parameter');
  if (command.text.toLowerCase() !== 'knn')
    throw wrongCommand('Expecting Vector Similarity command', command);
  const options: Attribute[] = [];
  while (reader.isAt('word') && !reader.isAtKeyword('as'))
    options.push({ name: reader.next().text, value: reader.numericTextOf(reader.expectTerm()) });
  const alias = reader.skip('word') ? reader.textOf(reader.expectTerm()) : undefined;
  reader.expect(']');
  return { fieldName, vector, extent: { count, filter }, options, alias };
}

/** Reads what follows the opening bracket. */
export function readVectorRange(reader: QueryReader, name: Token): VectorClause {
  const command = reader.next();
  const radius = readOperand(reader);
  if (radius.token.isParameter && reader.isAt(']')) {
    if (/^(within|contains|intersects|disjoint)$/i.test(command.text)) throw unsupported('GEOSHAPE');
    throw searchError(`Syntax error: Expecting a geoshape predicate at offset ${radius.token.at}`);
  }
  const vector = reader.expect('parameter');
  if (command.text.toLowerCase() !== 'vector_range')
    throw wrongCommand('expecting vector similarity range command', command);
  reader.expect(']');
  return { fieldName: vectorNameAt(reader, name), vector, extent: { radius }, options: [], alias: undefined };
}

const vectorNameAt = (reader: QueryReader, token: Token): string =>
  reader.fieldAt(token, 'VECTOR')?.name ?? unescaped(token.text);

/** Applies a vector-specific attribute to the clause. Returns false for any other attribute. */
export function addVectorAttribute(clause: VectorClause, attribute: Attribute): boolean {
  const { name, value } = attribute;
  if (value === '') return false;
  if (name.toLowerCase() === 'yield_distance_as') clause.yieldedName = value;
  else if (isVectorOption(name)) clause.options.push(attribute);
  else return false;
  return true;
}

export function vectorNodeOf(reader: QueryReader, clause: VectorClause): Query {
  const { extent, options } = clause;
  const vector = reader.parameterOf(clause.vector);
  const size = 'radius' in extent ? numberOf(reader, extent.radius) : countOf(reader, extent.count);
  const distanceName = distanceNameOf(clause);
  const field = reader.fieldOf(clause.fieldName);
  if (field?.kind !== 'VECTOR') return { kind: 'none' };
  checkVectorBytes(vector, field);
  const written = { parameter: clause.vector.text, options };
  if ('radius' in extent) {
    if (size < 0) throw invalid(`negative radius (${size}) given in a range query`);
    checkedOptions(options, field, 'range');
    return { kind: 'vector-range', field, vector, distanceName, written, radius: size };
  }
  return nearestOf({ field, vector, distanceName, written, count: size, filter: extent.filter }, options);
}

export function checkVectorBytes({ length }: Buffer, field: VectorField): void {
  const bytes = vectorBytesOf(field);
  if (length !== bytes)
    throw invalid(`query vector blob size (${length}) does not match index's expected size (${bytes}).`);
}

export function nearestOf(node: Omit<Nearest, 'kind' | 'efRuntime'>, options: readonly Attribute[]): Nearest {
  const { field, filter } = node;
  const values = checkedOptions(options, field, filter.kind === 'all' ? 'knn' : 'hybrid');
  const efRuntime = Number(values.get('ef_runtime') ?? values.get('search_window_size') ?? field.efRuntime);
  // ADHOC_BF asks for the exact reply.
  const isExact = values.get('hybrid_policy') === 'adhoc_bf';
  return { kind: 'nearest', efRuntime: isExact ? Infinity : efRuntime, ...node };
}

function countOf(reader: QueryReader, token: Token): number {
  const text = reader.textOf(token);
  const count = token.isParameter ? integerOf(text) : Number(text);
  if (count === undefined || count < 0) throw invalidNumber(text, token);
  if (count > COUNT_MAX)
    throw invalid(`query KNN K parameter is too large, must not exceed ${String(COUNT_MAX)}`);
  return count;
}

function distanceNameOf({ fieldName, extent, alias, yieldedName }: VectorClause): string | undefined {
  const preset = 'count' in extent ? `__${fieldName}_score` : undefined;
  if (alias !== undefined && alias !== preset && yieldedName !== undefined)
    throw searchError(`Distance field was specified twice for vector query: ${alias} and ${yieldedName}`);
  return yieldedName ?? alias ?? preset;
}
