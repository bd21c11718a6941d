/** The `PIAZZA` commands that carry another command. */
import { innermostAt, piazzaSubcommandOf } from './subcommands.ts';

/** The command that `PIAZZA word …` carries; undefined if that word carries none. */
export function carriedBy(word: Buffer, args: readonly Buffer[]): readonly Buffer[] | undefined {
  const from = piazzaSubcommandOf(word)?.wrapsFrom;
  return from === undefined ? undefined : args.slice(from);
}

/** The innermost command. */
export function commandIn(args: readonly Buffer[]): readonly Buffer[] {
  const at = innermostAt(args);
  return at === 0 ? args : args.slice(at);
}
