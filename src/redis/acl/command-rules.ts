/**
 * The part of a user's rules that is about commands: `+@all -@dangerous +info -client|kill`.
 *
 * The rules are kept as they were given, since what they allow depends on the commands that a server knows: a user with
 * `+@all` may run commands that only a later version has. A rule that repeats or overrules an earlier one replaces it.
 */
import { noteProgress } from '../../common/progress.ts';
import { addTo } from '../../common/util/add-to.ts';
import { KeyMap } from '../../common/util/key-map.ts';
import { adviceFor, isOfModule } from '../commands/refused.ts';
import type { CommandRules } from '../keyspace/rights.ts';
import { categoriesByCommand, commandsIn, commandsNamed, CATEGORIES } from './acl-categories.ts';
import { draw } from '../../common/memory/drawing.ts';

export const ALL: CommandRules = ['+@all'];
export const NONE: CommandRules = ['-@all'];

/**
 * A cache of evaluated rule lists. Thousands of users typically share a few lists, and evaluating them per user would
 * make the leader miss its heartbeats.
 */
const known = new Map<string, ReadonlySet<string>>();
export const KNOWN_MAX = 512;
const KNOWN_LENGTH_MAX = 4_096;

/** The heap that one name takes in a set of allowed commands. */
export const ALLOWED_NAME_BYTES = 40;

/** What these rules allow. Rules about commands that this server does not know have no effect. */
export function allowedBy(rules: CommandRules): ReadonlySet<string> {
  const text = rules.join(' ');
  const allowed = known.get(text) ?? evaluated(rules);
  if (known.size >= KNOWN_MAX) known.clear();
  if (text.length <= KNOWN_LENGTH_MAX) known.set(text, allowed);
  return allowed;
}

/** Evaluates rules in order. Removing a command also removes its first-argument permissions, such as `select|0`. */
function evaluated(rules: CommandRules): ReadonlySet<string> {
  const allowed = new Set<string>();
  const firstArguments = new Map<string, string[]>();
  for (const rule of rules) {
    noteProgress();
    const target = rule.slice(1);
    // A command cannot be denied for just one first argument, so `-ft.config|set` denies all of FT.CONFIG.
    const isWidened = rule.startsWith('-ft.') && isFirstArgument(target);
    const names = meantBy(isWidened ? commandIn(target) : target);
    if (rule.startsWith('+')) for (const name of names) allowed.add(name);
    else for (const name of names) withdraw(name, allowed, firstArguments);
    if (rule.startsWith('+') && isFirstArgument(target)) addTo(firstArguments, commandIn(target), target);
  }
  draw(0, ALLOWED_NAME_BYTES * allowed.size);
  return allowed;
}

function withdraw(name: string, allowed: Set<string>, firstArguments: Map<string, string[]>): void {
  for (const each of [name, ...(firstArguments.get(name) ?? [])]) allowed.delete(each);
  firstArguments.delete(name);
}

export const commandIn = (name: string): string => name.split('|', 1)[0] ?? '';

function meantBy(target: string): readonly string[] {
  if (target === '@all') return [...categoriesByCommand.keys()];
  if (target.startsWith('@')) return commandsIn(target.slice(1));
  return isFirstArgument(target) ? [target] : commandsNamed(target);
}

/** Whether the target, like `select|0`, names a first argument of a command that has no subcommands. */
function isFirstArgument(target: string): boolean {
  const [command = '', argument] = target.split('|');
  return argument !== undefined && commandsNamed(command).length === 1;
}

export type Trouble = 'unknown' | 'syntax' | 'too-deep';

interface Placed {
  readonly rule: string;
  /** Higher for later rules. */
  readonly place: number;
}

/** Command rules under construction. */
export class CommandRulesDraft {
  /** The rules by their target, which is the rule without its sign. */
  #rules = new KeyMap<Placed, string>();
  /** For each command, the targets that name one of its subcommands or first arguments. */
  #parts = new Map<string, string[]>();
  #places = 0;

