/** Starts a live migration (a "move") from or to a Redis. Shared by the commands `move-in` and `move-out`. */
import { Socket } from 'node:net';

import type { Context } from '../context.ts';
import { AbortedError, PiazzaError } from '../../client/errors.ts';
import { moveError } from '../move-error.ts';
import { MoveDirectory, type RecordFile } from '../spool/move-directory.ts';
import { ControlSocket, sendControlRequest, type ControlCommand } from './control-socket.ts';
import { Reporter } from './reporter.ts';
import type { SupervisorDeps } from './supervisor.ts';

export interface Launch<Record> {
  readonly dir: string;
  readonly file: RecordFile<Record>;
  readonly control: ControlCommand | undefined;
  /** The error message if another process holds the directory, and neither `--cut-over` nor `--give-up` was given. */
  readonly running: string;
  /** Runs the move. Returns false if the move was interrupted. */
  run(deps: SupervisorDeps, directory: MoveDirectory<Record>): Promise<boolean>;
}

/** Runs the move. If another process already runs it, forwards `--cut-over` or `--give-up` to that process. */
export async function runOrControl<Record>(context: Context, launch: Launch<Record>): Promise<void> {
  const reporter = new Reporter(context);
  const { control } = launch;
  const socket = new ControlSocket(reporter, control);
  const directory = await MoveDirectory.open(launch.dir, launch.file, socket.accept);
  if (directory instanceof Socket) {
    if (control !== undefined)
      return sendControlRequest(directory, control, reporter.say, context.call.signal);
    directory.destroy();
    throw moveError(launch.running);
  }
  try {
    if (!(await launch.run({ context, reporter, socket }, directory))) throw new AbortedError(true);
    socket.end();
  } catch (error) {
    if (!(error instanceof PiazzaError)) throw error;
    const told =
      error instanceof AbortedError
        ? moveError('interrupted: run it again to go on, or with --give-up')
        : error;
    socket.end(told);
    throw told;
  } finally {
    await directory.close();
  }
}
