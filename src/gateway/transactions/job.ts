/** A client's command or `EXEC` that needs keys of several partitions. */
import type { Sharding } from '../../common/slot.ts';
import type { Instant } from '../../common/time.ts';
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

/** A job as the coordinator gets it. `request` is the number of its answer. */
export interface JobRequest {
  readonly request: number;
  readonly job: Job;
  readonly sharding: Sharding;
  /** Whether other clients' commands wait for this job (Y15). */
  readonly holdsLane: boolean;
  /** When the job came. */
  readonly now: Instant;
}

const STRAYING: ReadonlySet<string> = new Set(['sort', 'sort_ro', 'copy', 'move']);

/** Whether the command may use keys that its arguments do not name, or name without their database. */
export const mayStray = (spec: CommandSpec): boolean => isScript(spec) || STRAYING.has(spec.name);

/** The coordinator keeps a client's MGETs in order itself, so that it can merge them. */
export const isMget = ({ form, commands: [command] }: Job): boolean =>
  form !== 'exec' && command?.spec.name === 'mget';
