/**
 * The command line: parses the arguments, runs one command, and returns its exit status.
 *
 * yargs does the parsing and formats the help. The commands are in `commands/`, and `run-errors.ts` turns errors into a
 * status. Nothing here exits the process.
 */
import yargs, { type Argv, type Options } from 'yargs';

import { nearest } from '../common/config/nearest.ts';
import { unknownVariables } from '../common/config/resolve.ts';
import { PiazzaError } from '../client/errors.ts';
import { commandNames, commands } from './commands/index.ts';
import { COMPLETIONS_OPTION } from './commands/completion.ts';
import type { CommandExecutor } from './commands/command.ts';
import { withServer } from './default-server.ts';
import { groupedByTask } from './help.ts';
import { clusterOf } from './log-in.ts';
import { OPTIONS } from './options.ts';
import { conclude } from './outcome.ts';
import { converse } from './repl/prompt.ts';
import { runRedisCommand } from './repl/redis-command.ts';
import { isRedisCommand } from './repl/command-traits.ts';
import { explain, Misuse } from './run-errors.ts';
import { type Global, settingsOf } from './settings.ts';
import { plainText, plainArg, shielded, shieldedFromHelp } from './value-escaping.ts';
import { exit, type ExitStatus, type World } from './world.ts';

const HELP_COLUMNS_MAX = 100;

/** The options that take the next argument as their value. */
const VALUED: ReadonlySet<string> = new Set(
  Object.entries<Options>(OPTIONS).flatMap(([name, { requiresArg, alias }]) =>
    requiresArg === true ? [`--${name}`, ...(typeof alias === 'string' ? [`-${alias}`] : [])] : [],
  ),
);

export async function run(argv: readonly string[], world: World): Promise<ExitStatus> {
  if (argv[0] === COMPLETIONS_OPTION) return complete(argv.slice(1), world);
  for (const warning of unknownVariables(world.env)) world.complain(`piazza-client: ${warning}`);
  return runCommand(argv, world, (global) => converse(global, world, runCommand));
}

/** Prints the completions of the last word. The parser used here cannot run a command, whatever the words are. */
async function complete(args: readonly string[], world: World): Promise<ExitStatus> {
  // Print no candidates for an option's value, so that the shell completes file names.
  if (VALUED.has(args.at(-2) ?? '')) return exit.done;
  const argv = [COMPLETIONS_OPTION, ...args];
  let printed = '';
  await parserOf(() => Promise.resolve(), world, argv).parseAsync(argv, {}, (_error, _argv, output) => {
    printed = output;
  });
  const isOption = args.at(-1)?.startsWith('-') === true;
  // Drop yargs' wrong candidates: options when the user has not typed a dash, and `--n` for `-n`.
  const candidates = printed.split('\n').filter((line) => (isOption ? /^-(?!-\w(:|$))/ : /^\w/).test(line));
  await world.out(candidates.map((candidate) => `${candidate}\n`).join(''));
  return exit.done;
}

/** Runs the command named in `argv`, or `otherwise` if there is no command. */
export async function runCommand(
  argv: readonly string[],
  world: World,
  otherwise: (global: Global) => Promise<ExitStatus>,
): Promise<ExitStatus> {
  let status: ExitStatus = exit.done;
  let printed = '';
  const perform: CommandExecutor = async (global, body) => {
    status = await inContext(global, world, body);
  };
  try {
    const parser = parserOf(perform, world).command(
      '$0 [words..]',
      false,
      (args) => args.positional('words', { type: 'string', array: true }),
      async ({ words = [], ...global }) => {
        const args = words.map((arg) => Buffer.from(plainArg(arg)));
        if (args.length === 0) status = await otherwise(global);
        else if (isRedisCommand(String(args[0])))
          await perform(global, (context) => runRedisCommand(args, context));
        else throw unknownCommand(words);
      },
    );
    await parser.parseAsync([...forParser(argv)], {}, (_error, _argv, output) => {
      printed = output;
    });
  } catch (error) {
    status = explain(error, world);
  }
  if (printed !== '') await world.out(`${groupedByTask(withoutArgs(plainText(printed)))}\n`);
  return status;
}

