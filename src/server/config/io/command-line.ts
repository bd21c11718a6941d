/** Reads the command line of `piazza-server`, which is that of `redis-server`: `[FILE] [-] [--directive value …]`. */
import { existsSync } from 'node:fs';
import { resolve } from 'node:path';

import { helpOf, settingsFileOf } from '../../../common/config/io/command-line.ts';
import { CONFIG_OPTION } from '../../../common/config/schema.ts';
import { isOwnAddress } from '../../../common/io/names.ts';
import { packageVersion } from '../../../common/io/version.ts';
import { invalidArgs } from '../../../common/io/invalid-utf8.ts';
import { fullVersionOf } from '../../../common/redis-version.ts';
import { messageOf } from '../../../common/util/thrown.ts';
import { passwords } from '../../../redis/acl/io/passwords.ts';
import { commandArgsOf, type Complaint, type Directive } from '../directives.ts';
import { redisNames } from '../redis-settings.ts';
import { type Setup, setupOf } from '../setup.ts';
import { bytesOf, ConfigFiles } from './files.ts';

type Env = Readonly<Record<string, string | undefined>>;

/** The file that the command line names. */
export interface MainFile {
  /** The absolute path. */
  readonly path: string;
  /** The setup that the same command line would produce if the file had this content. */
  setupWith(bytes: Buffer): ReturnType<typeof setupOf>;
}

export type Outcome =
  /** `input`: what was read from standard input. */
  | {
      readonly kind: 'setup';
      readonly setup: Setup;
      readonly input: Buffer | undefined;
      readonly file: MainFile | undefined;
    }
  | { readonly kind: 'print'; readonly text: string }
  | { readonly kind: 'complaints'; readonly complaints: readonly Complaint[] };

const INPUT = 'standard input';

const USAGE = '$0 [redis.conf] [-] [options]';

const EPILOGUE =
  'The file is a redis.conf; - reads it from standard input. Any directive of Redis can be an option, and any option a line of the file. These directives are followed as in Redis: ' +
  `include, user, rename-command, ${redisNames.join(', ')}.\n\n` +
  'The options above can also be set in the environment (PIAZZA_PORT for --port); the command line wins, then the environment, then the file.';

/** Parses the command line and the config files. Neither prints anything nor exits the process. */
export function readServerCommandLine(argv: readonly string[], env: Env): Outcome {
  const wrong = invalidArgs(argv, env);
  if (wrong.length > 0) return { kind: 'complaints', complaints: wrong };
  const { file, readsInput, flags } = commandArgsOf(argv);
  const named = (name: string): Directive | undefined =>
    flags.filter((flag) => typeof flag !== 'string').findLast((flag) => flag.name === name);
  if (named('help'))
    return { kind: 'print', text: helpOf('piazza-server', { usage: USAGE, epilogue: EPILOGUE }) };
  if (named('version')) return { kind: 'print', text: versionLine() };

  const json = named(CONFIG_OPTION)?.args.join(' ');
  const found = settingsFileOf(json === undefined ? {} : { [CONFIG_OPTION]: json }, env);
  if (typeof found === 'string') return { kind: 'complaints', complaints: [found] };

  const files = new ConfigFiles();
  if (file !== undefined) files.addFile(file);
  const input = readsInput ? addInput(files) : undefined;
  const deps = { env, exists: existsSync, hash: passwords.hash, pathOf: resolve, isOwnAddress, ...found };
  const withFlags = (all: ConfigFiles): ReturnType<typeof setupOf> => {
    all.add(flags.filter((flag) => typeof flag === 'string' || flag.name !== CONFIG_OPTION));
    return setupOf(all.directives, deps);
  };
  const setup = withFlags(files);
  if ('complaints' in setup) return { kind: 'complaints', ...setup };
  return {
    kind: 'setup',
    setup,
    input,
    file: file === undefined ? undefined : mainFileOf(file, input, withFlags),
  };
}

const mainFileOf = (
  name: string,
  input: Buffer | undefined,
  withFlags: (files: ConfigFiles) => ReturnType<typeof setupOf>,
): MainFile => ({
  path: resolve(name),
  setupWith: (bytes) => {
    const files = new ConfigFiles();
    files.addText(name, bytes);
    if (input !== undefined) files.addText(INPUT, input);
    return withFlags(files);
  },
});

/**
 * The output of `--version`. Tools that launch Redis parse the first number, or the text after `v=`, so that must be
 * the Redis version that INFO reports.
 */
const versionLine = (): string => `Redis server v=${fullVersionOf()} piazza=${packageVersion()}`;

function addInput(files: ConfigFiles): Buffer | undefined {
  try {
    const input = bytesOf(0);
    files.addText(INPUT, input);
    return input;
  } catch (error) {
    files.add([`${INPUT}: ${messageOf(error)}`]);
    return undefined;
  }
}
