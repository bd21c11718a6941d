/**
 * Parses a server's command line. The result is a config, a text to print (such as the help), or error messages
 * ("complaints").
 *
 * yargs splits the arguments and formats the help. Values are validated against our own schema, so that a bad value
 * gets the same message whether it comes from an option, a variable or a file. Usage errors exit with status 2.
 */
import { existsSync, readFileSync } from 'node:fs';

import yargs, { type Options } from 'yargs';

import { addAll } from '../../util/add-to.ts';
import { createLog, writeAll } from '../../io/log.ts';
import { decodeText, hasInvalidBytes, NOT_UTF8 } from '../../io/plain-text.ts';
import { invalidArgs } from '../../io/invalid-utf8.ts';
import { configFileIn, type Resolution, resolve, type Sources } from '../resolve.ts';
import { CONFIG_OPTION, type Configs, type Program, type ProgramName, programs } from '../schema.ts';
import { groups, type Setting } from '../setting.ts';
import { described, presetText } from '../setting-text.ts';
import { packageVersion } from '../../io/version.ts';
import { messageOf } from '../../util/thrown.ts';

/** The servers. `piazza-client` has subcommands, and its own command-line parser. */
type ServerName = Exclude<ProgramName, 'piazza-client'>;

type Env = Readonly<Record<string, string | undefined>>;

/** The size limit of a settings file. A larger file must have been named by mistake. */
const CONFIG_FILE_BYTES_MAX = 1024 * 1024;

const HELP_COLUMNS_MAX = 110;

/** The first line of the help, and its last paragraph. */
interface Wording {
  readonly usage: string;
  readonly epilogue: string;
}

const WORDING: Wording = {
  usage: '$0 [options]',
  epilogue:
    'Each option can also be set in the environment (PIAZZA_PORT for --port) or in the file given with --config; ' +
    'the command line wins, then the environment, then the file.',
};

export type CommandLine<Name extends ServerName> =
  | Resolution<Name>
  /** For `--help` and `--version`: print the text and exit with status 0. */
  | { readonly kind: 'print'; readonly text: string };

/** Returns the program's config. Exits the process after `--help`, `--version` or a usage error. */
export function loadConfig<Name extends ServerName>(
  program: Name,
  argv: readonly string[],
  env: Env,
): Configs[Name] {
  const wrong = invalidArgs(argv, env);
  const outcome = wrong.length > 0 ? complain(...wrong) : readCommandLine(program, argv, env);
  if (outcome.kind !== 'config') return endWith(program, outcome);
  const { config, warnings } = outcome;
  const log = createLog({ format: config.logFormat, level: config.logLevel });
  for (const warning of warnings) log.warn(warning);
  return config;
}

/** Prints the text or the complaints, and ends the process. */
export function endWith(
  program: ServerName,
  outcome: Exclude<ParsedArgs, { readonly kind: 'words' }>,
): never {
  if (outcome.kind === 'print') {
    writeAll(1, `${outcome.text}\n`);
    process.exit(0);
  }
  for (const complaint of outcome.complaints) writeAll(2, `${program}: ${complaint}\n`);
  writeAll(2, `${program}: --help lists all options\n`);
  process.exit(2);
}

/**
 * Like `loadConfig`, but neither prints nor exits. Its only I/O is to read the file that `--config` names, and to check
 * whether files exist.
 */
export function readCommandLine<Name extends ServerName>(
  program: Name,
  argv: readonly string[],
  env: Env,
): CommandLine<Name> {
  const args = split(programs[program], argv);
  if (args.kind !== 'words') return args;

  const found = settingsFileOf(args.options, env);
  if (typeof found === 'string') return complain(found);
  const { [CONFIG_OPTION]: _, ...commandLine } = args.options;
  return resolve(program, { commandLine, env, exists: existsSync, ...found });
}

/** Reads the file that `--config` or `PIAZZA_CONFIG` names, if any. A string result is an error message. */
export function settingsFileOf(
  commandLine: Sources['commandLine'],
  env: Env,
): Pick<Sources, 'file'> | string {
  const found = configFileIn({ commandLine, env, exists: existsSync });
  if ('complaint' in found) return found.complaint;
  if (found.name === undefined) return {};
  const file = readFile(found.name);
  return typeof file === 'string' ? file : { file };
}

/** The help text for a program that parses its arguments itself. */
export function helpOf(program: ServerName, wording: Wording): string {
  const args = split(programs[program], ['--help'], wording);
  return args.kind === 'print' ? args.text : '';
}

