/** Finds the index that a command names, and checks the user's ACL permissions for it. */
import { Failure } from '../../../common/reply.ts';
import { CommandError } from '../../keyspace/command-error.ts';
import { hasDatabase, type KeyPattern } from '../../keyspace/rights.ts';
import { matchesExactly } from '../../../common/glob/glob.ts';
import { aliasKeyOf, commandIn, schemaKeyOf } from '../catalog.ts';
import type { IndexSchema } from '../schema/index-schema.ts';
import { parseStoredSchema } from '../schema/parser.ts';
import type { SearchIndex } from '../index/search-index.ts';
import { type Call, argAt } from './call.ts';
import { endOfClass } from '../../../common/glob/glob-elements.ts';
import { noSuchIndex, searchError } from '../errors.ts';

export interface Target {
  readonly schema: IndexSchema;
  readonly record: Buffer;
  /** The in-memory index. Undefined if the command sees an uncommitted schema, flush or SWAPDB. */
  readonly index: SearchIndex | undefined;
}

/** Changing an index changes what its readers find, so it requires permission to write the indexed keys. */
export type Access = 'read' | 'write';

/** The error of the older commands for an index that does not exist. */
export const UNKNOWN_INDEX = 'Unknown Index name';

/** Who sends which command. */
export type Asker = Pick<Call, 'name'> & { readonly writeSet: Pick<Call['writeSet'], 'user'> };

const NO_PERMISSION = new CommandError(
  new Failure('NOPERM User does not have the required permissions to query the index'),
);

/** Looks up an index by name, without resolving aliases. */
export function indexNamed({ writeSet, host }: Call, name: string): Target | undefined {
  const record = writeSet.find(schemaKeyOf(name))?.value;
  if (record === undefined) return undefined;
  const index = host.indexesFor(writeSet)?.byName.get(name);
  if (index?.record.equals(record) === true) return { schema: index.schema, record, index };
  const schema = parseStoredSchema(name, commandIn(record));
  return { schema, record, index: index?.serves(record) === true ? index : undefined };
}

/** The name of the index to which an alias leads. */
export const aliasedIn = (record: Buffer): string => commandIn(record)[2]?.toString('latin1') ?? '';

export function indexOfAlias(call: Call, alias: string): Target | undefined {
  const record = call.writeSet.find(aliasKeyOf(alias))?.value;
  return record && indexNamed(call, aliasedIn(record));
}

export const indexByNameOrAlias = (call: Call, name: string): Target | undefined =>
  indexNamed(call, name) ?? indexOfAlias(call, name);

/** Looks up an index by name or alias. @throws CommandError if the user lacks permission for the index. */
export function targetOf(call: Call, name: string, access: Access): Target | undefined {
  const target = indexByNameOrAlias(call, name);
  if (target !== undefined) checkAccess(call, target.schema, access);
  return target;
}

/**
 * The index that a command reads. `missing` is the error for an unknown index; it differs by command, and programs
 * match its text.
 */
export function queried(call: Call, missing?: string): Target {
  const target = targetOf(call, argAt(call, 1), 'read');
  if (target === undefined) throw missing === undefined ? noSuchIndex(argAt(call, 1)) : searchError(missing);
  checkParsed(target);
  return target;
}

/** Must be called before a command uses the fields or the documents of an index. */
export function checkParsed({ schema: { parseError } }: Pick<Target, 'schema'>): void {
  if (parseError !== undefined) throw parseError;
}

export function checkAccess(call: Asker, schema: Pick<IndexSchema, 'prefixes'>, access: Access): void {
  if (!mayAccess(call, schema, access)) throw NO_PERMISSION;
}

/** A single ACL selector must allow the command, database 0, and every key under the prefixes (protocol, Q16). */
export function mayAccess(
  { writeSet: { user }, name }: Asker,
  { prefixes }: Pick<IndexSchema, 'prefixes'>,
  access: Access,
): boolean {
  if (user === undefined || user.mayDoAll) return true;
  const allows = ({ glob, mayRead, mayWrite }: KeyPattern, prefix: string): boolean =>
    mayRead && (mayWrite || access === 'read') && matchesAllWith(glob, prefix);
  return user.grants.some(
    (grant) =>
      grant.allowed.has(name) &&
      hasDatabase(grant, 0) &&
      prefixes.every((prefix) => grant.keys.some((pattern) => allows(pattern, prefix))),
  );
}

/**
 * Whether the glob matches every key with this prefix: it must match the prefix, and end in a star that is not escaped
 * or in brackets.
 */
function matchesAllWith(glob: string, prefix: string): boolean {
  let at = 0;
  while (at < glob.length - 1)
    at = glob[at] === '[' ? endOfClass(glob, at) : at + (glob[at] === '\\' ? 2 : 1);
  return at === glob.length - 1 && glob.endsWith('*') && matchesExactly(glob, prefix);
}
