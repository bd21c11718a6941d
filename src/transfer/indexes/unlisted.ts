/**
 * What RediSearch may have, although none of its commands lists it. Only its dump shows all, so neither a move by scan
 * nor a comparison can.
 */
import { Failure } from '../../common/reply.ts';
import { ALL_INDEXES, type CatalogItem } from '../../redis/dumps/indexes/catalog-item.ts';
import { commandOf } from '../../redis/search/schema/create-command.ts';
import type { RemoteServer } from '../remote/server.ts';
import { skippingIndexes, skipsPart } from '../skipped-keys.ts';
import { isIndex } from './differences.ts';
import { textIn } from './info-reader.ts';
import { lacksSearch } from './remote-catalog.ts';

type Asked = Pick<RemoteServer, 'name' | 'ask'>;

/**
 * A line that names what the server may have unlisted. Undefined if there is nothing, or `skip` leaves it out. `items`
 * is the server's catalog without the skipped indexes.
 */
export async function unlistedAt(
  server: Asked,
  items: readonly CatalogItem[],
  skip: readonly string[],
): Promise<string | undefined> {
  if (skipsPart(skip, 'unlisted')) return undefined;
  const index = items.find(isIndex)?.name;
  if (index === undefined && (skippingIndexes(skip)(ALL_INDEXES) || !(await hasAddedWords(server))))
    return undefined;
  if (await isValkeySearch(server)) return undefined;
  return `${server.name} cannot list ${await unlistedText(server, index)}; --without-unlisted accepts that`;
}

async function unlistedText(server: Asked, index: string | undefined): Promise<string> {
  if (index === undefined) return 'its search dictionaries';
  const hidesAliases = (await server.ask(commandOf(['FT.ALIASLIST', index]))) instanceof Failure;
  return `its search dictionaries${hidesAliases ? ' and aliases' : ''}, nor options of indexes such as TEMPORARY`;
}

const hasAddedWords = async (server: Asked): Promise<boolean> =>
  /^cmdstat_ft\.dictadd:/im.test(textIn(await server.ask(['INFO', 'commandstats'])));

/** valkey-search has no dictionaries, and its FT.INFO shows whole definitions. */
async function isValkeySearch(server: Asked): Promise<boolean> {
  const reply = await server.ask(['FT.DICTDUMP', 'piazza']);
  return reply instanceof Failure && lacksSearch(reply.text);
}
