/** Parses the attributes of a query node: `=>{$name: value; …}`. */
import { searchError } from '../errors.ts';
import { floatOf, integerOf } from './numbers.ts';
import type { NodeOptions } from './query.ts';
import type { QueryReader } from './reader.ts';

export interface Attribute {
  readonly name: string;
  readonly value: string;
}

const BOOLEANS: ReadonlyMap<string, boolean> = new Map([
  ['true', true],
  ['1', true],
  ['false', false],
  ['0', false],
]);

/** Reads the `{…}` that follows `=>`. */
export function readAttributes(reader: QueryReader): Attribute[] {
  const attributes: Attribute[] = [];
  reader.expect('{');
  do {
    if (!reader.isAt('parameter')) continue;
    const name = reader.next().text;
    reader.expect(':');
    attributes.push({ name, value: reader.numericTextOf(reader.expectTerm()) });
  } while (reader.skip(';'));
  reader.expect('}');
  return attributes;
}

/** Converts an attribute that is valid on any node into node options. */
export function optionsOf(attribute: Attribute): NodeOptions {
  const { name, value } = attribute;
  if (value === '') refuseValue(attribute);
  switch (name.toLowerCase()) {
    case 'weight':
      return { weight: atLeast(0, floatOf(value), attribute) };
    case 'slop': {
      const slop = atLeast(-1, integerOf(value), attribute);
      return slop < 0 ? {} : { slop };
    }
    case 'inorder':
      return { isInOrder: isTrue(attribute) };
    case 'phonetic':
      return { isPhonetic: isTrue(attribute) };
    default:
      throw searchError(`Invalid attribute ${name}`);
  }
}

const atLeast = (min: number, number: number | undefined, attribute: Attribute): number =>
  number !== undefined && number >= min ? number : refuseValue(attribute);

const isTrue = (attribute: Attribute): boolean =>
  BOOLEANS.get(attribute.value.toLowerCase()) ?? refuseValue(attribute);

function refuseValue({ name, value }: Attribute): never {
  throw searchError(`Invalid value (${value}) for \`${name}\``);
}
