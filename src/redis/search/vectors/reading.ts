/** Reads the vectors of one field from documents. Invalid vectors get RediSearch's error messages. */
import {
  childAt,
  countOf,
  digitsOf,
  everyChild,
  findChild,
  isArray,
  isBoolean,
  isNull,
  isNumber,
  isString,
  type Node,
} from '../../datatypes/json/document/node.ts';
import { isStatic } from '../../datatypes/json/path/path.ts';
import { isIntegerType, type VectorField } from '../schema/index-schema.ts';
import type { JsonDocument, SearchDocument } from '../document.ts';
import { decodeVector, ELEMENT_TYPES, vectorBytesOf } from './elements.ts';
import { pathOf } from '../paths.ts';

/** All vectors that a document has in one field, concatenated. A JSON null contributes no vector. */
export type Vectors = Float64Array;

const NOT_A_VECTOR = 'Invalid JSON type: a VECTOR field needs an array of numbers';

export class VectorReader {
  readonly #field: VectorField;

  constructor(field: VectorField) {
    this.#field = field;
  }

  /** Returns undefined if the document lacks the field, and an error message if the value cannot be indexed. */
  read(document: SearchDocument): Vectors | undefined | string {
    if (document.kind === 'JSON') return this.#readJson(document);
    const blob = document.get(this.#field.identifier);
    if (blob === undefined) return undefined;
    const bytes = vectorBytesOf(this.#field);
    if (blob.length === bytes) return decodeVector(blob, this.#field);
    return `Could not add vector with blob size ${blob.length} (expected size ${bytes})`;
  }

  #readJson(document: JsonDocument): Vectors | undefined | string {
    const path = pathOf(this.#field.identifier);
    if (path === undefined) return undefined;
    const nodes = document.select(this.#field.identifier);
    const [node] = nodes;
    if (node === undefined) return undefined;
    if (nodes.length > 1 || isNull(node)) return this.#vectorsOf((visit) => nodes.every(visit));
    if (!isArray(node)) return `Invalid JSON type: ${wrongTypeOf(node)}`;
    const first = childAt(node, 0);
    if (first === undefined) return 'Empty array for vector field on JSON document';
    if (!isArray(first)) return this.#vectorsOf((visit) => visit(node));
    // An array of vectors is accepted only if the path can match several values, as a wildcard can.
    return isStatic(path) ? NOT_A_VECTOR : this.#vectorsOf((visit) => everyChild(node, visit));
  }

  /** Visits the nodes twice, so that nothing is allocated for a value of the wrong shape. */
  #vectorsOf(every: (visit: (node: Node) => boolean) => void): Vectors | string {
    const { dimensions, type } = this.#field;
    const { round } = ELEMENT_TYPES[type];
    const found: { length: number; error?: string | undefined } = { length: 0 };
    every((node) => {
      if (isNull(node)) return true;
      found.length += dimensions;
      found.error = errorOf(node, this.#field);
      return found.error === undefined;
    });
    if (found.error !== undefined) return found.error;
    const vectors = new Float64Array(found.length);
    let at = 0;
    const store = (element: Node): boolean => {
      vectors[at++] = round(Number(digitsOf(element)));
      return true;
    };
    every((node) => everyChild(node, store));
    return vectors;
  }
}

function errorOf(node: Node, { dimensions, type }: VectorField): string | undefined {
  if (!isArray(node)) return NOT_A_VECTOR;
  const length = countOf(node);
  if (length !== dimensions) return `Invalid vector length. Expected ${dimensions}, got ${length}`;
  const { round } = ELEMENT_TYPES[type];
  const fits = (value: number): boolean => round(value) === value;
  const needsIntegers = isIntegerType(type);
  const wrong = findChild(
    node,
    (element) => !isNumber(element) || (needsIntegers && !fits(Number(digitsOf(element)))),
  );
  return wrong && `Invalid vector element at index ${wrong.index}`;
}

function wrongTypeOf(node: Node): string {
  if (isString(node)) return 'String type can represent only TEXT, TAG, GEO or GEOMETRY field';
  if (isNumber(node)) return 'Numeric type can represent only NUMERIC field';
  if (isBoolean(node)) return 'Boolean type can be represent only TAG field';
  return 'Object type can represent only GEOMETRY fields';
}
