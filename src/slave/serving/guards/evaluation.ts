/**
 * Guards the evaluation of each command, so that no single command brings down this slave, or the next owner.
 *
 *     in quarantine? ─► register it with the watchdog ────► evaluated ─► its time counts towards the next I/O pause
 *                                                              ├─ a long script is interrupted: the caller tries again (L11)
 *                                                              └─ an internal error: only this command fails (B3)
 *
 * The watchdog thread reports which command was running if this slave dies. All slaves then refuse that command for a
 * while: it is *in quarantine*. After slow commands, evaluation pauses so that the slave can handle I/O.
 *
 * A request changes only its own workspace, so a command that throws has no effect.
 */
import type { WriteSet } from '../../../redis/keyspace/write-set.ts';
import { textOf } from '../../../redis/resp/errors.ts';
import { lookupModeOf } from '../../../redis/commands/lookup-modes.ts';
import type { Run } from '../../../redis/datatypes/row.ts';
import { runOn } from '../../../redis/commands/run.ts';
import { Interruption } from '../../../redis/frontend/scripting/long-scripts.ts';
import type { Beginning } from '../../../redis/frontend/scripting/interpreter.ts';
import { EMPTY } from '../../../common/util/empty.ts';
import { definiteError } from '../../../common/fault.ts';
import { readOnlyDuring } from '../../../common/move.ts';
import { noteCommand } from '../../../common/progress.ts';
import { Failure, type Reply } from '../../../common/reply.ts';
import { StoreFailure } from '../../../common/store/ordered-store.ts';
import { BrokenStore } from '../../../common/store/sealed.ts';
import { fingerprintOf } from '../../quarantine/fingerprints.ts';
import type { State } from '../../state.ts';
import type { ClientCommand, KeyLocation } from '../../request.ts';

const MINUTE_MS = 60_000;

const NAME_BYTES_MAX = 32;

const bug = new Failure('ERR internal error, see the log of the slave; nothing was done');

type Command = Pick<ClientCommand, 'args'>;

/**
 * Runs a command on its write set. All client commands at a slave are evaluated through this function.
 * @throws Interruption, and then the write set must be dropped.
 */
export function evaluate(state: State, writeSet: WriteSet, run: Run, command: Command & KeyLocation): Reply {
  const { scripts } = state.config;
  const known = run.kind === 'write' ? run.fingerprint : undefined;
  const refusal = enter(state, known ?? fingerprintOf(command.args, scripts.scriptCache));
  if (refusal !== undefined) return refusal;
  const began = scripts.cooldown.begin();
  writeSet.lookups?.begin(lookupModeOf(command.args));
  scripts.long.enter(command.args);
  try {
    return runOn(writeSet, run, command.args);
  } catch (error) {
    writeSet.undoVariables();
    if (error instanceof Interruption) {
      scripts.long.pause(error, state.replicas[command.partition]?.role.kind === 'owner');
      throw error;
    }
    const failure = failureAfterBug(state, command.args, error);
    writeSet.undo();
    writeSet.replyPart = undefined;
    return failure;
  } finally {
    leave(state);
    scripts.long.leave();
    scripts.cooldown.end(began);
  }
}

/**
 * Logs an internal error, and returns the reply to the command that has thrown it (B3). Storage errors are rethrown: a
 * `StoreFailure` ends the slave (I3), and on damaged data (`BrokenStore`) the caller refuses the command (K3).
 */
export function failureAfterBug(
  { config: { onBug } }: State,
  [name = EMPTY]: readonly Buffer[],
  error: unknown,
): Failure {
  if (onBug === undefined || error instanceof StoreFailure || error instanceof BrokenStore) throw error;
  onBug(textOf(name.subarray(0, NAME_BYTES_MAX)), error);
  return bug;
}

/**
 * Undoes and refuses a client's write during a live migration (T1). Runs after evaluation, since only then is it known
 * whether a script or transaction writes.
 */
export function duringMove({ move }: State, writeSet: WriteSet, reply: Reply): Reply {
  if (move === undefined || writeSet.isFromSource || writeSet.effects.length === 0) return reply;
  writeSet.undo();
  return readOnlyDuring(move);
}

/**
 * Guards the start of a script that names no key, which runs where its client is connected. Undefined if the script is
 * in quarantine: it then goes to an owner, to be refused there.
 */
export function beginGuarded(
  state: State,
  args: readonly Buffer[],
  begin: () => Beginning,
): Beginning | undefined {
  if (enter(state, fingerprintOf(args, state.config.scripts.scriptCache)) !== undefined) return undefined;
  try {
    return begin();
  } finally {
    leave(state);
  }
}

/** Registers the command as running, or returns the error for one that is in quarantine. */
export function enter({ quarantine }: State, fingerprint: number): Failure | undefined {
  if (quarantine.isActive) {
    const termMs = quarantine.termMsOf(fingerprint);
    if (termMs !== undefined) return refusalFor(termMs);
    quarantine.beginCommand(fingerprint);
  }
  noteCommand(fingerprint);
  return undefined;
}

export function leave({ quarantine }: State): void {
  noteCommand(0);
  if (quarantine.isActive) quarantine.endCommand();
}

/** There is nothing to undo: a transaction or script is refused as a whole, before it begins. */
function refusalFor(termMs: number): Failure {
  const term = termMs > MINUTE_MS ? `${termMs / MINUTE_MS} minutes` : 'a minute';
  return definiteError(
    `a slave crashed, hung or ran out of memory while it ran this command, so it is refused for ${term}`,
  );
}
