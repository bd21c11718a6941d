/**
 * Which error replies only steer a program, and so reach no application. INFO counts them, as Redis would. The status,
 * `doctor` and the metrics do not.
 */
import { faults } from '../../../common/fault.ts';
import { isKeyword } from '../../resp/parse/keyword.ts';
import { isGreeting } from '../../resp/piazza/subcommands.ts';

const REDIRECTS: ReadonlySet<string> = new Set(['MOVED', 'ASK']);

/** The codes after which Piazza's tools and library send a `PIAZZA` command again (`client/retry.ts`). */
const RETRIED: ReadonlySet<string> = new Set([
  'NOTONCE',
  ...Object.entries(faults).flatMap(([code, { advice }]) => (advice === 'give up' ? [] : [code])),
]);

/** Judges an error on a connection that is not known to be a server's. A greeting is refused before that is known. */
export function isInternalError(args: readonly Buffer[], code: string): boolean {
  const [name] = args;
  if (REDIRECTS.has(code) || isGreeting(args)) return true;
  return RETRIED.has(code) && name !== undefined && isKeyword(name, 'piazza');
}
