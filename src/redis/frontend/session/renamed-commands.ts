/** Translates a client's command back to its real name when `rename-command` is in use (S6). */
import { EMPTY } from '../../../common/util/empty.ts';
import { Failure } from '../../../common/reply.ts';
import type { CommandNames } from '../../commands/command-names.ts';
import { isKeyword } from '../../resp/parse/keyword.ts';
import { innermostAt, piazzaSubcommandOf } from '../../resp/piazza/subcommands.ts';
import { neverHeardOf } from '../../commands/unknown.ts';
import { type Request, requestOf } from '../../resp/request.ts';
import { SERVER } from '../../acl/user.ts';
import type { Client } from './role.ts';

/** Part of an error message. Clients match on this text, so it must not change. */
export const HIDDEN_BY = 'is disabled, because rename-command hides';

/**
 * Subcommands of PIAZZA, with the Redis commands whose work they do. Each is refused if all its equivalents are renamed
 * or disabled.
 */
const EQUIVALENTS: Readonly<Record<string, readonly string[]>> = {
  in: ['select'],
  scan: ['scan'],
  snapshot: ['sync', 'psync'],
  archive: ['sync', 'psync'],
  move: ['replicaof', 'slaveof'],
  apply: ['replicaof', 'slaveof'],
};

/**
 * Shown in statistics and the slow log when a client uses the original name of a renamed or disabled command. That name
 * would be counted as a real call, and the arguments may hold a password.
 */
const UNKNOWN = [Buffer.from('(unknown)')];

/** The request with the command's real name, or an error if the command is hidden. */
export function realRequestOf(client: Client, request: Request, names: CommandNames): Request | Failure {
  const { args } = request;
  if (client.isServer || client.connection.user === SERVER || isOwnLogin(args)) return request;
  const real = names.realOf(args);
  if (real !== args) request.realArgs = real ?? UNKNOWN;
  if (real === undefined) return neverHeardOf(args.slice(innermostAt(args)));
  return refusalOfEquivalent(real, names) ?? (real === args ? request : requestOf(real));
}

/**
 * Whether this is the login of the server's own client, which ignores renames. Only this process knows its password.
 */
const isOwnLogin = (args: readonly Buffer[]): boolean =>
  args.length === 3 && isKeyword(args[0] ?? EMPTY, 'auth') && isKeyword(args[1] ?? EMPTY, SERVER.name);

function refusalOfEquivalent(args: readonly Buffer[], names: CommandNames): Failure | undefined {
  for (let at = 0; isKeyword(args[at] ?? EMPTY, 'piazza');) {
    const row = piazzaSubcommandOf(args[at + 1] ?? EMPTY);
    const commands = row && EQUIVALENTS[row.name];
    // PIAZZA MOVE without arguments only shows the status, so it stays allowed.
    if (row && commands?.every((name) => names.isHidden(name)) === true && args.length > at + 2)
      return new Failure(`ERR 'piazza|${row.name}' ${HIDDEN_BY} ${commands.join(' and ').toUpperCase()}`);
    if (row?.wrapsFrom === undefined) break;
    at += row.wrapsFrom;
  }
  return undefined;
}
