/**
 * Parses queries in dialects 1 to 4. The parser mutates its nodes until it returns the tree, so that a long list takes
 * linear time. A subexpression of only stop words parses to undefined, and the operators applied to it are dropped too.
 */
import { type TextField, isIndexedText } from '../schema/index-schema.ts';
import { searchError } from '../errors.ts';
import { optionsOf, readAttributes } from './attributes.ts';
import { checkDistanceNames, checkEmptyValues } from './checks.ts';
import type { Token } from './lexer.ts';
import { LEGACY_PRECEDENCE, type Operator, PRECEDENCE } from './precedence.ts';
import type { Query } from './query.ts';
import { readComparison, readRange } from './ranges.ts';
import { type QueryContext, QueryReader } from './reader.ts';
import { readTags } from './tags.ts';
import {
  addVectorAttribute,
  readNearest,
  readVectorRange,
  type VectorClause,
  vectorNodeOf,
} from './vector-clauses.ts';
import { readWords } from './words.ts';

/**
 * The maximum nesting depth of a query, since parsing and matching are recursive. RediSearch's parser stack holds 256
 * symbols.
 */
export const DEPTH_MAX = 256;

type Part = Query | undefined;

export const parseQuery = (text: string, context: QueryContext): Query =>
  new QueryParser(new QueryReader(text, context)).parse();

class QueryParser {
  readonly #reader: QueryReader;
  /** The vector clauses, keyed by their placeholder nodes. */
  readonly #clauses = new Map<Query, VectorClause>();
  #depth = 0;
  /** True inside the operand of `@field:`, where dialect 2 and later allow no other field name. */
  #isInField = false;
  /** True while only parentheses have been read, which is the only place where a bare `*` is valid. */
  #isAtStart = true;

  constructor(reader: QueryReader) {
    this.#reader = reader;
  }

  parse(): Query {
    const reader = this.#reader;
    const filter = reader.isAt('end') ? undefined : this.#operand('all');
    const root = !reader.isLegacy && reader.skip('=>') ? this.#nearest(filter) : filter;
    reader.expect('end');
    if (root === undefined) return { kind: 'none' };
    for (const [node, clause] of this.#clauses) Object.assign(node, vectorNodeOf(reader, clause));
    checkEmptyValues(root);
    checkDistanceNames(this.#clauses.keys(), reader);
    return root;
  }

  #nearest(filter: Part): Query {
    const node = this.#placeOf(readNearest(this.#reader, filter ?? { kind: 'all' }));
    if (this.#reader.skip('=>')) this.#addAttributes(node);
    return node;
  }

  #operand(operator: Operator): Part {
    const reader = this.#reader;
    const goesOnWith = (reader.isLegacy ? LEGACY_PRECEDENCE : PRECEDENCE)[operator];
    this.#depth += 1;
    if (this.#depth > DEPTH_MAX)
      throw searchError(`Parser stack overflow. The query has more than ${DEPTH_MAX} levels`);
    let left = this.#primary();
    while (left?.kind !== 'all' && goesOnWith.has(reader.peek().kind) && !this.#isAtNearest()) {
      if (reader.skip('=>')) this.#addAttributes(left);
      else left = this.#joinNext(reader.skip('|') ? 'union' : 'intersection', left);
    }
    this.#depth -= 1;
    return left;
  }

  #isAtNearest(): boolean {
    const reader = this.#reader;
    return this.#depth === 1 && !reader.isLegacy && reader.isAt('=>') && reader.peekSecond()?.kind === '[';
  }

  #joinNext(kind: 'union' | 'intersection', left: Part): Part {
    const right = this.#operand(kind);
    if (left === undefined || right === undefined) return left ?? right;
    return (
      extended(left, kind, right) ??
      (this.#reader.isLegacy ? undefined : extended(right, kind, left)) ?? { kind, children: [left, right] }
    );
  }

  #primary(): Part {
    const reader = this.#reader;
    if (reader.skip('(')) return this.#group();
    if (this.#isAtStart && reader.skip('*')) return { kind: 'all' };
    this.#isAtStart = false;
    if (reader.skip('-')) return this.#unary('not');
    if (reader.skip('~')) return this.#unary('optional');
    if (this.#isInField) return readWords(reader);
    if (reader.isAt('field')) return this.#fieldClause(reader.next());
    return !reader.isLegacy && reader.isAtKeyword('ismissing') ? readMissing(reader) : readWords(reader);
  }

  #group(): Part {
    if (this.#reader.isLegacy) this.#isAtStart = false;
    const inner = this.#operand('all');
    this.#reader.expect(')');
    return inner;
  }

  #unary(kind: 'not' | 'optional'): Part {
    const child = this.#operand(kind);
    return child && { kind, child };
  }

  #fieldClause(token: Token): Part {
    const reader = this.#reader;
    const operator = reader.operator();
    if (operator !== undefined) return readComparison(reader, token, operator);
    if (!reader.skip(':')) return this.#inFields(readFieldList(reader, token));
    if (reader.skip('{')) return readTags(reader, reader.fieldAt(token, 'TAG'));
    if (!reader.skip('[')) return this.#inFields([token]);
    const hasCommand = !reader.isLegacy && (reader.isAt('word') || reader.isAt('quoted'));
    return hasCommand ? this.#placeOf(readVectorRange(reader, token)) : readRange(reader, token);
  }

  #inFields(names: readonly Token[]): Part {
    const named = new Set(names.map((name) => this.#reader.fieldAt(name)));
    this.#isInField = !this.#reader.isLegacy;
    const node = this.#operand('field');
    this.#isInField = false;
    // As in RediSearch, a syntax error in the operand is reported before a field of the wrong kind.
    for (const name of names) this.#reader.fieldAt(name, 'TEXT');
    if (node === undefined) return undefined;
    const textFields = (node.textFields ?? [...named]).filter(
      (field): field is TextField => isIndexedText(field) && named.has(field),
    );
    return Object.assign(node, { textFields });
  }

  #addAttributes(node: Part): void {
    const attributes = readAttributes(this.#reader);
    if (node === undefined) return;
    const clause = this.#clauses.get(node);
    for (const attribute of attributes)
      if (clause === undefined || !addVectorAttribute(clause, attribute))
        Object.assign(node, optionsOf(attribute));
  }

  #placeOf(clause: VectorClause): Query {
    const node: Query = { kind: 'none' };
    this.#clauses.set(node, clause);
    return node;
  }
}

/**
 * Appends `child` to a union or intersection of the same kind. As in RediSearch, this happens even across parentheses,
 * and the list's attributes then apply to the child too.
 */
function extended(list: Query, kind: 'union' | 'intersection', child: Query): Part {
  if (list.kind !== kind || list.textFields !== undefined) return undefined;
  // The cast is safe: the parser created this array and has not returned it yet.
  (list.children as Query[]).push(child);
  return list;
}

/** Reads the rest of `@first|second:`. */
function readFieldList(reader: QueryReader, first: Token): Token[] {
  const names = [first];
  do {
    reader.expect('|');
    if (reader.isAt('parameter') || reader.peek().text === '') throw reader.syntaxError();
    names.push(reader.expectTerm());
  } while (!reader.skip(':'));
  return names;
}

function readMissing(reader: QueryReader): Query {
  reader.next();
  reader.expect('(');
  const field = reader.fieldAt(reader.expect('field'));
  reader.expect(')');
  if (field === undefined) return { kind: 'none' };
  if (!field.flags.has('INDEXMISSING'))
    throw searchError(`'ismissing' requires field to be defined with 'INDEXMISSING', field: '${field.name}'`);
  return { kind: 'missing', field };
}
