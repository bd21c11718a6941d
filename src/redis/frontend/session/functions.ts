/**
 * FUNCTION: answers the read-only subcommands, and parses those that change libraries. The coordination server makes
 * the changes (`coordination/settings/users.ts`).
 */
import { EMPTY } from '../../../common/util/empty.ts';
import { Failure, Members, OK, Pairs, type Reply, Simple } from '../../../common/reply.ts';
import { echoing, textOf } from '../../resp/errors.ts';
import { matcherOf } from '../../../common/glob/glob.ts';
import type { CommandSpec } from '../../commands/registry.ts';
import { isKeyword } from '../../resp/parse/keyword.ts';
import type { LibraryFunction } from '../../lua/library.ts';
import {
  type Libraries,
  type LibrariesChange,
  type Library,
  libraryNameIn,
  type Policy,
} from '../scripting/libraries.ts';
import { dumpOf, textsIn } from '../scripting/library-dump.ts';
import type { LongScript } from '../scripting/long-scripts.ts';
import { helpOf, isFlushMode, notBusy } from './scripting.ts';
import type { SessionCommand } from './session.ts';
import { ArgumentParser } from '../../resp/parse/argument-parser.ts';

/** The FUNCTION command. The name is plural because `function` is a reserved word. */
export const functions: SessionCommand = (args, _, { libraries }) => {
  const [, arg = EMPTY, ...more] = args;
  if (isKeyword(arg, 'list')) return listOf(libraries, more);
  if (isKeyword(arg, 'stats')) return statsOf(libraries);
  if (isKeyword(arg, 'dump')) return dumpOf(libraries.texts);
  if (isKeyword(arg, 'kill')) return notBusy;
  return isKeyword(arg, 'help') ? help : answerElsewhere(args, libraries);
};

/** `[LIBRARYNAME pattern] [WITHCODE]`, each once and in any order */
export function listOf({ all }: Libraries, options: readonly Buffer[]): Reply {
  let pattern: string | undefined = undefined;
  let hasCode: boolean = false;
  const parser = new ArgumentParser(options);
  while (parser.hasMore) {
    if (!hasCode && parser.take('withcode')) hasCode = true;
    else if (pattern === undefined && parser.take('libraryname')) {
      if (parser.remaining === 0) return noLibraryName;
      pattern = parser.text();
    } else return echoing(`ERR Unknown argument ${textOf(parser.bytes())}`);
  }
  const matches = matcherOf((pattern ?? '*').toLowerCase());
  const shown = [...all.values()].filter(({ name }) => matches(name.toLowerCase()));
  return shown.map((library) => described(library, hasCode));
}

const bytesOf = (text: string): Buffer => Buffer.from(text, 'latin1');

const described = ({ name, text, functions: own }: Library, hasCode: boolean): Reply =>
  new Pairs([
    ['library_name', bytesOf(name)],
    ['engine', bytesOf('LUA')],
    ['functions', own.map(describedFunction)],
    ...(hasCode ? [['library_code', bytesOf(text)] as const] : []),
  ]);

const describedFunction = ({ name, description, flags }: LibraryFunction): Reply =>
  new Pairs([
    ['name', bytesOf(name)],
    ['description', description === undefined ? undefined : bytesOf(description)],
    ['flags', new Members(flags.map((flag) => new Simple(flag)))],
  ]);

const describedRun = ({ name, command, ranMs }: LongScript): Reply =>
  new Pairs([
    ['name', bytesOf(name)],
    ['command', command.map(bytesOf)],
    ['duration_ms', Math.round(ranMs)],
  ]);

/** The reply to FUNCTION STATS. `running` is the function, if any, that has exceeded `busy-reply-threshold`. */
export const statsOf = ({ all, functionCount }: Libraries, running?: LongScript): Reply =>
  new Pairs([
    ['running_script', running && describedRun(running)],
    [
      'engines',
      new Pairs([
        [
          'LUA',
          new Pairs([
            ['libraries_count', all.size],
            ['functions_count', functionCount],
          ]),
        ],
      ]),
    ],
  ]);

/** The subcommands of `FUNCTION` that change the libraries, and so go to the coordination server. */
const CHANGES: ReadonlySet<string> = new Set(['load', 'delete', 'flush', 'restore']);

