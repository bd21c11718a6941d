/**
 * What the command line knows about Redis commands: which may be sent again, which need a connection of their own, and
 * which the prompt can complete. Most of it comes from the command registry, and from the table of `PIAZZA`.
 */
import { commandMetadata } from '../../redis/commands/command-metadata.ts';
import { piazzaSubcommandOf } from '../../redis/resp/piazza/subcommands.ts';
import { commandOf, commands, subcommandOf } from '../../redis/commands/registry.ts';

/** Commands whose replies continue until the user interrupts them. */
const ENDLESS: readonly string[] = ['SUBSCRIBE', 'PSUBSCRIBE', 'SSUBSCRIBE', 'MONITOR'];

/**
 * Commands that change a connection's state. They cannot use the client's connections, which are shared, may be
 * reopened, and must stay in RESP2.
 */
const NOT_HERE: ReadonlySet<string> = new Set([
  ...ENDLESS, 'HELLO', 'SYNC', 'PSYNC', 'RESET', 'MULTI', 'WATCH', 'READONLY', 'READWRITE', 'SELECT', 'AUTH',
]); // prettier-ignore

/** Flags of commands that have side effects, and so are not safe to retry. */
const ORDERS: readonly string[] = ['write', 'admin', 'pubsub'];

/** Whether the command is safe to retry after an unknown outcome. */
export function isRead([first = '', second = '']: readonly string[]): boolean {
  if (first.toUpperCase() === 'PIAZZA') return piazzaSubcommandOf(second)?.isIdempotent === true;
  const command = commandOf(Buffer.from(first));
  const spec = command && (subcommandOf(command, Buffer.from(second)) ?? command);
  // Check `kind` as well: a script may write, although it lacks the `write` flag.
  return spec !== undefined && spec.kind !== 'write' && !ORDERS.some((flag) => spec.flags.includes(flag));
}

/** True even for Redis commands that Piazza lacks, so that the server can say what to use instead. */
export const isRedisCommand = (arg: string): boolean =>
  arg.toUpperCase() === 'PIAZZA' || commandMetadata.has(arg.toLowerCase());

export const isEndless = ([first = '']: readonly string[]): boolean => ENDLESS.includes(first.toUpperCase());

/** Whether it matters in which database the command runs. */
export function isInDatabase([first = '', second = '']: readonly string[]): boolean {
  if (first.toUpperCase() === 'PIAZZA') return piazzaSubcommandOf(second)?.usesDatabase === true;
  const kind = commandOf(Buffer.from(first))?.kind;
  return kind === 'read' || kind === 'write' || kind === 'ring';
}

/**
 * Whether the command can run on the prompt's shared connection. `CLIENT REPLY` cannot, because it can switch replies
 * off.
 */
export const isForPrompt = (args: readonly string[]): boolean =>
  !NOT_HERE.has((args[0] ?? '').toUpperCase()) &&
  !(args[0]?.toUpperCase() === 'CLIENT' && args[1]?.toUpperCase() === 'REPLY');

export const redisCommands: readonly string[] = [...commands.map(({ name }) => name.toUpperCase()), 'PIAZZA']
  .filter((arg) => isForPrompt([arg]))
  .sort();
