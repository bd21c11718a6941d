/** Unwraps the `PIAZZA` subcommands that wrap ("carry") another command, such as `PIAZZA IN` and `PIAZZA ONCE`. */
import { EMPTY } from '../../../common/util/empty.ts';
import { isWord } from '../parse/word.ts';
import { innermostAt, piazzaSubcommandOf } from './subcommands.ts';

/** The command wrapped by `PIAZZA word …`; undefined if that subcommand is not a wrapper. */
export function carriedBy(word: Buffer, args: readonly Buffer[]): readonly Buffer[] | undefined {
  const from = piazzaSubcommandOf(word)?.wrapsFrom;
  return from === undefined ? undefined : args.slice(from);
}

/** The innermost command. */
export function commandIn(args: readonly Buffer[]): readonly Buffer[] {
  const at = innermostAt(args);
  return at === 0 ? args : args.slice(at);
}

/**
 * Whether the argument that follows `words`, a partly parsed command, may be the payload of `RESTORE key ttl payload`.
 * A wrapped command's name is not checked, since `rename-command` may have changed it.
 */
export function precedesPayload(words: readonly Buffer[], isCarried = false): boolean {
  const command = commandIn(words);
  const [name = EMPTY, word = EMPTY] = command;
  if (!isWord(name, 'piazza'))
    return command.length === 3 && (isCarried || command !== words || isWord(name, 'restore'));
  if (isWord(word, 'three')) return precedesPayload(command.slice(2), true);
  return isWord(word, 'as') && precedesPayload(command.slice(3), true);
}
