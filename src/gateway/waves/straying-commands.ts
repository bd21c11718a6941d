/** The scripts, functions and commands that have used undeclared keys of other partitions. They skip the lanes (Y1). */
import { noteProgress } from '../../common/progress.ts';
import type { Part } from '../../redis/commands/part.ts';
import { functionIn, isScript, shaIn } from '../../redis/frontend/scripting/script-args.ts';
import { mayStray, type Work } from './work.ts';

/** The oldest name is forgotten first. */
const NAMES_MAX = 10_000;
const NAME_LENGTH_MAX = 256;

export class StrayingCommands {
  readonly #names = new Set<string>();

  isKnown({ form, commands }: Work): boolean {
    if (form === 'plain' || this.#names.size === 0) return false;
    return commands.some((command) => mayStray(command.spec) && this.#names.has(nameOf(command)));
  }

  /** Notes a command or transaction that has strayed. */
  note({ commands }: Work): void {
    for (const command of commands) if (mayStray(command.spec)) this.#names.add(nameOf(command));
    for (const oldest of this.#names)
      if (this.#names.size <= NAMES_MAX || !this.#names.delete(oldest)) return;
  }
}

/** SORT and COPY stray only by their options, so their forms are told apart. */
function nameOf({ spec, args }: Part): string {
  noteProgress();
  if (!isScript(spec)) return `${spec.name} ${args.length}`;
  return (functionIn(args) ?? shaIn(args) ?? '').slice(0, NAME_LENGTH_MAX).toLowerCase();
}
