/** Recognizes a schema that is another one with more fields, as after FT.ALTER. */
import { encodeCommand } from '../../resp/writer.ts';
import { propertiesIn } from '../expressions/lexer.ts';
import type { IndexSchema } from './index-schema.ts';
import { argsOf } from './create-command.ts';

/** MAXTEXTFIELDS has no effect, and FT.ALTER may set it. Synonyms concern only queries. */
const formOf = (schema: IndexSchema): Buffer =>
  encodeCommand(
    argsOf({
      ...schema,
      synonyms: undefined,
      initialScan: undefined,
      options: new Set([...schema.options, 'MAXTEXTFIELDS']),
    }),
  );

/** Whether an index of `before` has all documents of `after`, with the same values in the fields that it has. */
export function isExtension(after: IndexSchema, before: IndexSchema): boolean {
  const { length } = before.fields;
  // A FILTER reads a name that is not in the schema from the hash field of that name.
  const filtered = new Set(propertiesIn(after.filter ?? ''));
  return (
    formOf({ ...after, fields: after.fields.slice(0, length) }).equals(formOf(before)) &&
    after.fields.slice(length).every(({ name, identifier }) => name === identifier || !filtered.has(name))
  );
}
