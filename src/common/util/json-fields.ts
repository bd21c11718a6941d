/**
 * Finds the fields of a JSON object as they are written. `JSON.parse` loses that: of two fields with one name it keeps
 * the last, and it rounds a number that JavaScript cannot hold.
 *
 *     {"key":"a","value":1.0,"value":12345678901234567890}   →   key "a", value 1.0, value 12345678901234567890
 */
export interface Field {
  readonly name: string;
  /** The value's own text: with its quotes if it is a string. */
  readonly source: string;
}

const OPENING = '{[';
const CLOSING = '}]';

/** The fields of an object, in source order. The text must be a valid JSON object. */
export function fieldsIn(object: string): readonly Field[] {
  const fields: Field[] = [];
  let at = object.indexOf('{') + 1;
  for (;;) {
    const start = object.indexOf('"', at);
    if (start === -1) return fields;
    const end = endOfString(object, start);
    const colon = object.indexOf(':', end);
    at = endOfValue(object, colon + 1);
    const name = String(JSON.parse(object.slice(start, end)));
    fields.push({ name, source: object.slice(colon + 1, at).trim() });
  }
}

/** The source text of each element. The text must be a valid JSON array. */
export function elementsIn(array: string): readonly string[] {
  const inside = array.trim().slice(1, -1);
  const elements: string[] = [];
  for (let at = 0; at < inside.length;) {
    const end = endOfValue(inside, at);
    elements.push(inside.slice(at, end).trim());
    at = end + 1;
  }
  return elements;
}

/** The name of a field that is there twice, with different values. */
export function contradictionIn(fields: readonly Field[]): string | undefined {
  const known = new Map<string, string>();
  for (const { name, source } of fields) {
    if ((known.get(name) ?? source) !== source) return name;
    known.set(name, source);
  }
  return undefined;
}

/** The fields that an object may have. One that holds an object, or a list of objects, has their fields. */
export interface KnownFields {
  readonly [name: string]: true | KnownFields;
}

export interface UnknownField {
  /** Such as `value.groups.lag`. */
  readonly path: string;
  readonly value: unknown;
}

/** The fields of a parsed object, or list of objects, that are not known. A field that is null counts as absent. */
export function* unknownFieldsIn(content: unknown, known: KnownFields, prefix = ''): Generator<UnknownField> {
  for (const object of [content].flat()) {
    if (typeof object !== 'object' || object === null || Array.isArray(object)) continue;
    for (const [name, value] of Object.entries(object)) {
      const inner = Object.hasOwn(known, name) ? known[name] : undefined;
      if (inner === true || value === null) continue;
      if (inner === undefined) yield { path: prefix + name, value };
      else yield* unknownFieldsIn(value, inner, `${prefix}${name}.`);
    }
  }
}

/** Where the next comma or the end of the object is. */
function endOfValue(text: string, from: number): number {
  let depth = 0;
  let at = from;
  while (at < text.length) {
    const letter = text.charAt(at);
    if (depth === 0 && (letter === ',' || letter === '}')) return at;
    if (OPENING.includes(letter)) depth += 1;
    if (CLOSING.includes(letter)) depth -= 1;
    at = letter === '"' ? endOfString(text, at) : at + 1;
  }
  return at;
}

/** The index after a string's closing quote. A quote that follows an odd number of backslashes is escaped. */
function endOfString(text: string, start: number): number {
  for (let quote = text.indexOf('"', start + 1); quote !== -1; quote = text.indexOf('"', quote + 1)) {
    let before = quote - 1;
    while (text.charAt(before) === '\\') before -= 1;
    if ((quote - before) % 2 === 1) return quote + 1;
  }
  return text.length;
}
