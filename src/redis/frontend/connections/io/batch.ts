/** The batch of commands that a connection is dispatching. A command is "claimed" once it is answered or deferred. */
import { invariant } from '../../../../common/invariant.ts';
import type { WireRequest } from '../../../resp/request.ts';
import { micros } from './shared.ts';

const NO_COMMANDS: WireRequest[] = [];

export function restartTiming(command: WireRequest | undefined): void {
  if (command !== undefined) command.takenAt = micros(performance.now());
}

export class DispatchBatch {
  /** When the previous command was answered or deferred, by the monotonic clock. */
  claimedAt = performance.now();
  #commands: readonly WireRequest[] = NO_COMMANDS;
  #claimed = 0;

  begin(commands: readonly WireRequest[]): void {
    this.#commands = commands;
    this.#claimed = 0;
    this.claimedAt = performance.now();
    const takenAt = micros(this.claimedAt);
    for (const command of commands) command.takenAt = takenAt;
  }

  claim(): WireRequest {
    const command = this.#commands[this.#claimed];
    invariant(command !== undefined, 'an answer belongs to a command');
    this.#claimed += 1;
    return command;
  }

  /** The command that was claimed last. */
  get last(): WireRequest | undefined {
    return this.#commands[this.#claimed - 1];
  }

  /** The milliseconds taken by the command that is being answered. Starts timing the next one. */
  lap(): number {
    const before = this.claimedAt;
    this.claimedAt = performance.now();
    return this.claimedAt - before;
  }

  /** Ends the batch, and returns the number of claimed commands. */
  end(): number {
    const claimed = this.#claimed;
    this.#commands = NO_COMMANDS;
    this.#claimed = 0;
    return claimed;
  }
}
