/** The command line of `piazza-archive`: parses the arguments, runs one command, and returns its exit status. */
import { resolve } from 'node:path';

import yargs, { type Argv } from 'yargs';

import { WITHOUT_FUNCTIONS_OPTION, WITHOUT_USERS_OPTION } from '../../cli/commands/command.ts';
import { valued } from '../../cli/options.ts';
import { conclude } from '../../cli/outcome.ts';
import { Misuse, statusOf } from '../../cli/run-errors.ts';
import { plainText, plainArg, shielded } from '../../cli/value-escaping.ts';
import { exit, type ExitStatus, type World } from '../../cli/world.ts';
import { PiazzaError, UsageError } from '../../client/errors.ts';
import { counted } from '../../common/text/amounts.ts';
import type { Omission } from '../../transfer/omission.ts';
import { ArchiveError } from '../error.ts';
import { dump, type DumpFile, type DumpOptions } from './dump.ts';
import { extract } from './extract.ts';
import { changes, list, verify } from './inspecting.ts';
import { archiveAt, BUCKET_OPTIONS, type BucketArgs, CONNECTION_OPTIONS, PLACE, SCRATCH } from './options.ts';
import type { RestoreContext } from './restoring.ts';
import { forget, run } from './running.ts';
import { timeIn, timeText } from './times.ts';

const NAME = 'piazza-archive';
const HELP_COLUMNS_MAX = 100;

const RUN_OPTIONS = {
  to: PLACE,
  dir: { ...valued('the spool: a directory for the log on its way to the archive'), demandOption: true },
  keep: { ...valued('how far back the archive can restore'), default: '7d' },
  'base-every': { ...valued('the time from one base backup to the next'), default: '1d' },
  'spool-max': { ...valued('how much may wait in the spool'), default: '1gb' },
  'log-format': {
    choices: ['text', 'json'],
    default: 'text',
    describe: 'the format of the log on standard error',
  },
  ...WITHOUT_USERS_OPTION,
  ...WITHOUT_FUNCTIONS_OPTION,
  ...BUCKET_OPTIONS,
  ...CONNECTION_OPTIONS,
} as const;

const READ_OPTIONS = {
  from: PLACE,
  ...BUCKET_OPTIONS,
  json: { type: 'boolean', default: false, describe: 'print JSON, for scripts' },
} as const;

const DUMP_OPTIONS = {
  at: { ...valued('the time, with a zone: 2026-12-26T14:03:11Z'), defaultDescription: 'the latest' },
  'by-clocks': {
    type: 'boolean',
    describe: 'end each partition of a ring at the time by its clock, which is not one instant',
  },
  for: {
    choices: ['redis', 'valkey'],
    describe: 'the server that will load the dump; matters only if hash fields expire, and Piazza loads both',
  },
  dir: SCRATCH,
  ...WITHOUT_USERS_OPTION,
  ...WITHOUT_FUNCTIONS_OPTION,
} as const;

const CHANGES_OPTIONS = {
  since: { ...valued('a time with a zone: 2026-12-26T14:00Z'), defaultDescription: 'the last ten minutes' },
  until: valued('the end of the period, in the same format as --since'),
} as const;

const VERIFY_OPTIONS = { at: valued('only what a dump of this time needs'), dir: SCRATCH } as const;

/** Receives what a command has returned. */
type Verdict = (omissions: readonly Omission[]) => void;

export async function runCommandLine(argv: readonly string[], world: World): Promise<ExitStatus> {
  let status: ExitStatus = exit.done;
  let printed = '';
  const verdict: Verdict = (omissions) => {
    status = conclude(omissions, (line) => world.complain(`${NAME}: ${line}`));
  };
  try {
    const args = argv.length === 1 && argv[0] === '-h' ? ['--help'] : shielded(argv);
    await withCommands(parserOf(world), world, verdict).parseAsync([...args], {}, (_error, _argv, output) => {
      printed = output;
    });
  } catch (error) {
    return explain(error, world);
  }
  if (printed !== '') await world.out(`${plainText(printed)}\n`);
  return status;
}

const parserOf = (world: World): Argv =>
  yargs()
    .scriptName(NAME)
    .usage('$0 COMMAND [options]\n\nContinuous backup of a Piazza cluster, and recovery to any second.')
    .locale('en')
    .wrap(Math.min(HELP_COLUMNS_MAX, world.terminal.columns()))
    .parserConfiguration({
      'boolean-negation': false,
      'camel-case-expansion': false,
      'dot-notation': false,
      'greedy-arrays': false,
      'parse-numbers': false,
      'parse-positional-numbers': false,
    })
    .check((args) => {
      const twice = Object.keys(args).find(
        (name) => !['_', 'connect'].includes(name) && Array.isArray(args[name]),
      );
      return twice === undefined || `--${twice} can be given only once`;
    })
    .epilogue(
      'S3 is reached as by the tools of AWS: with their variables, profiles or roles, and through HTTPS_PROXY.\n' +
        'Exit status: 0 all done, 1 refused, incomplete or something is wrong with the archive, 2 wrong usage, 3 cluster not reached, 4 not verified.',
    )
    .demandCommand(1, 'name a command')
    .recommendCommands()
    .strict()
    .exitProcess(false)
    .help()
    .version(world.version)
    .fail((complaint: string | undefined, error: unknown) => {
      if (error instanceof Error && error.name !== 'YError') throw error;
      throw new Misuse(plainText(complaint ?? 'wrong usage'));
    });

