/**
 * Reads a document's values for one field, and checks their types. On failure, the functions return the error message
 * as a string.
 */
import { BUFFER_BYTES } from '../../../common/memory/drawing.ts';
import type { Meter } from '../../../common/memory/meter.ts';
import { doubleOf } from '../../resp/parse/double.ts';
import { checkMatches } from '../../datatypes/json/costs.ts';
import * as json from '../../datatypes/json/document/node.ts';
import { unquoted } from '../../datatypes/json/text/strings.ts';
import type { SearchDocument } from '../document.ts';

export interface Values<Value> {
  /** All values except JSON nulls. */
  readonly all: readonly Value[];
  /** The value by which the document is sorted. Undefined if the first value is a JSON null. */
  readonly first: Value | undefined;
  /** Whether the values come from an array, or from several matches of a path. */
  readonly isMulti: boolean;
}

/** A field's values, an error message, or undefined if the document lacks the field. */
export type ParsedField<Value> = Values<Value> | string | undefined;

interface JsonType<Value> {
  /** Converts a node to a value. Returns undefined if the node has the wrong JSON type. */
  readonly valueOf: (node: json.Node) => Value | undefined;
  readonly elementError: string;
  /** The heap that one value takes in a list. */
  readonly bytes: number;
}

const STRINGS: JsonType<Buffer> = {
  valueOf: (node) => (json.isString(node) ? unquoted(json.textOf(node)) : undefined),
  elementError: 'TEXT/TAG fields can only contain strings or nulls',
  bytes: BUFFER_BYTES,
};

const NUMBERS: JsonType<number> = {
  valueOf: (node) => (json.isNumber(node) ? Number(json.digitsOf(node)) : undefined),
  elementError: 'NUMERIC fields can only contain numeric or nulls',
  bytes: 16,
};

/** An error quotes at most this much of a value, because the index keeps its last error in memory. */
const QUOTED_BYTES_MAX = 256;

export class ValueReader {
  readonly #identifier: string;

  constructor(identifier: string) {
    this.#identifier = identifier;
  }

  isIn(document: SearchDocument): boolean {
    if (document.kind === 'JSON') return document.select(this.#identifier).length > 0;
    return document.get(this.#identifier) !== undefined;
  }

  strings(document: SearchDocument): ParsedField<Buffer> {
    if (document.kind === 'JSON') return valuesOf(document.select(this.#identifier), STRINGS, document.meter);
    const bytes = document.get(this.#identifier);
    return bytes && single(bytes);
  }

  /** A JSON boolean is accepted as a tag, but only if it is the path's sole match and is not in an array. */
  tags(document: SearchDocument): ParsedField<Buffer> {
    if (document.kind === 'HASH') return this.strings(document);
    const nodes = document.select(this.#identifier);
    const only = nodes.length === 1 ? nodes[0] : undefined;
    return only && json.isBoolean(only)
      ? single(json.textOf(only))
      : valuesOf(nodes, STRINGS, document.meter);
  }

  numbers(document: SearchDocument): ParsedField<number> {
    if (document.kind === 'JSON') return valuesOf(document.select(this.#identifier), NUMBERS, document.meter);
    const bytes = document.get(this.#identifier);
    if (bytes === undefined) return undefined;
    const value = doubleOf(bytes);
    if (value !== undefined) return single(value);
    return `Invalid numeric value: '${bytes.toString('latin1', 0, QUOTED_BYTES_MAX)}'`;
  }
}

const single = <Value>(value: Value): Values<Value> => ({ all: [value], first: value, isMulti: false });

function valuesOf<Value>(
  nodes: readonly json.Node[],
  type: JsonType<Value>,
  meter: Meter,
): ParsedField<Value> {
  const node = nodes[0];
  if (node === undefined) return undefined;
  if (nodes.length > 1 || json.isNull(node)) return multiple((visit) => nodes.every(visit), type, meter);
  if (json.isArray(node)) return multiple((visit) => json.everyChild(node, visit), type, meter);
  const value = type.valueOf(node);
  return value === undefined ? `Invalid JSON type: ${useOf(node)}` : single(value);
}

/** @throws CommandError if there are too many values. */
function multiple<Value>(
  every: (visit: (node: json.Node) => boolean) => boolean,
  type: JsonType<Value>,
  meter: Meter,
): ParsedField<Value> {
  const all: Value[] = [];
  let first: Value | undefined;
  let count = 0;
  const isValid = every((node) => {
    const value = type.valueOf(node);
    if (count === 0) first = value;
    meter.take(type.bytes);
    checkMatches((count += 1));
    if (value !== undefined) all.push(value);
    return value !== undefined || json.isNull(node);
  });
  return isValid ? { all, first, isMulti: true } : type.elementError;
}

function useOf(node: json.Node): string {
  if (json.isString(node)) return 'String type can represent only TEXT, TAG, GEO or GEOMETRY field';
  if (json.isNumber(node)) return 'Numeric type can represent only NUMERIC field';
  if (json.isBoolean(node)) return 'Boolean type can be represent only TAG field';
  return 'Object type can represent only GEOMETRY fields';
}
