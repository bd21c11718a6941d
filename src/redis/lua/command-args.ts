/**
 * Converts Lua strings to command arguments and back. This conversion is a large part of a short script's run time.
 * Scripts often pass their `KEYS` and `ARGV` on to commands, so the original buffers are reused for those strings.
 */
import { bytesOfText } from '../../common/util/short-copy.ts';
import { type LuaString, type Payer, stringOfArgument } from './lua-string.ts';

/**
 * The maximum number of keys and arguments whose buffers are remembered. Searching a longer list would take as long as
 * converting the string.
 */
export const KNOWN_MAX = 16;

export class ArgConverter {
  readonly #texts: string[] = [];
  readonly #known: Buffer[] = [];

  /** Converts `KEYS` or `ARGV` to Lua strings, and remembers their buffers. */
  textsOf(run: Payer, args: readonly Buffer[]): LuaString[] {
    const texts: LuaString[] = [];
    for (const arg of args) {
      const text = stringOfArgument(run, arg);
      texts.push(text);
      if (this.#known.length === KNOWN_MAX) continue;
      this.#texts.push(text);
      this.#known.push(arg);
    }
    return texts;
  }

  /** The bytes of a Lua string. The buffer may be shared, so it must not be changed. */
  of(text: string): Buffer {
    const place = this.#texts.indexOf(text);
    return (place === -1 ? undefined : this.#known[place]) ?? bytesOfText(text);
  }
}
