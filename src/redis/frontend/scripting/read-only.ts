/** Whether a script or a function has promised to write nothing. */
import { EMPTY } from '../../../common/util/empty.ts';
import { Failure } from '../../../common/reply.ts';
import { compile } from '../../lua/script.ts';
import type { Interpreter } from './interpreter.ts';
import { functionIn, shaIn } from './script-args.ts';

export type KnownScripts = Pick<Interpreter, 'scriptCache' | 'libraries'>;

/**
 * Whether the code that `EVAL`, `EVALSHA` or `FCALL` calls has the flag `no-writes`. Adds nothing to the script cache.
 */
export function hasNoWrites(args: readonly Buffer[], { scriptCache, libraries }: KnownScripts): boolean {
  const name = functionIn(args);
  const sha = shaIn(args);
  const text = args[1] ?? EMPTY;
  if (name !== undefined) return isFlagged(libraries.functionNamed(name));
  if (sha !== undefined) return isFlagged(scriptCache.scriptNamed(sha));
  // Flags can be declared only in a `#!` line, so other scripts need not be compiled.
  const script = text.toString('latin1', 0, 2) === '#!' ? compile(text) : undefined;
  return !(script instanceof Failure) && isFlagged(script);
}

const isFlagged = (code: { readonly flags?: readonly string[] | undefined } | undefined): boolean =>
  code?.flags?.includes('no-writes') === true;
