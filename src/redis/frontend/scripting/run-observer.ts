/** The interface for observing the commands that one run of a script calls. */
import type { Failure, Reply } from '../../../common/reply.ts';
import type { CommandSpec } from '../../commands/registry.ts';
import type { Denial } from '../../acl/permission.ts';

export interface ObservedCall {
  readonly spec: CommandSpec;
  readonly args: readonly Buffer[];
  readonly database: number;
}

export interface RunObserver {
  /** Wraps one command: calls `run`, and returns its reply. If `run` throws, the command is not recorded. */
  around(call: ObservedCall, run: () => Reply): Reply;
  /** The script's user may not run a command. */
  denied(denial: Denial): void;
  /** A command is not run, for whatever reason. `args` is empty if no command has that name. */
  refused(args: readonly Buffer[], refusal: Failure): void;
  /** Called with the script's result or error when it ends. */
  ended(reply: Reply): void;
}
