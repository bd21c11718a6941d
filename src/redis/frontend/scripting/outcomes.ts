/** Decides whether a finished script's writes are kept, and which reply its client gets (protocol, L2 and L3). */
import type { ScriptErrors } from '../../../common/script-errors.ts';
import { isLimit, noGoodReplicas, unreserved, usersError } from '../../../common/fault.ts';
import { Failure, type Reply } from '../../../common/reply.ts';
import type { Ending } from '../../lua/task.ts';
import type { ScriptKind } from './long-scripts.ts';

export interface Outcome {
  readonly reply: Reply;
  /** Whether the script's changes stay. */
  readonly isKept: boolean;
}

export const refused = (reply: Failure): Outcome => ({ reply, isKept: false });

/**
 * The errors that a script's commands have returned to it. Lua knows an error only as a string, so these tell an error
 * that the script passes on from one that it has made up.
 */
export class CallErrors {
  /** The errors that are not ordinary, by their texts. Of the others, only the last one is kept. */
  #special: Map<string, Failure> | undefined;
  #last: Failure | undefined;

  note(reply: Reply): void {
    if (!(reply instanceof Failure)) return;
    if (reply.kind === 'ordinary') this.#last = reply;
    else (this.#special ??= new Map()).set(reply.text, reply);
  }

  /** Gives the error with which a script has ended its kind and its origin. */
  attributed(ending: Ending): Ending {
    const { reply, cause } = ending;
    if (!(reply instanceof Failure)) return ending;
    if (cause !== 'limit') return { cause, reply: this.#errorOf(reply.text) };
    return reply.kind === 'ordinary' ? { cause, reply: new Failure(reply.text, 'definite') } : ending;
  }

  #errorOf(text: string): Failure {
    const special = [...(this.#special?.values() ?? [])];
    const passed = [...special, this.#last].find((met) => met !== undefined && isPassedOn(met, text));
    // The script may have written by now, so it must not pass on a request to send it again.
    if (passed !== undefined)
      return new Failure(passed === noGoodReplicas ? text : unreserved(text), passed.kind, passed.origin);
    // An error inside the script's own words still says that a command did not run, but undoes no transaction.
    const quoted = special.find(({ text: met }) => text.includes(met));
    return usersError(text, quoted !== undefined && isLimit(quoted) ? 'definite' : quoted?.kind);
  }
}

/** Whether a script's last error is one that it has met. Its place in the script may follow. */
export const isPassedOn = ({ text: met }: Failure, text: string): boolean => text.startsWith(met);

/** Whether the script ended with an error that would also end it in Redis, rather than at a limit of Piazza. */
export const hasOwnError = ({ cause, reply }: Ending): boolean =>
  cause === 'error' &&
  reply instanceof Failure &&
  (reply.kind === 'ordinary' || reply.kind === 'unsupported');

export const isKept = (ending: Ending, errors: ScriptErrors | undefined): boolean =>
  ending.cause === 'return' || (errors !== 'undo' && hasOwnError(ending));

export const killed: Readonly<Record<ScriptKind, Failure>> = {
  script: new Failure('ERR Script killed by user with SCRIPT KILL.'),
  function: new Failure('ERR Script killed by user with FUNCTION KILL.'),
};
