/** The list of tags in `@field:{a | b}`. */
import type { Field } from '../schema/index-schema.ts';
import { unescaped } from './lexer.ts';
import type { Pattern, Query } from './query.ts';
import type { QueryReader } from './reader.ts';
import { readPattern, readTermList } from './words.ts';

/** Reads what follows the opening brace. */
export function readTags(reader: QueryReader, field: Field | undefined): Query {
  const patterns: Pattern[] = [];
  do {
    patterns.push(readPattern(reader) ?? readTag(reader));
    // In dialect 1 the closing brace does not end the list: `@field:{a} | b` has two tags.
    while (reader.isLegacy && reader.isAt('}')) reader.next();
  } while (reader.skip('|'));
  if (!reader.isLegacy) reader.expect('}');
  return field?.kind === 'TAG' ? { kind: 'tags', field, patterns } : { kind: 'none' };
}

function readTag(reader: QueryReader): Pattern {
  const terms = reader.isAt('stopword') ? [reader.next()] : readTermList(reader);
  // Two apostrophes, as in `O'Brien | D'Arcy`, must not silently join two tags.
  if (terms.length > 1 && terms.some((term) => reader.isSingleQuoted(term))) throw reader.syntaxError();
  return { kind: 'term', text: terms.map((term) => unescaped(reader.textOf(term))).join(' ') };
}
