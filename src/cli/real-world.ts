/**
 * The command line's real environment: the process, its terminal, its clock and its files.
 *
 * The first SIGINT or SIGTERM ends the running command. The second ends the process at once.
 */
import { existsSync } from 'node:fs';
import { homedir } from 'node:os';
import { join } from 'node:path';
import { isatty } from 'node:tty';

import { PiazzaClient } from '../client/client.ts';
import { reachOf } from './port-probes.ts';
import { ReadlineConversation } from './repl/conversation.ts';
import { PipedConversation } from './repl/piped-conversation.ts';
import { openSource, readText } from '../transfer/files/files.ts';
import { keepFile, keepStream } from '../transfer/files/kept-source.ts';
import { processWorld } from '../transfer/process-world.ts';
import { exit, type Terminal, type World } from './world.ts';
import { packageVersion } from '../common/io/version.ts';
import { invalidArgs } from '../common/io/invalid-utf8.ts';
import { hideSecretArguments } from '../common/io/process.ts';

const HISTORY_FILE = '.piazza_history';

/** The default size of a terminal that does not report its own. */
const COLUMNS = 80;
const ROWS = 24;

export async function main(
  name: string,
  run: (argv: readonly string[], world: World) => Promise<number>,
): Promise<void> {
  // If the command's promise never settles, Node exits once its event loop is empty. That must not look like success.
  process.exitCode = 1;
  // EPIPE only means that the reader has closed the pipe (`export - | head`), so it exits without a message.
  process.stdout.on('error', (error: NodeJS.ErrnoException) => {
    if (error.code !== 'EPIPE') process.stderr.write(`${name}: standard output: ${error.message}\n`);
    process.exit(exit.refused);
  });
  const argv = process.argv.slice(2);
  const wrong = invalidArgs(argv, process.env);
  hideSecretArguments();
  for (const complaint of wrong) process.stderr.write(`${name}: ${complaint}\n`);
  const status = wrong.length > 0 ? exit.usage : await run(argv, realWorld(stopSignal()));
  await processWorld.out('');
  // Without this, a pending read of standard input would keep the process running.
  process.exit(status);
}

export function realWorld(signal: AbortSignal): World {
  return {
    ...processWorld,
    version: packageVersion(),
    env: process.env,
    terminal: terminal(),
    signal,
    connect: (options) => PiazzaClient.connect(options),
    reach: reachOf,
    readText,
    exists: existsSync,
    openSource: (path) =>
      path === '-' ? Promise.resolve({ chunks: process.stdin, bytes: undefined }) : openSource(path),
    keepSource: (path) => (path === '-' ? keepStream('standard input', process.stdin) : keepFile(path)),
    converse: (given) => {
      const { stdin: input, stdout: output } = process;
      if (!isTerminal(input)) return new PipedConversation(input, signal);
      const historyFile = join(homedir(), HISTORY_FILE);
      return new ReadlineConversation(
        { input, output, terminal: isTerminal(output), historyFile, signal },
        given,
      );
    },
  };
}

function terminal(): Terminal {
  const { stdout, stderr, env } = process;
  const noColor = env['NO_COLOR'] !== undefined && env['NO_COLOR'] !== '';
  return {
    isInputPiped: !isatty(0),
    out: isTerminal(stdout),
    err: isTerminal(stderr),
    newline: isTerminal(stdout),
    color: isTerminal(stdout) && !noColor && env['TERM'] !== 'dumb',
    columns: () => stdout.columns || COLUMNS,
    rows: () => stdout.rows || ROWS,
  };
}

/** `isTTY` is undefined if there is no terminal, whatever the types say. */
const isTerminal = ({ isTTY }: { readonly isTTY?: boolean }): boolean => isTTY === true;

function stopSignal(): AbortSignal {
  const stop = new AbortController();
  for (const name of ['SIGINT', 'SIGTERM'] as const) {
    const onSignal = (): void => {
      if (!stop.signal.aborted) {
        stop.abort();
        return;
      }
      process.removeListener(name, onSignal);
      process.kill(process.pid, name);
    };
    process.on(name, onSignal);
  }
  return stop.signal;
}
