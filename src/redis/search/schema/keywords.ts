/** Reads an argument that is one of several keywords. */
import { searchError } from '../errors.ts';
import type { Arguments } from '../results/arguments.ts';

/** Consumes and returns the next argument if it is one of the keywords. */
export const accepted = <Keyword extends string>(
  args: Arguments,
  ...keywords: readonly Keyword[]
): Keyword | undefined => keywords.find((keyword) => args.accept(keyword));

/**
 * Consumes and returns the next argument, which must be one of the keywords.
 * @throws CommandError that mentions `subject` if the argument is missing or is not one of the keywords.
 */
export function expected<Keyword extends string>(
  args: Arguments,
  subject: string,
  keywords: readonly Keyword[],
): Keyword {
  const found = accepted(args, ...keywords);
  if (found !== undefined) return found;
  args.bytes(subject);
  throw searchError(`Bad arguments for ${subject}: Unknown argument`);
}
