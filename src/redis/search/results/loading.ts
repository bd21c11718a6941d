/** Reads the values of properties from documents, for RETURN, LOAD and SORTBY. */
import { noteWork } from '../../../common/memory/drawing.ts';
import { EMPTY } from '../../../common/util/empty.ts';
import { doubleOf } from '../../resp/parse/double.ts';
import * as nodes from '../../datatypes/json/document/node.ts';
import type { Node } from '../../datatypes/json/document/node.ts';
import { listed } from '../../datatypes/json/text/joining.ts';
import { unquoted } from '../../datatypes/json/text/strings.ts';
import { type IndexSchema, type Field, fieldNamed } from '../schema/index-schema.ts';
import type { SearchDocument } from '../document.ts';
import { searchError, searchLimit } from '../errors.ts';
import { MultiValue, NULL, type Value } from '../expressions/value.ts';
import type { Snapshot } from '../index/snapshot.ts';
import type { Arguments } from './arguments.ts';

/**
 * Limits the total text of a path's matches. Matches may be nested, so the total can far exceed the document, and V8's
 * maximum string length.
 */
const MATCHES_BYTES_MAX = 256 << 20;

const PROPERTIES_MAX = 4096;

export interface Property {
  /** The name of a field of the index, a field of a hash, a JSON path, or `__key`. */
  readonly source: string;
  readonly name: string;
}

export type Loader = (document: SearchDocument, docId: number) => Value | undefined;

/** Reads `source [AS name] …`. Only LOAD allows `@` before a source. */
export function readProperties(list: Arguments, option: 'RETURN' | 'LOAD'): Property[] {
  const properties: Property[] = [];
  while (list.remaining > 0) {
    if (properties.length === PROPERTIES_MAX)
      throw searchLimit(`${option} takes at most ${PROPERTIES_MAX} properties`);
    const word = list.text(option);
    const source = option === 'LOAD' && word.startsWith('@') ? word.slice(1) : word;
    properties.push({ source, name: list.accept('AS') ? readAlias(list, option) : source });
  }
  return properties;
}

function readAlias(list: Arguments, option: string): string {
  if (list.remaining === 0) throw searchError(`${option} path AS name - must be accompanied with NAME`);
  if (list.accept('AS')) throw searchError(`Alias for ${option} cannot be \`AS\``);
  return list.text(option);
}

/** Replies never show the fields that hold a document's language, score and payload. */
export const isHidden = ({ languageField, scoreField, payloadField }: IndexSchema, name: string): boolean =>
  name === languageField || name === scoreField || name === payloadField;

export function loaderOf(source: string, snapshot: Snapshot, isMultiValued: boolean): Loader {
  const field = fieldNamed(snapshot.schema, source);
  const identifier = field?.identifier ?? source;
  if (identifier === '__key') return (_, docId) => snapshot.keyOf(docId).toString('latin1');
  return snapshot.schema.keyType === 'HASH'
    ? hashLoaderOf(identifier, field)
    : jsonLoaderOf(identifier, field, isMultiValued);
}

/** All fields of a hash as strings, or a JSON document under the name `$`. */
export function loadAll(document: SearchDocument, isMultiValued: boolean): (readonly [string, Value])[] {
  if (document.kind === 'JSON') {
    const text = document.text().toString('latin1');
    return [['$', isMultiValued ? new MultiValue(text, `[${text}]`) : text]];
  }
  const all = document.all();
  const textAt = (at: number): string => (all[at] ?? EMPTY).toString('latin1');
  return Array.from({ length: all.length / 2 }, (_, pair) => {
    noteWork();
    return [textAt(2 * pair), textAt(2 * pair + 1)];
  });
}

function hashLoaderOf(identifier: string, field: Field | undefined): Loader {
  return (document) => {
    const bytes = document.kind === 'HASH' ? document.get(identifier) : undefined;
    if (bytes === undefined) return undefined;
    return (field?.kind === 'NUMERIC' ? doubleOf(bytes) : undefined) ?? bytes.toString('latin1');
  };
}

function jsonLoaderOf(identifier: string, field: Field | undefined, isMultiValued: boolean): Loader {
  if (!identifier.startsWith('$')) return () => undefined;
  const isSortable = field?.flags.has('SORTABLE') === true;
  return (document) => {
    const matches = document.kind === 'JSON' ? document.select(identifier) : [];
    const [first] = matches;
    if (first === undefined) return undefined;
    if (!isMultiValued) return valueOf(first);
    // For a SORTABLE field, RediSearch returns the stored sort key, so a single value is not wrapped in brackets.
    if (isSortable && matches.length === 1 && !nodes.isContainer(first))
      return nodes.isBoolean(first) ? String(nodes.isTrue(first)) : valueOf(first);
    return multiValueOf(first, matches);
  };
}

function multiValueOf(first: Node, matches: readonly Node[]): MultiValue | undefined {
  const single = nodes.isArray(first) ? nodes.childAt(first, 0) : first;
  if (single === undefined) return undefined;
  if (matches.reduce((sum, { at, end }) => sum + end - at + 1, 0) > MATCHES_BYTES_MAX)
    throw searchLimit(`the matches of a path have at most ${MATCHES_BYTES_MAX >> 20} MiB`);
  return new MultiValue(valueOf(single), listed(matches.map(nodes.textOf), '[]').toString('latin1'));
}

/** Converts a JSON node to a value. A boolean becomes 0 or 1, and an array or object becomes its JSON text. */
export function valueOf(node: Node): Value {
  if (nodes.isNumber(node)) return Number(nodes.digitsOf(node));
  if (nodes.isBoolean(node)) return Number(nodes.isTrue(node));
  if (nodes.isNull(node)) return NULL;
  const text = nodes.textOf(node);
  return (nodes.isString(node) ? unquoted(text) : text).toString('latin1');
}