type ParsedArgs =
  | { readonly kind: 'words'; readonly options: Sources['commandLine'] }
  | { readonly kind: 'print'; readonly text: string }
  | { readonly kind: 'complaints'; readonly complaints: readonly string[] };

function split(program: Program, argv: readonly string[], wording = WORDING): ParsedArgs {
  let printed = '';
  const parsed: unknown = parser(program, wording).parse([...argv], {}, (_error, _argv, output) => {
    printed = output;
  });
  if (printed !== '') return { kind: 'print', text: withoutTypes(printed) };

  const options: Record<string, string | readonly string[]> = {};
  const extra: string[] = [];
  for (const [name, value] of Object.entries(parsed as Readonly<Record<string, unknown>>)) {
    if (name === '_' || name === '--') addAll(extra, (value as readonly unknown[]).map(String)); // the lists of arguments that are not options
    else if (name !== '$0' && value !== undefined) options[name] = textsOf(value);
  }
  if (extra.length > 0)
    return complain(`unexpected word "${extra[0] ?? ''}": this program takes options only`);
  return { kind: 'words', options };
}

/** yargs may return unknown options as booleans or numbers, but the schema expects texts. */
const textsOf = (value: unknown): string | readonly string[] =>
  Array.isArray(value) ? value.map(String) : value === true ? '' : String(value);

function parser(program: Program, { usage, epilogue }: Wording): ReturnType<typeof yargs> {
  const settings = Object.values(program.settings);
  let parsing = yargs([])
    .scriptName(program.name)
    .usage(`${usage}\n\n${program.summary}`)
    .locale('en')
    .wrap(Math.min(HELP_COLUMNS_MAX, process.stdout.columns || HELP_COLUMNS_MAX))
    .parserConfiguration({
      'boolean-negation': false,
      'camel-case-expansion': false,
      'dot-notation': false,
      'parse-numbers': false,
      'parse-positional-numbers': false,
      'populate--': true,
    })
    .exitProcess(false)
    .version(packageVersion())
    .help()
    .alias('help', 'h')
    .describe({ help: 'show this help', version: 'show the version' })
    .group(['config', 'help', 'version'], 'General');
  for (const group of groups) {
    for (const setting of settings.filter((one) => one.group === group)) {
      parsing = parsing.option(setting.option, yargsOption(setting));
      // A hidden option instead of a yargs alias, which would forget under which name a value was given.
      if (setting.alias !== undefined)
        parsing = parsing.option(setting.alias, { string: true, hidden: true });
    }
  }
  parsing = parsing.option(CONFIG_OPTION, {
    string: true,
    describe: 'a JSON file of settings: { "port": 7000 }',
    group: 'General',
  });
  // yargs would print examples in two columns, and a long command would wrap into the second.
  const examples = program.examples.map(([command, what]) => `  # ${what}\n  ${command}\n`);
  return parsing.epilogue(`Examples:\n${examples.join('')}\n${epilogue}`);
}

const yargsOption = (setting: Setting): Options => ({
  string: true,
  describe: described(setting),
  group: setting.group,
  ...((setting.preset ?? setting.shownPreset) === undefined
    ? {}
    : { defaultDescription: presetText(setting) }),
});

/**
 * Removes yargs' type tags from the help, since every option is declared as a string. Spaces replace the tags, so that
 * the defaults stay aligned.
 */
const withoutTypes = (help: string): string =>
  help
    .replaceAll(/\[(?:string|boolean)\]/g, (tag) => ' '.repeat(tag.length))
    .replaceAll(/ +$/gm, '')
    .replaceAll(/\n{3,}/g, '\n\n');

/** Reads a settings file. A string result is an error message. */
function readFile(name: string): (Sources['file'] & object) | string {
  try {
    const text = decodeText(readFileSync(name));
    if (Buffer.byteLength(text) > CONFIG_FILE_BYTES_MAX) return `${name}: too large for a settings file`;
    return hasInvalidBytes(text) ? `${name}: ${NOT_UTF8}` : { name, text };
  } catch (error) {
    return `--${CONFIG_OPTION} ${name}: ${messageOf(error)}`;
  }
}

const complain = (
  ...complaints: readonly string[]
): { readonly kind: 'complaints'; readonly complaints: readonly string[] } => ({
  kind: 'complaints',
  complaints,
});
