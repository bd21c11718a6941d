/**
 * Reads the search indexes and aliases of a move's source or target. Search settings are omitted, since a move copies
 * no settings.
 *
 * RediSearch before 8.10 cannot list aliases, so each alias of the other side is looked up by name instead.
 */
import { AnswerError, RefusedError } from '../../client/errors.ts';
import { Failure, type Reply } from '../../common/reply.ts';
import { addAll } from '../../common/util/add-to.ts';
import {
  aliasItem,
  ALL_INDEXES,
  type CatalogItem,
  itemsIn,
  unreadIndex,
} from '../../redis/dumps/indexes/catalog-item.ts';
import { commandOf } from '../../redis/search/schema/create-command.ts';
import { codeOf, detailOf } from '../../client/retry.ts';
import type { RemoteServer } from '../remote/server.ts';
import { itemOfInfo, listIn, textIn } from './info-reader.ts';
import { indexesOfOtherDatabases } from './other-databases.ts';

type Asked = Pick<RemoteServer, 'name' | 'ask'>;
type Items = readonly CatalogItem[];

/** An error about permissions may quote the index's name, and so is never taken for a missing index. */
const NO_INDEX = /^(?!NOPERM .*permission).*(?:unknown index|no such index|not found)/i;

/** Whether the error means that the server has no search, like a ring of an earlier version. */
export const lacksSearch = (error: string): boolean =>
  /(unknown|unsupported) command|not (available|supported)|search needs all keys/i.test(error);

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
  addAll(items, await indexesOfOtherDatabases(server, listIn(names).length));
  return items;
}

export const hidesAliases = async (server: Asked, index: string): Promise<boolean> =>
  (await server.ask(commandOf(['FT.ALIASLIST', index]))) instanceof Failure;

async function indexAt(server: Asked, name: string): Promise<Items> {
  const ask = (arg: string, ...rest: string[]): Promise<Reply> => server.ask(commandOf([arg, name, ...rest]));
  const [info, synonyms, plan, aliases] = await Promise.all([
    ask('FT.INFO'),
    ask('FT.SYNDUMP'),
    ask('FT.EXPLAIN', 'piazza'),
    ask('FT.ALIASLIST'),
  ]);
  // An index may be dropped after it was listed.
  if (info instanceof Failure) return NO_INDEX.test(info.text) ? [] : refused(server, 'FT.INFO', name, info);
  const item = itemOfInfo(name, info);
  return [
    { ...item, lack: item.lack ?? lackIn(synonyms, plan) },
    ...listIn(aliases).map((alias) => aliasItem(textIn(alias), name)),
  ];
}

/**
 * Detects synonyms and PHONETIC, which FT.INFO does not show. A query plan marks the phonetic form of a word with `<`.
 */
function lackIn(synonyms: Reply, plan: Reply): string | undefined {
  if (listIn(synonyms).length > 0) return 'synonyms are not supported';
  return /<\w+\(expanded\)/.test(textIn(plan)) ? 'PHONETIC is not supported' : undefined;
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
