/**
 * The scripts whose source was sent on one connection. A gateway sends each source once, and afterwards only its SHA
 * (`gateway/sent-scripts.ts`). The SHA is replaced with the source as soon as a command arrives, so later code need not
 * know about this.
 */
import { OK, type Reply } from '../../../common/reply.ts';
import type { Part } from '../../../redis/commands/part.ts';
import { isScript, shaIn, withText } from '../../../redis/frontend/scripting/script-args.ts';

export class LinkScripts {
  readonly #texts = new Map<string, Buffer>();

  /** Handles the arguments of `PIAZZA SCRIPT name text`. Without arguments, forgets all scripts. */
  hear([name, text]: readonly Buffer[]): Reply {
    if (name === undefined || text === undefined) this.#texts.clear();
    // Copy the text, since a slice would pin the socket's whole buffer.
    else this.#texts.set(name.toString('latin1'), Buffer.from(text));
    return OK;
  }

  /** The command's arguments, with a known script SHA replaced by its source. */
  spelledOut({ spec, args }: Part): readonly Buffer[] {
    const sha = this.#texts.size > 0 && isScript(spec) ? shaIn(args) : undefined;
    const text = sha === undefined ? undefined : this.#texts.get(sha);
    return text === undefined ? args : withText(args, text);
  }
}
