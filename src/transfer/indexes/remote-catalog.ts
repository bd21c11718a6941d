/**
 * Reads the search indexes and aliases of a move's source or target. Search settings are omitted, since a move copies
 * no settings.
 *
 * RediSearch before 8.10 cannot list aliases, so each alias of the other side is looked up by name instead.
 * No version can list dictionaries, so the same goes for them.
 */
import { AnswerError, RefusedError } from '../../client/errors.ts';
import { Failure, type Reply } from '../../common/reply.ts';
import { addAll } from '../../common/util/add-to.ts';
import {
  aliasItem,
  ALL_INDEXES,
  type CatalogItem,
  dictionaryItems,
  isDictionary,
  isUnread,
  itemsIn,
  unreadIndex,
} from '../../redis/dumps/indexes/catalog-item.ts';
import { commandOf, withSynonyms } from '../../redis/search/schema/create-command.ts';
import { Synonyms } from '../../redis/search/schema/synonyms.ts';
import { codeOf, detailOf } from '../../client/retry.ts';
import type { RemoteServer } from '../remote/server.ts';
import { itemOfInfo, listIn, textFieldsIn, textIn } from './info-reader.ts';
import { indexesOfOtherDatabases } from './other-databases.ts';

type Asked = Pick<RemoteServer, 'name' | 'ask'>;
type Items = readonly CatalogItem[];

/** An error about permissions may quote the index's name, and so is never taken for a missing index. */
const NO_INDEX = /^(?!NOPERM .*permission).*(?:unknown index|no such index|not found)/i;

/** A word whose query plans show which fields have PHONETIC. */
const PROBE = 'piazza';

/** Whether the error means that the server has no search. */
export const lacksSearch = (error: string): boolean =>
  /(unknown|unsupported) command|not (available|supported)/i.test(error);

export async function catalogOfPiazza(server: Asked): Promise<Items> {
  const reply = await server.ask(['FT._CATALOG']);
  if (reply instanceof Failure) return refused(server, 'FT._CATALOG', ALL_INDEXES, reply);
  const items = itemsIn(reply);
  if (items === undefined)
    throw new AnswerError(`${server.name} answers FT._CATALOG with something unexpected`);
  return items.filter(({ kind }) => kind !== 'setting');
}

/** `others`: the catalog of the other side. */
export async function catalogOfRedis(server: Asked, others: Items = []): Promise<Items> {
  const names = await server.ask(['FT._LIST']);
  if (names instanceof Failure) return refused(server, 'FT._LIST', ALL_INDEXES, names);
  const items = (await Promise.all(listIn(names).map((name) => indexAt(server, textIn(name))))).flat();
  const known = new Set(items.map(({ name }) => name));
  const aliases = others.filter(({ kind, name }) => kind === 'alias' && !known.has(name));
  addAll(items, (await Promise.all(aliases.map(({ name }) => aliasAt(server, name)))).flat());
  const dictionaries = new Set(others.filter(isDictionary).map(({ name }) => name));
  addAll(items, (await Promise.all([...dictionaries].map((name) => dictionaryAt(server, name)))).flat());
  addAll(items, await indexesOfOtherDatabases(server, listIn(names).length));
  return items;
}

async function indexAt(server: Asked, name: string): Promise<Items> {
  const ask = (arg: string, ...rest: string[]): Promise<Reply> => server.ask(commandOf([arg, name, ...rest]));
  const [info, synonyms, plan, aliases] = await Promise.all([
    ask('FT.INFO'),
    ask('FT.SYNDUMP'),
    ask('FT.EXPLAIN', PROBE),
    ask('FT.ALIASLIST'),
  ]);
  // An index may be dropped after it was listed.
  if (info instanceof Failure) return NO_INDEX.test(info.text) ? [] : refused(server, 'FT.INFO', name, info);
  const phonetic = hasSound(plan) ? await phoneticFieldsAt(server, name, info) : [];
  const item =
    phonetic === undefined
      ? unreadIndex(name, 'no command shows which of its fields have PHONETIC, so it needs --by psync')
      : itemOfInfo(name, info, phonetic);
  return [
    isUnread(item) ? item : { ...item, command: withSynonyms(item.command, synonymsIn(synonyms)) },
    ...listIn(aliases).map((alias) => aliasItem(textIn(alias), name)),
  ];
}

/** A query plan marks the sound of a word with `<`. */
const hasSound = (plan: Reply): boolean => /<\w+\(expanded\)/.test(textIn(plan));

/** The names of the fields with PHONETIC. Undefined if a field has NOSTEM, for which no plan shows a sound. */
async function phoneticFieldsAt(server: Asked, index: string, info: Reply): Promise<string[] | undefined> {
  const fields = textFieldsIn(info);
  if (fields.length === 1) return fields.map(({ name }) => name);
  if (!fields.every(({ isStemmed }) => isStemmed)) return undefined;
  const queries = fields.map(({ name }) => `@${name.replace(/[^\w\x80-\xff]/g, '\\$&')}:${PROBE}`);
  const plans = await Promise.all(
    queries.map((query) => server.ask(commandOf(['FT.EXPLAIN', index, query]))),
  );
  if (plans.some((plan) => plan instanceof Failure)) return undefined;
  return fields.filter((_, at) => hasSound(plans[at])).map(({ name }) => name);
}

/** Reads the reply to FT.SYNDUMP, which has each word before the list of its groups. */
function synonymsIn(reply: Reply): Synonyms | undefined {
  const list = listIn(reply);
  return Synonyms.of(
    list.flatMap((word, at) =>
      at % 2 === 0 ? [[textIn(word), listIn(list[at + 1]).map(textIn)] as const] : [],
    ),
  );
}

async function dictionaryAt(server: Asked, name: string): Promise<Items> {
  return dictionaryItems(name, listIn(await server.ask(commandOf(['FT.DICTDUMP', name]))).map(textIn));
}

async function aliasAt(server: Asked, name: string): Promise<Items> {
  const [, index] = listIn(await server.ask(commandOf(['FT.INFO', name])));
  return index === undefined ? [] : [aliasItem(name, textIn(index))];
}

/**
 * Interprets an error reply. A server that lacks the command has no indexes. A server that forbids it may have indexes,
 * which are reported as unreadable.
 */
function refused(server: Asked, command: string, index: string, { text }: Failure): Items {
  if (lacksSearch(text)) return [];
  if (['NOPERM', 'ERR'].includes(codeOf(text)))
    return [unreadIndex(index, `${server.name} forbids ${command}`)];
  throw new RefusedError(codeOf(text), `${server.name} refuses ${command}: ${detailOf(text)}`);
}
