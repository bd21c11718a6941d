/** A client's command or `EXEC` that needs keys of several partitions. */
import type { Part } from '../../redis/commands/part.ts';
import type { Mark } from '../../common/mark.ts';
import type { CommandSpec } from '../../redis/commands/registry.ts';
import { isScript } from '../../redis/frontend/scripting/script-args.ts';
import type { NamedText } from '../../redis/frontend/scripting/script-cache.ts';
import type { PlacedWatch } from '../../redis/frontend/transactions/client-watches.ts';
import type { Protocol } from '../../redis/resp/writer.ts';

export interface Job {
  readonly client: number;
  /** Scripts are called by their SHA-1, and `scripts` has their texts. */
  readonly commands: readonly Part[];
  readonly scripts: readonly NamedText[];
  readonly watches: readonly PlacedWatch[];
  /** `command` and `traced` have exactly one command, and are answered with its reply instead of a list. */
  readonly form: 'exec' | 'command' | 'traced';
  readonly protocol: Protocol;
  /** The arguments that name the client's user to the slaves, if scripts need that. */
  readonly as: readonly (Buffer | string)[];
  readonly isNoTouch: boolean;
  readonly mark: Mark | undefined;
}

const STRAYING: ReadonlySet<string> = new Set(['sort', 'sort_ro', 'copy', 'move']);

/** Whether the command may use keys that its arguments do not name, or name without their database. */
export const mayStray = (spec: CommandSpec): boolean => isScript(spec) || STRAYING.has(spec.name);