export const isLibrariesChange = ({ name }: CommandSpec, [, arg]: readonly Buffer[]): boolean =>
  name === 'function' && CHANGES.has(textOf(arg).toLowerCase());

const notHere = new Failure('ERR functions can only be changed at the coordination server');

export interface LibrariesOrder {
  readonly change: LibrariesChange;
  /** The reply once all servers have the change. */
  readonly reply: Reply;
}

/** Parses `FUNCTION LOAD`, `DELETE`, `FLUSH` or `RESTORE` into a change request. */
export function librariesOrderIn([, arg = EMPTY, ...more]: readonly Buffer[]): LibrariesOrder | Failure {
  const [first = EMPTY] = more;
  if (isKeyword(arg, 'load')) return loadIn(more);
  if (isKeyword(arg, 'delete'))
    return { change: { kind: 'delete', name: first.toString('latin1') }, reply: OK };
  if (more.length > 1 && (isKeyword(arg, 'flush') || more.length > 2)) return wrongCount(arg);
  if (isKeyword(arg, 'restore')) return restoreIn(more);
  return isFlushMode(more) ? { change: { kind: 'flush' }, reply: OK } : badFlush;
}

/**
 * The reply at a server that cannot change libraries. FLUSH succeeds if there are none, since applications send it to
 * every server at startup.
 */
export function answerElsewhere(args: readonly Buffer[], { all }: Libraries): Reply {
  const order = librariesOrderIn(args);
  if (order instanceof Failure) return order;
  return order.change.kind === 'flush' && all.size === 0 ? order.reply : notHere;
}

/** `[REPLACE] text` */
function loadIn(args: readonly Buffer[]): LibrariesOrder | Failure {
  const options = args.slice(0, -1);
  const strange = options.find((option) => !isKeyword(option, 'replace'));
  if (strange !== undefined) return echoing(`ERR Unknown option given: ${textOf(strange)}`);
  const text = (args.at(-1) ?? EMPTY).toString('latin1');
  const name = libraryNameIn(text);
  if (name instanceof Failure) return name;
  return { change: { kind: 'load', text, isReplacing: options.length > 0 }, reply: bytesOf(name) };
}

const POLICIES = ['append', 'replace', 'flush'] as const satisfies readonly Policy[];

/** `dump [APPEND|REPLACE|FLUSH]` */
function restoreIn([dump = EMPTY, arg]: readonly Buffer[]): LibrariesOrder | Failure {
  const policy = arg === undefined ? 'append' : POLICIES.find((known) => isKeyword(arg, known));
  if (policy === undefined) return badPolicy;
  const texts = textsIn(dump);
  return texts instanceof Failure ? texts : { change: { kind: 'restore', texts, policy }, reply: OK };
}

const wrongCount = (arg: Buffer): Failure =>
  echoing(`ERR unknown subcommand or wrong number of arguments for '${textOf(arg)}'. Try FUNCTION HELP.`);

const badFlush = new Failure('ERR FUNCTION FLUSH only supports SYNC|ASYNC option');
const noLibraryName = new Failure('ERR library name argument was not given');
const badPolicy = new Failure(
  'ERR Wrong restore policy given, value should be either FLUSH, APPEND or REPLACE.',
);

const help = helpOf('FUNCTION', [
  'LOAD [REPLACE] <FUNCTION CODE>',
  '    Create a new library with the given library name and code.',
  'DELETE <LIBRARY NAME>',
  '    Delete the given library.',
  'LIST [LIBRARYNAME PATTERN] [WITHCODE]',
  '    Return the libraries with their functions, and their code if it is asked for.',
  'STATS',
  '    Return the function that runs, and how many libraries and functions there are.',
  'KILL',
  '    Kill the function that has run for longer than busy-reply-threshold, and undo its writes.',
  'FLUSH [ASYNC|SYNC]',
  '    Delete all the libraries.',
  'DUMP',
  '    Return a string with all libraries, for FUNCTION RESTORE.',
  'RESTORE <PAYLOAD> [FLUSH|APPEND|REPLACE]',
  '    Restore libraries from a FUNCTION DUMP payload. FLUSH deletes all existing libraries first.',
  '    On a name collision, APPEND (the default) fails and REPLACE overwrites.',
]);
