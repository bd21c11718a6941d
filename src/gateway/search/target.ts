/** Finds the index that a command names at a ring's gateway, and checks the user's permissions for it. */
import { EMPTY } from '../../common/util/empty.ts';
import { bytesOfText } from '../../common/util/short-copy.ts';
import { commandIn } from '../../redis/search/catalog.ts';
import { argAt } from '../../redis/search/commands/call.ts';
import { type Access, checkAccess, checkParsed } from '../../redis/search/commands/target.ts';
import { noSuchIndex, searchError } from '../../redis/search/errors.ts';
import type { Definition } from '../../redis/search/ring/messages.ts';
import { parseStoredSchema } from '../../redis/search/schema/parser.ts';
import { catalogOf, type Search } from './context.ts';
import type { Asking } from './covering.ts';
import type { SearchTask } from './search-task.ts';

export interface Index extends Asking {
  readonly definition: Definition;
}

export function* indexOf(search: Search, access: Access): SearchTask<Index | undefined> {
  const catalog = yield* catalogOf(search, search.args[1] ?? EMPTY);
  const [definition] = catalog.definitions;
  if (definition === undefined) return undefined;
  const { name, record } = definition;
  const schema = parseStoredSchema(name, commandIn(record));
  checkAccess(search, schema, access);
  return {
    search,
    catalog,
    schema,
    definition,
    args: search.args.with(1, bytesOfText(name)),
    memory: search.account(),
    checkAccess: () => checkAccess(search, schema, access),
  };
}

/** `missing` is the error for an unknown index, which differs by command. */
export function* queriedIndexOf(search: Search, missing?: string): SearchTask<Index> {
  const index = yield* indexOf(search, 'read');
  if (index === undefined) throw missing === undefined ? noSuchIndex(argAt(search, 1)) : searchError(missing);
  checkParsed(index);
  return index;
}
