/**
 * Which scripts, functions and commands are *suspected* of using undeclared keys of other partitions (protocol, Y15):
 * those that have done so at this gateway, and those that it has hardly seen.
 */
import { noteProgress } from '../../common/progress.ts';
import { EMPTY } from '../../common/util/empty.ts';
import type { Part } from '../../redis/commands/part.ts';
import { functionIn, isScript, shaIn } from '../../redis/frontend/scripting/script-args.ts';
import type { ScriptCache } from '../../redis/frontend/scripting/script-cache.ts';
import { mayStray } from '../transactions/job.ts';

/** A new script is trusted when this many of its calls have had their connections to themselves. */
const PROBATION_CALLS = 4;

/** The oldest name is forgotten first, and is then on probation again. */
const NAMES_MAX = 10_000;
const NAME_LENGTH_MAX = 256;

export class StrayingCommands {
  readonly #scriptCache: ScriptCache;
  /** The calls that each name's probation still lasts; infinite once it has strayed. */
  readonly #callsLeft = new Map<string, number>();

  constructor(scriptCache: ScriptCache) {
    this.#scriptCache = scriptCache;
  }

  /** `isAlone`: the call's connection has all its earlier replies, so the call counts towards the probation. */
  suspects(command: Part, isAlone: boolean): boolean {
    if (!mayStray(command.spec)) return false;
    const name = this.#nameOf(command);
    const left = this.#callsLeft.get(name) ?? PROBATION_CALLS;
    if (left > 0 && isAlone) this.#set(name, left - 1);
    return left > 0;
  }

  /** Notes a transaction in which some command has strayed. */
  note(commands: readonly Part[]): void {
    for (const command of commands) if (mayStray(command.spec)) this.#set(this.#nameOf(command), Infinity);
  }

  #set(name: string, callsLeft: number): void {
    if (this.#callsLeft.set(name, callsLeft).size <= NAMES_MAX) return;
    const [oldest = name] = this.#callsLeft.keys();
    this.#callsLeft.delete(oldest);
  }

  /** SORT and COPY stray only by their options, so their forms are told apart. */
  #nameOf({ spec, args }: Part): string {
    noteProgress();
    if (!isScript(spec)) return `${spec.name} ${args.length}`;
    return (functionIn(args) ?? shaIn(args) ?? this.#scriptCache.note(args[1] ?? EMPTY).sha)
      .slice(0, NAME_LENGTH_MAX)
      .toLowerCase();
  }
}
