/** move-out --to URL --dir DIR: copies this cluster into a Redis, a Valkey or another Piazza, and follows it until the cut-over. */
import { UsageError } from '../../../client/errors.ts';
import { checkMoveOut } from '../../../transfer/move-out/check.ts';
import { OUT_RECORD } from '../../../transfer/move-out/record.ts';
import { recordIn } from '../../../transfer/spool/move-directory.ts';
import {
  liftAnyFence,
  MoveOut,
  type MoveOutOptions,
  reportDone,
} from '../../../transfer/move-out/move-out.ts';
import { runOrControl } from '../../../transfer/move/launch.ts';
import { CONTROL_OPTIONS, controlCommandOf, SKIP_OPTION, skipOf } from './options.ts';
import { Reporter } from '../../../transfer/move/reporter.ts';
import { endpointOf, endpointOptions } from './endpoint.ts';
import type { Outcome } from '../../outcome.ts';
import { Misuse } from '../../run-errors.ts';
import { plainArg } from '../../value-escaping.ts';
import { exit, type ExitStatus } from '../../world.ts';
import { type Command, type Context, ofAllDatabases } from '../command.ts';
import { reportCheck } from './check-report.ts';

const OPTIONS = {
  dir: {
    type: 'string',
    requiresArg: true,
    describe: 'for the state of the move: a new directory, or that of a move to go on with or to end',
  },
  check: { type: 'boolean', describe: 'only say what stands in the way' },
  ...SKIP_OPTION,
  ...CONTROL_OPTIONS,
} as const;

export const moveOut: Command = (parser, run) =>
  parser.command(
    'move-out',
    'Copy this cluster into an empty Redis, Valkey or Piazza, and follow it until the cut-over',
    (args) =>
      args.options({ ...endpointOptions('to', 'the target, or any node of a Redis Cluster'), ...OPTIONS }),
    (args) =>
      run(ofAllDatabases(args), async (context) => {
        // The parser makes a list of an option that is given twice.
        if (Array.isArray(args.dir)) throw new UsageError('--dir can be given only once');
        const control = controlCommandOf(args);
        const options: MoveOutOptions = {
          target: (kept) => endpointOf('to', args, context, kept),
          skip: skipOf(args),
          control,
        };
        if (args.check === true) return check(context, options);
        if (args.dir !== undefined) return move(context, plainArg(args.dir), options);
        if (control?.kind !== 'give-up') throw new Misuse('move-out needs --dir, or --check');
        await liftAnyFence(context, new Reporter(context).say);
        return exit.done;
      }),
  );

async function check(context: Context, options: MoveOutOptions): Promise<Outcome> {
  if (options.control !== undefined)
    throw new Misuse(`--check and --${options.control.kind} cannot be given together`);
  const { endpoint } = await options.target(undefined);
  return reportCheck(context, await checkMoveOut(context, endpoint, options.skip ?? []));
}

async function move(context: Context, dir: string, options: MoveOutOptions): Promise<ExitStatus> {
  const { control } = options;
  const record = await recordIn(dir, OUT_RECORD);
  if (record === undefined && control !== undefined) throw new UsageError(`there is no move in ${dir}`);
  // Validate the options first, so that wrong ones leave no directory behind.
  if (record === undefined) await options.target(undefined);
  if (record?.isCutOver === true) reportDone(record, control, new Reporter(context).say);
  else
    await runOrControl(context, {
      control,
      running: `another move-out is running with ${dir}`,
      dir,
      file: OUT_RECORD,
      run: (deps, directory) => new MoveOut(deps, directory, options).run(),
    });
  return exit.done;
}
