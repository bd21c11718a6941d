/** The `PIAZZA` commands that carry another command. */
import { isWord } from '../parse/word.ts';

/** Where the command begins in `PIAZZA IN database command`, `PIAZZA TRACE command` and `PIAZZA ONCE writer number until command`. */
const CARRIERS = [
  ['in', 3],
  ['trace', 2],
  ['once', 5],
] as const;

/** The command that `PIAZZA word …` carries; undefined if that word carries none. */
export function carriedBy(word: Buffer, args: readonly Buffer[]): readonly Buffer[] | undefined {
  const [, from] = CARRIERS.find(([carrier]) => isWord(word, carrier)) ?? [];
  return from === undefined ? undefined : args.slice(from);
}

/** The innermost command. */
export function commandIn(args: readonly Buffer[]): readonly Buffer[] {
  const [name, word] = args;
  const carried = name && word && isWord(name, 'piazza') ? carriedBy(word, args) : undefined;
  return carried === undefined ? args : commandIn(carried);
}
