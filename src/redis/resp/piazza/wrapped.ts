/** Unwraps the `PIAZZA` subcommands that wrap ("carry") another command, such as `PIAZZA IN` and `PIAZZA ONCE`. */
import { EMPTY } from '../../../common/util/empty.ts';
import { isKeyword } from '../parse/keyword.ts';
import { innermostAt, piazzaSubcommandOf } from './subcommands.ts';

/** The command wrapped by `PIAZZA subcommand …`; undefined if that subcommand is not a wrapper. */
export function carriedBy(arg: Buffer, args: readonly Buffer[]): readonly Buffer[] | undefined {
  const from = piazzaSubcommandOf(arg)?.wrapsFrom;
  return from === undefined ? undefined : args.slice(from);
}

/** The innermost command. */
export function commandIn(args: readonly Buffer[]): readonly Buffer[] {
  const at = innermostAt(args);
  return at === 0 ? args : args.slice(at);
}

/**
 * Whether the argument that follows `args`, a partly parsed command, may be the payload of `RESTORE key ttl payload`.
 * A wrapped command's name is not checked, since `rename-command` may have changed it.
 */
export function precedesPayload(args: readonly Buffer[], isCarried = false): boolean {
  const command = commandIn(args);
  const [name = EMPTY, arg = EMPTY] = command;
  if (!isKeyword(name, 'piazza'))
    return command.length === 3 && (isCarried || command !== args || isKeyword(name, 'restore'));
  if (isKeyword(arg, 'three')) return precedesPayload(command.slice(2), true);
  return isKeyword(arg, 'as') && precedesPayload(command.slice(3), true);
}
