/** Finds the indexes of valkey-search outside database 0. There each database has its own, and FT._LIST shows only those. */
import { DATABASES_MAX } from '../../common/ids.ts';
import { Failure } from '../../common/reply.ts';
import { addAll } from '../../common/util/add-to.ts';
import { ALL_INDEXES, type CatalogItem, unreadIndex } from '../../redis/dumps/indexes/catalog-item.ts';
import { commandOf } from '../../redis/search/schema/create-command.ts';
import { infoFieldsIn, type RemoteServer } from '../remote/server.ts';
import { onlyInDatabase0 } from './compatibility.ts';
import { listIn, textIn } from './info-reader.ts';

type Asked = Pick<RemoteServer, 'name' | 'ask'>;

/** Returns indexes that Piazza cannot hold, with names such as `db3:jobs`. `listed`: how many database 0 has. */
export async function indexesOfOtherDatabases(
  server: Asked,
  listed: number,
): Promise<readonly CatalogItem[]> {
  const info = async (section: string) => infoFieldsIn(textIn(await server.ask(['INFO', section])));
  if (!(await info('server')).has('valkey_version')) return [];
  // If the server does not count its indexes, all databases are asked.
  const others = Number((await info('search')).get('search_number_of_indexes') ?? Infinity) - listed;
  const items: CatalogItem[] = [];
  for (let database = 1; database < DATABASES_MAX && items.length < others; database += 1) {
    const names = await namesIn(server, database);
    if (names instanceof Failure)
      return names.text.startsWith('ERR')
        ? items
        : [...items, unreadIndex(ALL_INDEXES, `${server.name} forbids a look into database ${database}`)];
    addAll(
      items,
      names.map((name) => itemOf(`db${database}:${name}`, database)),
    );
  }
  return items;
}

/** The three commands are sent together, so no other user of the connection finds another database selected. */
async function namesIn(server: Asked, database: number): Promise<readonly string[] | Failure> {
  const [selected, names] = await Promise.all([
    server.ask(['SELECT', `${database}`]),
    server.ask(['FT._LIST']),
    server.ask(['SELECT', '0']),
  ]);
  if (selected instanceof Failure) return selected;
  return names instanceof Failure ? names : listIn(names).map(textIn);
}

const itemOf = (name: string, database: number): CatalogItem => ({
  kind: 'index',
  name,
  index: name,
  command: commandOf(['FT.CREATE', name]),
  lack: onlyInDatabase0(database),
});
