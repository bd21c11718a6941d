/** The scripts, functions and commands that have used undeclared keys of other partitions at this gateway (protocol, Y15). */
import { noteProgress } from '../../common/progress.ts';
import { EMPTY } from '../../common/util/empty.ts';
import type { Part } from '../../redis/commands/part.ts';
import { functionIn, isScript, shaIn } from '../../redis/frontend/scripting/script-args.ts';
import type { ScriptCache } from '../../redis/frontend/scripting/script-cache.ts';
import { mayStray } from '../transactions/job.ts';

/** The one that has not strayed for the longest time is forgotten first. */
const NAMES_MAX = 10_000;
const NAME_LENGTH_MAX = 256;

export class StrayingCommands {
  readonly #scriptCache: ScriptCache;
  readonly #names = new Set<string>();

  constructor(scriptCache: ScriptCache) {
    this.#scriptCache = scriptCache;
  }

  get areAny(): boolean {
    return this.#names.size > 0;
  }

  has(command: Part): boolean {
    return mayStray(command.spec) && this.#names.has(this.#nameOf(command));
  }

  /** Notes a transaction in which some command has strayed. */
  note(commands: readonly Part[]): void {
    for (const name of commands
      .filter(({ spec }) => mayStray(spec))
      .map((command) => this.#nameOf(command))) {
      this.#names.delete(name);
      this.#names.add(name);
    }
    for (const name of this.#names) {
      if (this.#names.size <= NAMES_MAX) return;
      this.#names.delete(name);
    }
  }

  #nameOf({ spec, args }: Part): string {
    noteProgress();
    if (!isScript(spec)) return spec.name;
    return (functionIn(args) ?? shaIn(args) ?? this.#scriptCache.note(args[1] ?? EMPTY).sha)
      .slice(0, NAME_LENGTH_MAX)
      .toLowerCase();
  }
}
