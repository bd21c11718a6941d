/**
 * The scripts whose texts came on a connection. A gateway sends each once, and from then on only its name
 * (`gateway/sent-scripts.ts` says when). Here the name becomes the text again as soon as a command arrives, so nothing later has to
 * know.
 */
import { OK, type Reply } from '../../common/reply.ts';
import type { Part } from '../../redis/commands/part.ts';
import { isScript, shaIn, withText } from '../../redis/scripting/script-words.ts';

export class LinkScripts {
  readonly #texts = new Map<string, Buffer>();

  /** Handles the arguments of `PIAZZA SCRIPT name text`. Without arguments, forgets all scripts. */
  hear([name, text]: readonly Buffer[]): Reply {
    if (name === undefined || text === undefined) this.#texts.clear();
    // A copy: as a slice, it would keep the socket's whole buffer in memory.
    else this.#texts.set(name.toString('latin1'), Buffer.from(text));
    return OK;
  }

  /** The words of a command, with the text of the script that it names. */
  spelledOut({ spec, args }: Part): readonly Buffer[] {
    const sha = this.#texts.size > 0 && isScript(spec) ? shaIn(args) : undefined;
    const text = sha === undefined ? undefined : this.#texts.get(sha);
    return text === undefined ? args : withText(args, text);
  }
}
