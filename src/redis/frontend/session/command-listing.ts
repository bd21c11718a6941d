/**
 * COMMAND: describes all commands, in the format of Redis.
 *
 * The description of a command has ten elements. Cluster clients read from them, by position, where the command's keys
 * are. So the format must be exactly that of Redis.
 */
import { EMPTY } from '../../../common/util/empty.ts';
import { noteProgress } from '../../../common/progress.ts';
import { Failure, Members, Pairs, type Reply, Simple } from '../../../common/reply.ts';
import { foundBy, hasArity } from '../../commands/check.ts';
import { type CommandNames, REAL_NAMES } from '../../commands/command-names.ts';
import { syntaxError } from '../../resp/errors.ts';
import { type CommandMetadata, isNoKey, type KeySearch } from '../../commands/command-metadata.ts';
import { matchesGlob } from '../../../common/glob/glob.ts';
import { commandOf, commands, type CommandSpec, specIn, subcommandOf } from '../../commands/registry.ts';
import { integerOf } from '../../resp/parse/integer.ts';
import { isKeyword } from '../../resp/parse/keyword.ts';
import { moduleNameOf } from './modules.ts';
import type { SessionCommand } from './session.ts';

const unknown = new Failure('ERR Invalid command specified');
const keyless = new Failure('ERR The command has no key arguments');
const badArity = new Failure('ERR Invalid number of arguments specified for command');

type Specs = readonly CommandSpec[];

export const command: SessionCommand = (args, _, { accounts }) =>
  listCommands(args, commands, accounts.names);

/**
 * Answers COMMAND, given the commands available on this port (`ofPort`). As in Redis, a renamed command is looked up by
 * its new name, but listed under its real name.
 */
export function listCommands(args: readonly Buffer[], ofPort: Specs, names = REAL_NAMES): Reply {
  const known = ofPort.filter(({ name }) => !names.isDisabled(name));
  const named = (): readonly Buffer[] => args.slice(2).map((name) => realNameOf(name, names));
  const command = (): readonly Buffer[] => names.realOf(args.slice(2)) ?? [];
  const [, subcommand] = args;
  if (subcommand === undefined) return known.map(description);
  switch (subcommand.toString('latin1').toLowerCase()) {
    case 'count':
      return known.length;
    case 'info':
      return info(named(), known);
    case 'docs':
      return docs(named(), known);
    case 'list':
      return list(args.slice(2), known);
    case 'getkeys':
      return getKeys(command(), (name) => name);
    case 'getkeysandflags':
      return getKeys(command(), (name, flags) => [name, simples(flags)]);
    default:
      return help;
  }
}

/** The real name of a command or `command|subcommand`. Empty if `rename-command` has taken this name away. */
function realNameOf(name: Buffer, names: CommandNames): Buffer {
  const end = name.includes('|') ? name.indexOf('|') : name.length;
  const real = names.realNameOf(name.subarray(0, end));
  return real === undefined ? EMPTY : Buffer.concat([real, name.subarray(end)]);
}

function info(names: readonly Buffer[], known: Specs): Reply {
  if (names.length === 0) return known.map(description);
  return names.map((name) => {
    const spec = specOf(name, known);
    return spec && description(spec);
  });
}

/** The command with this name. A subcommand's name includes its container: `client|id`. */
function specOf(name: Buffer, known: Specs): CommandSpec | undefined {
  noteProgress();
  const bar = name.indexOf('|');
  const container = commandOf(bar === -1 ? name : name.subarray(0, bar));
  if (container === undefined || !known.includes(container)) return undefined;
  return bar === -1 ? container : subcommandOf(container, name.subarray(bar + 1));
}

interface Listed extends CommandMetadata {
  readonly subcommands?: readonly CommandMetadata[] | undefined;
}

/** The ten elements, in the order of Redis. */
export const description = (spec: Listed): Reply => [
  Buffer.from(spec.name),
  spec.arity,
  simples(spec.flags),
  ...rangeOf(spec.keys),
  simples(spec.categories),
  new Members(spec.tips.map((tip) => Buffer.from(tip))),
  new Members(spec.keys.map(keySpecification)),
  (spec.subcommands ?? []).map(description),
];

/** The legacy first key, last key and step fields. They cover only keys at fixed positions. */
function rangeOf(keys: readonly KeySearch[]): readonly number[] {
  const fixed = keys.filter(({ word, from, isCounted }) => word === undefined && from > 0 && !isCounted);
  const first = fixed[0];
  const end = fixed.at(-1);
  if (first === undefined || end === undefined) return [0, 0, 0];
  return [first.from, end.last < 0 ? end.last : end.from + end.last, first.step];
}

function keySpecification({ flags, word, from, isCounted, last, step, limit }: KeySearch): Reply {
  const begin =
    word === undefined
      ? typed('index', { index: from })
      : typed('keyword', { keyword: Buffer.from(word), startfrom: from });
  const find = isCounted
    ? typed('keynum', { keynumidx: 0, firstkey: 1, keystep: step })
    : typed('range', { lastkey: last, keystep: step, limit });
  return new Pairs([
    ['flags', simples(flags)],
    ['begin_search', from === 0 ? unsaid : begin],
    ['find_keys', from === 0 ? unsaid : find],
  ]);
}

