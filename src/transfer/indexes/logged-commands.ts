/** The commands on search indexes in a replication stream or an append-only file. They have no keys, and belong to partition 0. */
import { EMPTY } from '../../common/util/empty.ts';
import { Failure } from '../../common/reply.ts';
import { checkCommand } from '../../redis/commands/check.ts';
import type { Part } from '../../redis/commands/part.ts';
import { isKeyword } from '../../redis/resp/parse/keyword.ts';
import { commandOf } from '../../redis/search/schema/create-command.ts';
import { ApplyError, nameText } from '../apply/apply-error.ts';
import type { IsSkipped } from '../skipped-keys.ts';
import { schemaOf, onlyInDatabase0 } from './compatibility.ts';

type Args = readonly Buffer[];
type Logged = Required<Pick<Part, 'args' | 'database'>>;

/** RediSearch logs forms such as FT._CREATEIFNX, and from version 8 puts `_` before them. */
const NAME =
  /^_?ft\._?(create|alter|drop|dropindex|aliasadd|aliasupdate|aliasdel|synupdate|dictadd|dictdel|internal_update)(?:ifn?x)?$/;

/** Whether the command changes a search index. `name` must be in lower case. */
export const isOnIndex = (name: string): boolean => NAME.test(name);

export interface IndexRouting {
  readonly isIndexSkipped: IsSkipped;
  /** The advice appended to the error about an index that Piazza cannot hold. */
  readonly advice: string;
}

/**
 * Translates a logged command into the command that Piazza runs. Returns undefined if there is nothing to run.
 *
 * @throws ApplyError if Piazza cannot hold the index.
 */
export function translated(name: string, logged: Logged, routing: IndexRouting): Part | undefined {
  const args = argsFor(name, logged, routing);
  if (args === undefined) return undefined;
  const checked = checkCommand(args);
  if (checked instanceof Failure)
    throw new ApplyError(`Piazza cannot apply ${name.toUpperCase()}: ${checked.text}`);
  // RediSearch lets a client change an index from any database.
  return { spec: checked.spec, args, database: 0 };
}

function argsFor(
  name: string,
  { args, database }: Logged,
  { isIndexSkipped, advice }: IndexRouting,
): Args | undefined {
  const action = NAME.exec(name)?.[1] ?? '';
  const named = indexIn(action, args);
  // Only valkey-search creates indexes in other databases.
  const isElsewhere = action === 'create' && database > 0;
  const index = named && isElsewhere ? Buffer.concat([Buffer.from(`db${database}:`), named]) : named;
  if (index === undefined || isIndexSkipped(index.toString('latin1'))) return removalOf(action, args);
  const why = isElsewhere ? onlyInDatabase0(database) : refusalOf(action, args);
  if (why !== undefined)
    throw new ApplyError(`Piazza cannot hold the search index ${nameText(index)}: ${why}; ${advice}`);
  return [Buffer.from(name.replace(/^_/, '').toUpperCase()), ...args.slice(1)];
}

/** The index or dictionary that the command creates, changes or points an alias at. Undefined for removals. */
function indexIn(action: string, [, first = EMPTY, second = EMPTY]: Args): Buffer | undefined {
  if (action === 'aliasdel' || action.startsWith('drop')) return undefined;
  return action.startsWith('alias') ? second : first;
}

/** The command for a removal. An alias that is pointed at a skipped index is removed too. */
function removalOf(action: string, [, name = EMPTY, option = EMPTY]: Args): Args | undefined {
  if (action.startsWith('alias')) return [Buffer.from('FT._ALIASDELIFX'), name];
  if (!action.startsWith('drop')) return undefined;
  // RediSearch logs a DEL for each document, and then a drop with _FORCEKEEPDOCS. Only early versions expect the
  // replica to delete the documents.
  const deletes = action === 'drop' ? option.length === 0 : isKeyword(option, 'dd');
  return [Buffer.from('FT._DROPINDEXIFX'), name, ...commandOf(deletes ? ['DD'] : [])];
}

function refusalOf(action: string, args: Args): string | undefined {
  if (action === 'internal_update') return 'valkey-search indexes need move-in --by scan';
  if (action !== 'create' && action !== 'alter') return undefined;
  // With ADD removed, the arguments of FT.ALTER can be validated as an FT.CREATE of the new fields.
  const addAt = action === 'alter' ? args.findIndex((arg, at) => at > 2 && isKeyword(arg, 'add')) : -1;
  const found = schemaOf({ command: args.filter((_, at) => at !== addAt) });
  return typeof found === 'string' ? found : undefined;
}