  constructor(rules: CommandRules) {
    for (const rule of rules) this.append(rule);
  }

  get rules(): CommandRules {
    return this.#rules.list().map(({ rule }) => rule);
  }

  /** Adds a rule that begins with `+` or `-`. */
  add(rule: string, dropsIdleRules = false): Trouble | undefined {
    const wanted = rule.toLowerCase();
    const target = wanted.slice(1);
    const trouble = target === '@all' ? undefined : troubleWith(wanted);
    if (trouble !== undefined) return trouble;
    this.#remove(target);
    if (!dropsIdleRules || !this.#isIdle(wanted)) this.append(wanted);
    return undefined;
  }

  /** Adds a rule without validating it. */
  append(rule: string): void {
    noteProgress();
    const target = rule.slice(1);
    this.#rules.delete(target);
    this.#rules.set(target, { rule, place: (this.#places += 1) });
    if (target.includes('|')) addTo(this.#parts, commandIn(target), target);
  }

  /** Removes the rules that a new rule about `target` overrules. */
  #remove(target: string): void {
    if (target === '@all') {
      this.#rules = new KeyMap();
      this.#parts = new Map();
    }
    for (const each of [target, ...(this.#parts.get(target) ?? [])]) this.#rules.delete(each);
    this.#parts.delete(target);
  }

  /** Whether a rule about single commands would change nothing. */
  #isIdle(rule: string): boolean {
    const target = rule.slice(1);
    if (target.startsWith('@')) return false;
    if (isFirstArgument(target)) return !target.startsWith('ft.') && this.#allows(commandIn(target));
    return commandsNamed(target).every((name) => this.#allows(name) === rule.startsWith('+'));
  }

  /** Whether the rules so far allow a command or subcommand. The last matching rule wins. */
  #allows(name: string): boolean {
    const categories = (categoriesByCommand.get(name) ?? []).map((category) => `@${category}`);
    let last: Placed | undefined;
    for (const target of ['@all', commandIn(name), name, ...categories]) {
      const found = this.#rules.get(target);
      if (found !== undefined && found.place > (last?.place ?? 0)) last = found;
    }
    return last?.rule.startsWith('+') === true;
  }
}

/**
 * A rule may name any command with this prefix, because stored users and configuration files from earlier releases may
 * have such rules.
 */
const OF_JSON = 'json.';

/** Users in files and backups of earlier releases may have a rule about this former subcommand. It has no effect. */
const FORMER_SUBCOMMAND = 'piazza|upgrade';

/** Whether only Redis 8 has the command, such as `arset`. A rule about it has no effect. */
const isOfRedis8 = (name: string): boolean =>
  !categoriesByCommand.has(commandIn(name)) && adviceFor(commandIn(name)) !== undefined;

const isCommand = (name: string): boolean =>
  categoriesByCommand.has(name) || isOfModule(name) || isOfRedis8(name) || name.startsWith(OF_JSON);

function troubleWith(rule: string): Trouble | undefined {
  const target = rule.slice(1);
  if (target.startsWith('@')) return isCategory(target.slice(1)) ? undefined : 'unknown';
  if (isCommand(target) || target === FORMER_SUBCOMMAND) return undefined;
  const [command = '', argument, ...more] = target.split('|');
  if (!categoriesByCommand.has(command) || rule.startsWith('-')) return 'unknown';
  if (more.length > 0) return categoriesByCommand.has(`${command}|${argument}`) ? 'too-deep' : 'unknown';
  if (argument === '') return 'syntax';
  return isFirstArgument(target) ? undefined : 'unknown';
}

/** Further categories that rules written for Redis 8 may name. */
const OF_REDIS_8 = 'array cms cuckoo tdigest topk'.split(' ');

const isCategory = (name: string): boolean => [...CATEGORIES, ...OF_REDIS_8].includes(name);