const typed = (type: string, spec: Readonly<Record<string, Reply>>): Reply =>
  new Pairs([
    ['type', Buffer.from(type)],
    ['spec', new Pairs(Object.entries(spec))],
  ]);

const unsaid = typed('unknown', {});

const simples = (args: readonly string[]): Reply => new Members(args.map((arg) => new Simple(arg)));

/** Unknown names are left out, as in Redis. */
function docs(names: readonly Buffer[], known: Specs): Reply {
  const specs = names.length === 0 ? known : names.flatMap((name) => specOf(name, known) ?? []);
  return new Pairs(specs.map(documentation));
}

function documentation(spec: CommandSpec): readonly [string, Reply] {
  noteProgress();
  const module = moduleNameOf(spec);
  const entries: (readonly [string, Reply])[] = [
    ['summary', Buffer.from(spec.summary)],
    ['since', Buffer.from(spec.since)],
    ['group', Buffer.from(module === undefined ? spec.group : 'module')],
  ];
  if (module !== undefined) entries.push(['module', Buffer.from(module)]);
  if (spec.subcommands) entries.push(['subcommands', new Pairs(spec.subcommands.map(documentation))]);
  return [spec.name, new Pairs(entries)];
}

/** `[FILTERBY (MODULE name | ACLCAT category | PATTERN pattern)]` */
function list(options: readonly Buffer[], known: Specs): Reply {
  const wanted = filterOf(options);
  if (wanted instanceof Failure) return wanted;
  const all = known.flatMap((spec) => [spec, ...(spec.subcommands ?? [])]);
  return all.filter(wanted).map((spec) => Buffer.from(spec.name));
}

function filterOf(options: readonly Buffer[]): ((spec: CommandSpec) => boolean) | Failure {
  if (options.length === 0) return () => true;
  const [filterBy = EMPTY, kind = EMPTY, value = EMPTY] = options;
  if (options.length !== 3 || !isKeyword(filterBy, 'filterby')) return syntaxError;
  const text = value.toString('latin1');
  switch (kind.toString('latin1').toLowerCase()) {
    case 'module':
      return (spec) => moduleNameOf(spec)?.toLowerCase() === text.toLowerCase();
    case 'aclcat':
      return (spec) => spec.categories.includes(`@${text.toLowerCase()}`);
    case 'pattern':
      return (spec) => matchesGlob(text, spec.name);
    default:
      return syntaxError;
  }
}

const badCount = new Failure('ERR Invalid arguments specified for command');

/** Whether the `numkeys` argument is invalid, or exceeds the number of keys that follow. */
function hasWrongCount({ isCounted, from, step }: KeySearch, args: readonly Buffer[]): boolean {
  if (!isCounted) return false;
  const count = Number(integerOf(args[from] ?? EMPTY));
  return !(count >= 0 && from + count * step < args.length);
}

function getKeys(args: readonly Buffer[], shown: (name: Buffer, flags: readonly string[]) => Reply): Reply {
  const spec = commandOf(args[0] ?? EMPTY);
  const named = spec && specIn(spec, args);
  if (named === undefined || (named.subcommands !== undefined && args.length > 1)) return unknown;
  if (named.keys.every(isNoKey)) return keyless;
  if (!hasArity(named, args.length)) return badArity;
  if (named.keys.some((search) => hasWrongCount(search, args)))
    return named.flags.includes('no_mandatory_keys') ? [] : badCount;
  return named.keys.flatMap((search) =>
    foundBy(search, args).map((name) => shown(name, flagsOf(search, named, args))),
  );
}

/**
 * The access flags of a key. A SET without GET only overwrites. Other commands whose access depends on their options
 * report the widest.
 */
function flagsOf({ flags }: KeySearch, { name }: CommandSpec, args: readonly Buffer[]): readonly string[] {
  if (name === 'set' && !args.slice(3).some((arg) => isKeyword(arg, 'get'))) return ['OW', 'update'];
  return flags.filter((flag) => flag !== 'variable_flags');
}

const help: Reply = simples([
  'COMMAND <subcommand> [<arg> [value] [opt] ...]. Subcommands are:',
  '(no subcommand)',
  '    Return details about all commands.',
  'COUNT',
  '    Return the total number of commands.',
  'LIST [FILTERBY (MODULE <name>|ACLCAT <category>|PATTERN <pattern>)]',
  '    Return a list of all commands.',
  'INFO [<command-name> ...]',
  '    Return details about multiple commands.',
  'DOCS [<command-name> ...]',
  '    Return documentation details about multiple commands.',
  'GETKEYS <full-command>',
  '    Return the keys from a full command.',
  'GETKEYSANDFLAGS <full-command>',
  '    Return the keys and the access flags from a full command.',
  'HELP',
  '    Prints this help.',
]);
