/** Parses FT.SPELLCHECK. */
import type { SearchSettings } from '../../keyspace/configured.ts';
import { NAME_BYTES_MAX } from '../catalog.ts';
import { searchError, searchLimit } from '../errors.ts';
import { isAmong } from '../matching/term-planner.ts';
import { childrenOf, type Query } from '../query/query.ts';
import { Arguments } from '../results/arguments.ts';
import { queryRequestOf, readGeneralOption, readQueryText } from '../results/query-options.ts';
import type { IndexSchema, TextField } from '../schema/index-schema.ts';
import { accepted } from '../schema/keywords.ts';

const DISTANCE_MAX = 4;

/** Each dictionary is searched for each word. */
const DICTIONARIES_MAX = 64;

export interface CheckedWord {
  readonly text: string;
  /** The fields from which suggestions may come; undefined for all. */
  readonly textFields: readonly TextField[] | undefined;
}

export interface SpellingRequest {
  readonly words: readonly CheckedWord[];
  readonly distance: number;
  /** The dictionaries whose words are suggested, and those whose words count as correct. */
  readonly included: readonly string[];
  readonly excluded: readonly string[];
  readonly dialect: number;
  readonly timeoutMs: number | undefined;
}

type Dictionaries = Record<'INCLUDE' | 'EXCLUDE', string[]>;

/** `argv` is the whole command, including the command name and the index name. */
export function parseSpellcheck(
  argv: readonly Buffer[],
  schema: IndexSchema,
  settings: SearchSettings,
): SpellingRequest {
  const args = new Arguments(argv.slice(2));
  const options = readQueryText(args);
  const dictionaries: Dictionaries = { INCLUDE: [], EXCLUDE: [] };
  let distance = 1;
  while (args.remaining > 0) {
    if (args.accept('DISTANCE')) distance = readDistance(args);
    else if (args.accept('TERMS')) readDictionary(args, dictionaries);
    else if (!readGeneralOption(args, options)) throw args.unknown();
  }
  const { query, dialect, timeoutMs } = queryRequestOf(options, schema, settings);
  const words: CheckedWord[] = [];
  addWords(query, undefined, words);
  return {
    words,
    distance,
    included: dictionaries.INCLUDE,
    excluded: dictionaries.EXCLUDE,
    dialect,
    timeoutMs,
  };
}

function readDistance(args: Arguments): number {
  const distance = args.acceptCount() ?? 0;
  if (distance < 1 || distance > DISTANCE_MAX)
    throw searchError(`bad distance given: DISTANCE takes a number from 1 to ${DISTANCE_MAX}`);
  return distance;
}

function readDictionary(args: Arguments, dictionaries: Dictionaries): void {
  const use = accepted(args, 'INCLUDE', 'EXCLUDE');
  if (use === undefined || args.remaining === 0)
    throw searchError('bad format: TERMS takes INCLUDE or EXCLUDE, and a dictionary');
  if (
    dictionaries[use].push(args.bytes('TERMS').toString('latin1', 0, NAME_BYTES_MAX + 1)) > DICTIONARIES_MAX
  )
    throw searchLimit(`FT.SPELLCHECK includes or excludes at most ${DICTIONARIES_MAX} dictionaries`);
}

function addWords(query: Query, outer: CheckedWord['textFields'], words: CheckedWord[]): void {
  const textFields = query.textFields?.filter((field) => isAmong(field, outer)) ?? outer;
  if (query.kind === 'term' && query.text !== '') words.push({ text: query.text, textFields });
  for (const child of childrenOf(query)) addWords(child, textFields, words);
}
