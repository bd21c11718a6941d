/**
 * Finds logged JSON writes whose path is missing. With `json-auto-create-deep-paths`, Redis creates such a path, and
 * logs the command as it was sent. Piazza would change nothing and give no error, so the write would be lost in silence.
 */
import { Failure } from '../../../common/reply.ts';
import { isKeyword } from '../../resp/parse/keyword.ts';
import type { Data } from '../../keyspace/data.ts';
import { orRefuse } from './errors.ts';
import { pathIn, targetIn, targetOf } from './target.ts';

const missingPath = new Failure(
  'ERR its path does not exist, and the source may have created it (json-auto-create-deep-paths)',
);

/**
 * The refusal of a command from a source's log, to be asked for before it runs. @throws CommandError as the command
 * would.
 */
export function refusalOfMissingPath(
  name: string,
  args: readonly Buffer[],
  dataOf: () => Data,
): Failure | undefined {
  return name.startsWith('json.') && hasMissingPath(name, args, dataOf()) ? missingPath : undefined;
}

function hasMissingPath(name: string, args: readonly Buffer[], data: Data): boolean {
  switch (name) {
    case 'json.set':
      return !args.slice(4).some((arg) => isKeyword(arg, 'xx')) && lacksParent(args, data);
    case 'json.merge':
      return lacksParent(args, data);
    case 'json.mset':
      return args.some((_, at) => at % 3 === 1 && lacksParent(args.slice(at - 1, at + 2), data));
    case 'json.strappend':
      return args.length > 3 && lacksValue(args, data);
    case 'json.numincrby':
    case 'json.arrappend':
    case 'json.arrinsert':
      return lacksValue(args, data);
    default:
      return false;
  }
}

function lacksValue(args: readonly Buffer[], data: Data): boolean {
  const target = targetOf(args, data);
  return target?.matches.length === 0 && target.path.steps.at(-1)?.kind === 'names';
}

/** Whether more than the last member of the path is missing. */
function lacksParent(args: readonly Buffer[], data: Data): boolean {
  const path = orRefuse(pathIn(args[2]));
  if (path.steps.at(-1)?.kind !== 'names') return false;
  const target = targetOf(args, data);
  if (target === undefined) return true;
  const { document, matches, meter } = target;
  const parent = { ...path, steps: path.steps.slice(0, -1) };
  return matches.length === 0 && targetIn(document, parent, meter).matches.length === 0;
}
