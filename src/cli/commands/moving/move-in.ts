/** move-in --from URL --dir DIR: copies a running Redis into this cluster, and follows it until the cut-over. */
import { UsageError } from '../../../client/errors.ts';
import { giveUpWithoutSpool } from '../../../transfer/move-in/endings.ts';
import { MoveIn, type MoveInOptions, reportDone } from '../../../transfer/move-in/move-in.ts';
import { findingsAbout } from '../../../transfer/move-in/check.ts';
import { runOrControl } from '../../../transfer/move/launch.ts';
import { millisecondsOf, controlCommandOf, CONTROL_OPTIONS, SKIP_OPTION, skipOf } from './options.ts';
import { Reporter } from '../../../transfer/move/reporter.ts';
import { endpointOf, endpointOptions } from './endpoint.ts';
import { Sources } from '../../../transfer/remote/sources.ts';
import { recordIn } from '../../../transfer/spool/move-directory.ts';
import { SPOOL_RECORD } from '../../../transfer/spool/spool.ts';
import type { Outcome } from '../../outcome.ts';
import { Misuse } from '../../run-errors.ts';
import { plainArg } from '../../value-escaping.ts';
import { exit, type ExitStatus } from '../../world.ts';
import { type Command, type Context, ofAllDatabases } from '../command.ts';
import { reportCheck } from './check-report.ts';

const LISTEN_SECONDS = 60;

const OPTIONS = {
  dir: {
    type: 'string',
    requiresArg: true,
    describe: 'the spool: a new directory, or that of a move to go on with or to end',
  },
  check: {
    type: 'boolean',
    describe: 'only say what stands in the way, and how much disk and time it takes',
  },
  by: {
    choices: ['psync', 'scan'],
    requiresArg: true,
    describe: 'copy as a replica, or key by key; without this, by scan if PSYNC is refused',
  },
  ...SKIP_OPTION,
  ...CONTROL_OPTIONS,
  unverified: {
    type: 'boolean',
    describe: 'with --writers-stopped: continue even if the source cannot confirm that writes have stopped',
  },
  listen: {
    type: 'string',
    requiresArg: true,
    describe: 'seconds to watch the source for late writes after the cut-over',
    defaultDescription: `${LISTEN_SECONDS}; with --cut-over, 0`,
  },
} as const;

export const moveIn: Command = (parser, run) =>
  parser.command(
    'move-in',
    'Copy a running Redis into an empty cluster, and follow it until the cut-over',
    (args) =>
      args.options({ ...endpointOptions('from', 'the source, or any node of a Redis Cluster'), ...OPTIONS }),
    (args) =>
      run(ofAllDatabases(args), async (context) => {
        // The parser makes a list of an option that is given twice.
        if ([args.dir, args.by].some(Array.isArray))
          throw new UsageError('--dir and --by can be given only once');
        const dir = args.dir === undefined ? undefined : plainArg(args.dir);
        if (args.unverified === true && args['writers-stopped'] !== true)
          throw new Misuse('--unverified belongs to --writers-stopped');
        const control = controlCommandOf(args);
        const options: MoveInOptions = {
          source: (kept) => endpointOf('from', args, context, kept),
          by: args.by,
          skip: skipOf(args),
          control,
          listenMs: millisecondsOf('listen', args.listen ?? `${control === undefined ? LISTEN_SECONDS : 0}`),
        };
        if (args.check === true) return check(context, dir, options);
        if (dir !== undefined) return move(context, dir, options);
        if (control?.kind !== 'give-up') throw new Misuse('move-in needs --dir, or --check');
        await giveUpWithoutSpool(context, new Reporter(context).say);
        return exit.done;
      }),
  );

async function check(context: Context, dir: string | undefined, options: MoveInOptions): Promise<Outcome> {
  if (options.control !== undefined)
    throw new Misuse(`--check and --${options.control.kind} cannot be given together`);
  const { endpoint } = await options.source(undefined);
  const sources = await Sources.open(endpoint, context.call);
  return reportCheck(
    context,
    await findingsAbout(sources, { skip: options.skip ?? [], dir, isByScan: options.by === 'scan' }, context),
  );
}

async function move(context: Context, dir: string, options: MoveInOptions): Promise<ExitStatus> {
  const { control } = options;
  const record = await recordIn(dir, SPOOL_RECORD);
  if (record === undefined && control !== undefined) throw new UsageError(`there is no move in ${dir}`);
  // Validate the options first, so that wrong ones leave no directory behind.
  if (record === undefined) await options.source(undefined);
  if (record?.stage === 'done') reportDone(record, control, new Reporter(context).say);
  else
    await runOrControl(context, {
      control,
      running: `another move-in is running with ${dir}`,
      dir,
      file: SPOOL_RECORD,
      run: (deps, spool) => new MoveIn(deps, spool, options).run(),
    });
  return exit.done;
}
