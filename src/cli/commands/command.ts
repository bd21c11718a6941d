/**
 * Types and helpers for subcommands. Each subcommand registers itself with the parser, and runs its body with a
 * `Context`.
 */
import type { Argv } from 'yargs';

import type { Context as TransferContext, Report } from '../../transfer/context.ts';
import type { Outcome } from '../outcome.ts';
import { Misuse } from '../run-errors.ts';
import type { Global } from '../settings.ts';
import { type Cluster, exit, type ExitStatus, type World } from '../world.ts';

export interface Context extends TransferContext {
  readonly world: World;
  readonly cluster: Cluster;
  /** The database that commands on keys use. */
  readonly database: number;
}

/**
 * Runs a command's body with a cluster client, and turns its outcome or error into an exit status. `isOffline` marks a
 * command that needs no server.
 */
export type CommandExecutor = (
  global: Global & { readonly isOffline?: boolean },
  body: (context: Context) => Promise<Outcome>,
) => Promise<void>;

export type Command = (parser: Argv<Global>, run: CommandExecutor) => Argv<Global>;

export const WITHOUT_FUNCTIONS_OPTION = {
  'without-functions': { type: 'boolean', describe: 'leave out the libraries of functions' },
} as const;

export const WITHOUT_USERS_OPTION = {
  'without-users': { type: 'boolean', describe: 'leave out the users and their passwords' },
} as const;

/** Rejects `-n` for a command that works on all databases, since the user would expect it to be limited to one. */
export function ofAllDatabases(global: Global): Global {
  if (global.database !== undefined)
    throw new Misuse('this command takes all databases, so -n cannot be given');
  return global;
}

export const printJson = ({ world }: Context, value: unknown): Promise<void> =>
  world.out(`${JSON.stringify(value)}\n`);

export const reportOf =
  (context: Context): Report =>
  (figures, line) =>
    context.json ? printJson(context, figures) : context.world.complain(line);

/** Refuses an irreversible command that lacks its confirmation, and shows how to confirm it. */
export function unconfirmed(
  { world }: Context,
  why: string,
  confirmed: string,
  details: readonly string[] = [],
): ExitStatus {
  world.complain(`piazza-client: nothing was done yet: ${why}`);
  for (const line of details) world.complain(`  ${line}`);
  world.complain(`to do it, run: piazza-client ${confirmed}`);
  return exit.usage;
}
