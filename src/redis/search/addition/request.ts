/** Parses the arguments of FT.ADD that follow the key, with the errors of RediSearch. */
import { noteWork } from '../../../common/memory/drawing.ts';
import { bytesOfText } from '../../../common/util/short-copy.ts';
import { ArgumentParser } from '../../resp/parse/argument-parser.ts';
import { searchError } from '../errors.ts';
import { finiteIn } from '../results/arguments.ts';
import type { IndexSchema } from '../schema/index-schema.ts';
import { languageNamed, refuseUnsupportedLanguage } from '../schema/languages.ts';

/** The fields in which FT.ADD stores what it is told about a document, by the schema's setting that names each. */
export const IMPLICIT_FIELDS = {
  scoreField: '__score',
  languageField: '__language',
  payloadField: '__payload',
} as const;

export type ImplicitField = keyof typeof IMPLICIT_FIELDS;

const FLAGS = ['replace', 'partial', 'nocreate'] as const;
const VALUED_OPTIONS = ['payload', 'language', 'if'] as const;

/** An upper bound on the length of a keyword or a language's name. */
const WORD_BYTES_MAX = 400;

export interface Addition {
  readonly flags: ReadonlySet<(typeof FLAGS)[number]>;
  /** The expression after IF. */
  readonly condition: Buffer | undefined;
  /** Alternating names and values of the hash's fields, with the implicit ones at the end. */
  readonly pairs: readonly Buffer[];
  readonly implicitFields: readonly ImplicitField[];
}

type Values = Partial<Record<(typeof VALUED_OPTIONS)[number], Buffer>>;

/** `score [REPLACE] [PARTIAL] [NOCREATE] [LANGUAGE name] [PAYLOAD bytes] [IF expression] FIELDS name value …` */
export function parseAddition(args: readonly Buffer[]): Addition {
  const parser = new ArgumentParser(args);
  const scoreText = parser.bytes();
  const score = finiteIn(scoreText);
  if (score === undefined) throw searchError('Could not parse document score');
  if (score < 0 || score > 1) throw searchError('Score must be between 0 and 1');
  const { flags, values } = readOptions(parser);
  if (parser.remaining % 2 > 0) throw searchError('Fields must be specified in FIELD VALUE pairs');
  if (values.language !== undefined) checkLanguage(wordOf(values.language));
  const implicit = [
    // A partial update must also be able to set an earlier score back to 1.
    ['scoreField', score !== 1 || flags.has('partial') ? scoreText : undefined],
    ['languageField', values.language],
    ['payloadField', values.payload],
  ] as const;
  const implicitPairs = implicit.flatMap(([name, value]) =>
    value === undefined ? [] : [bytesOfText(IMPLICIT_FIELDS[name]), value],
  );
  return {
    flags,
    condition: values.if,
    pairs: [...parser.several(parser.remaining), ...implicitPairs],
    implicitFields: implicit.flatMap(([name, value]) => (value === undefined ? [] : [name])),
  };
}

/** Reads up to and including FIELDS. */
function readOptions(parser: ArgumentParser): Pick<Addition, 'flags'> & { readonly values: Values } {
  const flags = new Set<(typeof FLAGS)[number]>();
  const values: Values = {};
  while (!parser.take('fields')) {
    noteWork();
    if (!parser.hasMore) throw searchError('No field list found');
    const flag = parser.takeOneOf(FLAGS);
    if (flag === undefined) readValue(parser, values);
    else flags.add(flag);
  }
  return { flags, values };
}

function readValue(parser: ArgumentParser, values: Values): void {
  const option = parser.takeOneOf(VALUED_OPTIONS);
  if (option === undefined) throw searchError(`Unknown keyword \`${wordOf(parser.bytes())}\` provided`);
  if (!parser.hasMore)
    throw searchError(
      `Parsing error for document option ${option.toUpperCase()}: Expected an argument, but none provided`,
    );
  values[option] = parser.bytes();
}

const wordOf = (arg: Buffer): string => arg.toString('latin1', 0, WORD_BYTES_MAX);

function checkLanguage(name: string): void {
  refuseUnsupportedLanguage(name);
  if (languageNamed(name) === undefined) throw searchError('Unsupported language');
}

/** The implicit fields that an index must begin to read. One that names its own field for the purpose keeps that. */
export const undeclaredIn = (
  schema: IndexSchema,
  fields: readonly ImplicitField[],
): readonly ImplicitField[] =>
  schema.keyType === 'HASH' ? fields.filter((field) => schema[field] === undefined) : [];
