/** Turns the reply to FT.INFO of RediSearch or valkey-search, in RESP2, back into FT.CREATE. */
import { isList, type Reply, Simple } from '../../common/reply.ts';
import { type CatalogItem, unreadIndex } from '../../redis/dumps/indexes/catalog-item.ts';
import { FIELD_FLAGS, STOPWORDS_PRESET } from '../../redis/search/schema/index-schema.ts';
import {
  commandOf,
  flagArgsOf,
  listed,
  optional,
  PHONETIC,
  schemaOf,
  type Arg,
} from '../../redis/search/schema/create-command.ts';

/** The names are in upper case, without underscores, because the two modules spell them differently. */
type Entries = ReadonlyMap<string, Reply>;

export const listIn = (reply: Reply): readonly Reply[] => (isList(reply) ? reply : []);

/** Converts a reply to a latin1 string (one character per byte). */
export function textIn(reply: Reply): string {
  if (reply instanceof Simple) return Buffer.from(reply.text).toString('latin1');
  if (typeof reply === 'number') return `${reply}`;
  return Buffer.isBuffer(reply) ? reply.toString('latin1') : '';
}

/** The names of an index's TEXT fields that queries can search, and whether each has NOSTEM. */
export function textFieldsIn(
  reply: Reply,
): readonly { readonly name: string; readonly isStemmed: boolean }[] {
  return listIn(entriesIn(reply).get('ATTRIBUTES'))
    .map(entriesIn)
    .filter((field) => textIn(field.get('TYPE')) === 'TEXT' && textIn(field.get('NOINDEX')) !== '1')
    .map((field) => ({
      name: textIn(field.get('ATTRIBUTE')),
      isStemmed: textIn(field.get('NOSTEM')) !== '1',
    }));
}

/** `phonetic` has the names of the fields with PHONETIC, which FT.INFO does not show. */
export function itemOfInfo(name: string, reply: Reply, phonetic: readonly string[] = []): CatalogItem {
  const info = entriesIn(reply);
  const rule = entriesIn(info.get('INDEXDEFINITION'));
  const fields = listIn(info.get('ATTRIBUTES')).map((field) => argsOfField(entriesIn(field), phonetic));
  if (fields.length === 0 || !fields.every((args) => args !== undefined))
    return unreadIndex(name, 'FT.INFO does not show all of its fields, so it needs --by psync');
  const command = commandOf([
    'FT.CREATE',
    name,
    ...optionsOf(rule, {
      ON: 'KEYTYPE',
      FILTER: 'FILTER',
      LANGUAGE: 'DEFAULTLANGUAGE',
      LANGUAGE_FIELD: 'LANGUAGEFIELD',
      SCORE_FIELD: 'SCOREFIELD',
      PAYLOAD_FIELD: 'PAYLOADFIELD',
    }),
    'SCORE',
    textIn(rule.get('DEFAULTSCORE') ?? 0),
    ...listed('PREFIX', listIn(rule.get('PREFIXES')).map(textIn)),
    ...listIn(info.get('INDEXOPTIONS')).map(textIn),
    ...(textIn(info.get('WITHOFFSETS')) === '0' ? ['NOOFFSETS'] : []),
    ...stopwordsOf(info),
    ...schemaOf(fields),
  ]);
  return { kind: 'index', name, index: name, command, lack: lackIn(info) };
}

/** valkey-search's default, in sorted order. */
const PUNCTUATION_PRESET = '!"#$%&\'()*+,-./:;<=>?@[\\]^{|}~';

/** Detects the options of valkey-search that would make Piazza find other words in a text. */
function lackIn(info: Entries): string | undefined {
  const punctuation = [...new Set(textIn(info.get('PUNCTUATION')))].sort().join('');
  if (punctuation !== '' && punctuation !== PUNCTUATION_PRESET) return 'PUNCTUATION is not supported';
  const stemMin = textIn(info.get('MINSTEMSIZE') ?? 4);
  return stemMin === '4' ? undefined : 'MINSTEMSIZE other than 4 is not supported';
}

/** The STOPWORDS option. Omitted for the default stop words, which valkey-search lists explicitly. */
function stopwordsOf(info: Entries): Arg[] {
  const list = info.get('STOPWORDSLIST') ?? info.get('STOPWORDS');
  const args = listIn(list).map(textIn);
  const isPreset =
    info.has('STOPWORDS') &&
    args.length === STOPWORDS_PRESET.size &&
    args.every((arg) => STOPWORDS_PRESET.has(arg));
  return list === undefined || isPreset ? [] : listed('STOPWORDS', args);
}

function argsOfField(field: Entries, phonetic: readonly string[]): Arg[] | undefined {
  const type = textIn(field.get('TYPE'));
  const settings =
    type === 'VECTOR' ? argsOfVector(field) : optionsOf(field, { WEIGHT: 'WEIGHT', SEPARATOR: 'SEPARATOR' });
  const flags = flagArgsOf((flag) => textIn(field.get(flag)) === '1');
  return (
    settings && [
      textIn(field.get('IDENTIFIER')),
      'AS',
      textIn(field.get('ATTRIBUTE')),
      type,
      ...settings,
      ...(phonetic.includes(textIn(field.get('ATTRIBUTE'))) ? PHONETIC : []),
      ...flags,
    ]
  );
}

/** valkey-search nests the parameters. Early versions of RediSearch show none. */
function argsOfVector(field: Entries): Arg[] | undefined {
  const index = entriesIn(field.get('INDEX'));
  const all = new Map([...field, ...index, ...entriesIn(index.get('ALGORITHM'))]);
  const algorithm = textIn(all.get('NAME') ?? all.get('ALGORITHM'));
  const parameters = optionsOf(all, {
    TYPE: 'DATATYPE',
    DIM: all.has('DIM') ? 'DIM' : 'DIMENSIONS',
    DISTANCE_METRIC: 'DISTANCEMETRIC',
    M: 'M',
    EF_CONSTRUCTION: 'EFCONSTRUCTION',
    EF_RUNTIME: 'EFRUNTIME',
    GRAPH_MAX_DEGREE: 'GRAPHMAXDEGREE',
    CONSTRUCTION_WINDOW_SIZE: 'CONSTRUCTIONWINDOWSIZE',
  });
  return algorithm === '' ? undefined : listed(algorithm, parameters);
}

/** `names` maps each FT.CREATE option to the name of its FT.INFO entry. */
const optionsOf = (entries: Entries, names: Readonly<Record<string, string>>): Arg[] =>
  Object.entries(names).flatMap(([option, name]) => optional(option, textIn(entries.get(name)) || undefined));

/** A flag stands alone in RediSearch, and is followed by 0 or 1 in valkey-search. */
function entriesIn(reply: Reply): Entries {
  const list = listIn(reply);
  const entries = new Map<string, Reply>();
  for (let at = 0; at < list.length;) {
    const name = textIn(list[at]).toUpperCase().replaceAll('_', '');
    const isAlone = FIELD_FLAGS.some((flag) => flag === name) && !/^[01]$/.test(textIn(list[at + 1]));
    entries.set(name, isAlone ? 1 : list[at + 1]);
    at += isAlone ? 1 : 2;
  }
  return entries;
}
