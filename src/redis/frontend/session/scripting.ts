/** The SCRIPT command, and helpers that it shares with FUNCTION. */
import { EMPTY } from '../../../common/util/empty.ts';
import { Failure, OK, type Reply, Simple } from '../../../common/reply.ts';
import { textOf } from '../../resp/errors.ts';
import { isKeyword } from '../../resp/parse/keyword.ts';
import type { SessionCommand } from './session.ts';

export const script: SessionCommand = ([, arg = EMPTY, ...more], _, { scripts }) => {
  if (isKeyword(arg, 'load')) return loaded(scripts.load(more[0] ?? EMPTY));
  if (isKeyword(arg, 'exists')) return more.map((sha) => Number(scripts.has(textOf(sha).toLowerCase())));
  if (isKeyword(arg, 'show')) return shown(scripts.textNamed(textOf(more[0]).toLowerCase())?.text);
  if (isKeyword(arg, 'kill')) return notBusy;
  if (isKeyword(arg, 'debug')) return debug(more[0] ?? EMPTY);
  if (!isKeyword(arg, 'flush')) return scriptHelp;
  if (!isFlushMode(more)) return badScriptFlush;
  scripts.flush();
  return OK;
};

const noDebugger = new Failure('ERR there is no debugger: use redis.log instead');
const badDebugMode = new Failure('ERR Use SCRIPT DEBUG YES/SYNC/NO');

function debug(mode: Buffer): Reply {
  if (isKeyword(mode, 'no')) return OK;
  return isKeyword(mode, 'yes') || isKeyword(mode, 'sync') ? noDebugger : badDebugMode;
}

const noScript = new Failure('NOSCRIPT No matching script.');

const shown = (text: string | undefined): Reply =>
  text === undefined ? noScript : Buffer.from(text, 'latin1');

const loaded = (sha: string | Failure): Reply => (sha instanceof Failure ? sha : Buffer.from(sha));

/** `[ASYNC|SYNC]` */
export const isFlushMode = ([mode, ...more]: readonly Buffer[]): boolean =>
  mode === undefined || (more.length === 0 && (isKeyword(mode, 'async') || isKeyword(mode, 'sync')));

export const notBusy = new Failure('NOTBUSY No scripts in execution right now.');
const badScriptFlush = new Failure('ERR SCRIPT FLUSH only support SYNC|ASYNC option');

export const helpOf = (name: string, lines: readonly string[]): Reply =>
  [
    `${name} <subcommand> [<arg> [value] [opt] ...]. Subcommands are:`,
    ...lines,
    'HELP',
    '    Prints this help.',
  ].map((line) => new Simple(line));

const scriptHelp = helpOf('SCRIPT', [
  'DEBUG NO',
  '    Do nothing: there is no debugger.',
  'EXISTS <sha1> [<sha1> ...]',
  '    Return 1 for each script in the script cache, and 0 for the others.',
  'FLUSH [ASYNC|SYNC]',
  '    Empty the script cache.',
  'KILL',
  '    Kill the script that has run for longer than busy-reply-threshold, and undo its writes.',
  'LOAD <script>',
  '    Load a script into the script cache, and return its SHA1 digest.',
  'SHOW <sha1>',
  '    Return the text of a script in the script cache.',
]);
