/** Compares a query with the schema of its index. A clause that does not fit its field often just matches nothing. */
import { nearest } from '../../common/config/nearest.ts';
import type { SchemaField } from './replies.ts';

/** By the type of a field: how its clause can begin after the colon, and an example. */
const CLAUSES: ReadonlyMap<string, readonly [start: RegExp, example: string]> = new Map([
  ['TEXT', [/^[^{[]/, 'word']],
  ['TAG', [/^\{/, '{value}']],
  ['NUMERIC', [/^\[/, '[1 10]']],
  ['GEO', [/^\[/, '[13.4 52.5 10 km]']],
  ['GEOSHAPE', [/^\[/, '[WITHIN $shape]']],
  ['VECTOR', [/^\[/, '[VECTOR_RANGE 0.5 $vector]']],
]);

const NAME = String.raw`(?:[\w\P{ASCII}]|\\.)+`;

/** Escapes, phrases and tags, in which an `@` names no field; or fields, and the first character after their colon. */
const PARTS = new RegExp(
  String.raw`\\.|"(?:\\.|[^"\\])*"|\{(?:\\.|[^}\\])*\}|@(${NAME})((?:\|${NAME})+(?=\s*:))?(?:\s*:\s*(?=(\S)))?`,
  'gu',
);

export function hintsFor(query: string, schema: readonly SchemaField[]): readonly string[] {
  const hints = [...query.matchAll(PARTS)].flatMap(([, first, others = '', start]) =>
    (`${first ?? ''}${others}`.match(new RegExp(NAME, 'gu')) ?? []).flatMap(
      (name) => hintFor(name.replace(/\\(.)/g, '$1'), start, schema) ?? [],
    ),
  );
  if (!/[@*]/.test(query) && !schema.some(({ type }) => type === 'TEXT'))
    return ['This index has no TEXT field, so words alone match nothing. Name a field with @.'];
  return [...new Set(hints)];
}

function hintFor(
  name: string,
  start: string | undefined,
  schema: readonly SchemaField[],
): string | undefined {
  const field = schema.find((one) => one.name === name);
  if (field === undefined) {
    const names = schema.map((one) => one.name);
    const near = nearest(name, names);
    return `This index has no field @${name}.${near === undefined ? '' : ` Did you mean ${typed(near)}?`}`;
  }
  const clause = CLAUSES.get(field.type);
  if (clause === undefined || start === undefined || clause[0].test(start)) return undefined;
  return `@${name} is a ${field.type} field: write ${typed(name)}:${clause[1]}`;
}

/** A field's name as a query needs it. */
const typed = (name: string): string => `@${name.replace(/[^\w\P{ASCII}]/gu, '\\$&')}`;