function forParser(argv: readonly string[]): readonly string[] {
  // `-h` normally names the host, but on its own it asks for help, as it does for the servers.
  if (argv.length === 1 && argv[0] === '-h') return ['--help'];
  const at = argv.findIndex((arg, index) => !arg.startsWith('-') && !VALUED.has(argv[index - 1] ?? ''));
  const name = argv[at] ?? '';
  if (argv.slice(0, at).includes('--')) return shielded(argv);
  if (commandNames.includes(name)) return shieldedFromHelp(shielded(argv), VALUED);
  if (!isRedisCommand(name)) return shielded(argv);
  return [...shielded(argv.slice(0, at)), ...shielded(argv.slice(at), true)];
}

/** Removes the positional `words` from the help. It exists only to catch Redis commands and unknown commands. */
const withoutArgs = (help: string): string => help.replace(/Positionals:\n {2}words .*\n\n/, '');

/**
 * Builds the parser. `argv` is needed only for completion, where yargs parses the arguments again to find a command's
 * options.
 */
function parserOf(perform: CommandExecutor, world: World, argv: readonly string[] = []): Argv<Global> {
  const parser = yargs(argv)
    .scriptName('piazza-client')
    .usage(
      '$0 [options] COMMAND\n\nTalk to a Piazza cluster. COMMAND is one of those below, or any Redis command: hset h a b\nWithout a command: an interactive prompt.',
    )
    .locale('en')
    .wrap(Math.min(HELP_COLUMNS_MAX, world.terminal.columns()))
    .parserConfiguration({
      'camel-case-expansion': false,
      'dot-notation': false,
      'greedy-arrays': false,
      'parse-numbers': false,
      'parse-positional-numbers': false,
      'short-option-groups': false,
    })
    .options(OPTIONS)
    .epilogue(
      'A value that looks like an option goes after --.\n' +
        'Exit status: 0 all done, 1 absent, refused or incomplete, 2 wrong usage, 3 cluster not reached in time, 4 outcome unknown or not verified.',
    )
    .strict()
    .exitProcess(false)
    .help()
    .version(world.version)
    .fail((complaint: string | undefined, error: Error | undefined) => {
      throw error instanceof PiazzaError || error instanceof Misuse ? error : asMisuse(complaint, error);
    });
  return commands.reduce<Argv<Global>>((built, command) => command(built, perform), parser);
}

/** yargs reports wrong usage as a complaint or as an error named YError. Any other error is a bug. */
function asMisuse(complaint: string | undefined, error: Error | undefined): Error {
  if (error !== undefined && error.name !== 'YError') return error;
  const text = plainText(complaint ?? error?.message ?? 'wrong usage');
  const hint = text.startsWith('Not enough non-option')
    ? ' (a value that looks like an option goes after --)'
    : '';
  return new Misuse(text + hint);
}

function unknownCommand(args: readonly string[]): Misuse {
  const arg = plainArg(args[0] ?? '');
  const near = nearest(arg, commandNames);
  return new Misuse(`unknown command "${arg}"${near === undefined ? '' : `; did you mean ${near}?`}`);
}

async function inContext(
  global: Parameters<CommandExecutor>[0],
  world: World,
  body: Parameters<CommandExecutor>[1],
): Promise<ExitStatus> {
  const given = await settingsOf(global, world);
  const settings = global.isOffline === true ? given : await withServer(given, world);
  const { database, timeoutMs, json } = settings;
  const { signal } = world;
  const cluster = await clusterOf(settings, world);
  try {
    const context = { world, cluster, json, target: settings, database, call: { signal, timeoutMs } };
    return conclude(await body(context), (line) => world.complain(line));
  } finally {
    await cluster.close();
  }
}
