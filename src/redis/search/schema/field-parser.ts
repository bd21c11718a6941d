/**
 * Parses one field of a schema. Options are accepted only in RediSearch's order, because any other argument begins the
 * next field. For example, `title TEXT SORTABLE weight NUMERIC` defines the fields `title` and `weight`.
 */
import { searchError, unsupported } from '../errors.ts';
import type { Arguments } from '../results/arguments.ts';
import type { IndexSchema, Field, FieldFlag, TextField } from './index-schema.ts';
import { accepted } from './keywords.ts';
import { parseVector } from './vector-parser.ts';
import { NEXT_FIELD } from './create-command.ts';

type KeyType = IndexSchema['keyType'];

const STRING_FLAGS = ['WITHSUFFIXTRIE', 'INDEXEMPTY', 'INDEXMISSING'] as const;

export function parseField(args: Arguments, keyType: KeyType, earlier: readonly Field[]): Field {
  args.accept(NEXT_FIELD);
  const identifier = args.text('SCHEMA');
  const name = args.accept('AS') ? argumentOf('AS', args) : identifier;
  if (earlier.some((field) => field.name === name)) throw searchError(`Duplicate field in schema - ${name}`);
  const flags = new Set<FieldFlag>();
  const field = { place: earlier.length, identifier, name, flags, ...parseType(args, name, flags, keyType) };
  if (args.accept('INDEXMISSING')) flags.add('INDEXMISSING');
  if (field.kind === 'VECTOR') return field;
  parseLastFlags(args, flags, keyType === 'JSON' || field.kind === 'NUMERIC' || flags.has('CASESENSITIVE'));
  if (flags.has('NOINDEX') && flags.has('INDEXMISSING')) {
    throw searchError(`'Field cannot be defined with both \`NOINDEX\` and \`INDEXMISSING\` \`${name}\` '`);
  }
  return field;
}

function parseType(args: Arguments, name: string, flags: Set<FieldFlag>, keyType: KeyType) {
  if (args.remaining === 0) throw searchError(`Field \`${name}\` does not have a type`);
  const kind = accepted(args, 'TEXT', 'TAG', 'NUMERIC', 'GEO', 'VECTOR', 'GEOSHAPE');
  if (kind === undefined) throw searchError(`Invalid field type for field \`${name}\``);
  if (kind === 'GEOSHAPE') throw unsupported(kind);
  if (kind === 'TEXT') return { kind, ...parseText(args, flags) };
  if (kind === 'TAG') return { kind, ...parseTag(args, flags, keyType) };
  return kind === 'VECTOR' ? { kind, ...parseVector(args) } : { kind };
}

function parseText(args: Arguments, flags: Set<FieldFlag>): Pick<TextField, 'weight' | 'isPhonetic'> {
  const settings: { weight: number; isPhonetic?: boolean } = { weight: 1 };
  while (true) {
    const option = accepted(args, 'WEIGHT', 'PHONETIC', 'NOSTEM', ...STRING_FLAGS);
    if (option === undefined) return settings;
    if (option === 'PHONETIC') {
      checkMatcher(argumentOf(option, args));
      settings.isPhonetic = true;
    } else if (option === 'WEIGHT') settings.weight = args.double('weight');
    else flags.add(option);
  }
}

/** As in RediSearch, all four languages get the same algorithm. */
function checkMatcher(matcher: string): void {
  if (!/^dm:(?:en|fr|pt|es)$/.test(matcher))
    throw searchError('Matcher Format: PHONETIC takes dm:en, dm:fr, dm:pt or dm:es');
}

function parseTag(args: Arguments, flags: Set<FieldFlag>, keyType: KeyType): { separator: string } {
  let separator = keyType === 'JSON' ? '' : ',';
  while (true) {
    const option = accepted(args, 'SEPARATOR', 'CASESENSITIVE', ...STRING_FLAGS);
    if (option === undefined) return { separator };
    if (option === 'SEPARATOR') separator = parseSeparator(args);
    else flags.add(option);
  }
}

function parseSeparator(args: Arguments): string {
  const separator = argumentOf('SEPARATOR', args);
  if (separator.length === 1 && separator !== '\0') return separator;
  throw searchError(`Tag separator must be a single character. Got \`${separator}\``);
}

function parseLastFlags(args: Arguments, flags: Set<FieldFlag>, isNeverNormalized: boolean): void {
  while (true) {
    const flag = accepted(args, 'SORTABLE', 'NOINDEX');
    if (flag === undefined) return;
    flags.add(flag);
    if (flag === 'SORTABLE' && (args.accept('UNF') || isNeverNormalized)) flags.add('UNF');
  }
}

function argumentOf(option: string, args: Arguments): string {
  if (args.remaining === 0) throw searchError(`${option} requires an argument`);
  return args.text(option);
}