const timeOf = (option: string, text: string | undefined): number | undefined =>
  text === undefined ? undefined : timeIn(option, text);

function withCommands(parser: Argv, world: World, verdict: Verdict): Argv {
  const readerOf = (
    args: BucketArgs & { readonly from: string; readonly json: boolean },
  ): RestoreContext => ({
    archive: archiveAt(args.from, args, world),
    world,
    signal: world.signal,
    json: args.json,
  });
  return parser
    .command('run', 'Archive every write of a cluster, until stopped', RUN_OPTIONS, async (args) =>
      verdict(await run(args, world)),
    )
    .command('list', 'Show which times can be restored', READ_OPTIONS, async (args) =>
      verdict(await list(readerOf(args))),
    )
    .command(
      'changes',
      'Show how many keys were written and deleted in each second; a dump at a listed time excludes those changes',
      { ...READ_OPTIONS, ...CHANGES_OPTIONS },
      async (args) =>
        verdict(await changes(readerOf(args), timeOf('since', args.since), timeOf('until', args.until))),
    )
    .command(
      'dump <file>',
      'Write a backup as of a time, for piazza-client restore; - writes to standard output',
      (args) =>
        args
          .positional('file', { type: 'string', demandOption: true })
          .options({ ...READ_OPTIONS, ...DUMP_OPTIONS }),
      async (args) => {
        const options = {
          path: plainArg(args.file),
          at: timeOf('at', args.at),
          isByClocks: args['by-clocks'] === true,
          dir: args.dir,
          family: args.for,
          hasUsers: args['without-users'] !== true,
          hasFunctions: args['without-functions'] !== true,
        };
        if (resolve(options.path) === resolve(args['key-file'] ?? ''))
          throw new UsageError(`${options.path} is the key file: choose another name for the dump`);
        verdict(await dumpAndReport(readerOf(args), options));
      },
    )
    .command(
      'extract <directory> <file>',
      "Write a backup of the keys in a stopped server's directory, without a cluster or an archive",
      (args) =>
        args
          .positional('directory', { type: 'string', demandOption: true })
          .positional('file', { type: 'string', demandOption: true })
          .options({ for: DUMP_OPTIONS.for, dir: SCRATCH }),
      (args) =>
        extractAndReport(world, plainArg(args.directory), {
          path: plainArg(args.file),
          dir: args.dir,
          family: args.for,
        }),
    )
    .command(
      'verify',
      "Replay the whole archive, and compare it with the cluster's digests",
      { ...READ_OPTIONS, ...VERIFY_OPTIONS },
      async (args) => verdict(await verify(readerOf(args), args.dir, timeOf('at', args.at))),
    )
    .command('forget', 'Tell a cluster that it has no archiver any more', CONNECTION_OPTIONS, (args) =>
      forget(args, world),
    );
}

async function dumpAndReport(reader: RestoreContext, options: DumpOptions): Promise<readonly Omission[]> {
  const { keys, bytes, at, omissions } = await dump(reader, options);
  const { world, json } = reader;
  // With `-`, standard output carries only the data.
  if (json && options.path !== '-') await world.out(`${JSON.stringify({ keys, bytes, at: timeText(at) })}\n`);
  else world.complain(`${counted(keys, 'key', 'keys')} in ${bytes} bytes, as of ${timeText(at)}`);
  return omissions;
}

async function extractAndReport(world: World, from: string, options: DumpFile): Promise<void> {
  const { keys, bytes } = await extract({ world, signal: world.signal }, from, options);
  world.complain(`${counted(keys, 'key', 'keys')} in ${bytes} bytes, without users and functions`);
}

function explain(error: unknown, world: World): ExitStatus {
  const complain = (line: string): void => world.complain(`${NAME}: ${line}`);
  if (error instanceof Misuse || error instanceof UsageError) {
    complain(error.message);
    if (error instanceof Misuse) complain('--help lists all commands, and COMMAND --help its options');
    return exit.usage;
  }
  if (error instanceof ArchiveError) complain(error.message);
  else if (error instanceof PiazzaError) complain(`${error.code} ${error.message}`);
  else throw error;
  return error instanceof PiazzaError ? statusOf(error) : exit.refused;
}
