/** Hears of the commands that one run of a script calls. */
import type { Reply } from '../../common/reply.ts';
import type { CommandSpec } from '../commands/registry.ts';
import type { Denial } from '../users/permission.ts';

export interface Call {
  readonly spec: CommandSpec;
  readonly args: readonly Buffer[];
  readonly database: number;
}

export interface RunObserver {
  /** Returns what `run` returns, which runs the command. */
  around(call: Call, run: () => Reply): Reply;
  /** The script's user may not run a command. */
  denied(denial: Denial): void;
  /** The script has returned or failed. */
  ended(): void;
}
