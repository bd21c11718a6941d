/**
 * The part of a user's rules that is about commands: `+@all -@dangerous +info -client|kill`.
 *
 * The rules are kept as they were given, since what they allow depends on the commands that a server knows: a user with
 * `+@all` may run commands that only a later version has. A rule that repeats or overrules an earlier one replaces it.
 */
import { isOfModule } from '../commands/refused.ts';
import type { CommandRules } from './rights.ts';
import { powers, powersIn, powersNamed, CATEGORIES } from './powers.ts';

export const ALL: CommandRules = ['+@all'];
export const NONE: CommandRules = ['-@all'];

/** Thousands of users have the same few rules, and a leader that evaluates them for each misses its heartbeats. */
const known = new Map<string, ReadonlySet<string>>();
const KNOWN_MAX = 512;
const KNOWN_LENGTH_MAX = 4_096;

/** What these rules allow. Rules about commands that this server does not know have no effect. */
export function allowedBy(rules: CommandRules): ReadonlySet<string> {
  const text = rules.join(' ');
  const allowed = known.get(text) ?? evaluated(rules);
  if (known.size >= KNOWN_MAX) known.clear();
  if (text.length <= KNOWN_LENGTH_MAX) known.set(text, allowed);
  return allowed;
}

function evaluated(rules: CommandRules): ReadonlySet<string> {
  const allowed = new Set<string>();
  for (const rule of rules) {
    const names = meantBy(rule.slice(1));
    if (rule.startsWith('+')) for (const name of names) allowed.add(name);
    else withdraw(allowed, new Set(names));
  }
  return allowed;
}

/** Whoever may no longer run a command may not run it with the first arguments that were allowed before either. */
function withdraw(allowed: Set<string>, names: ReadonlySet<string>): void {
  for (const name of allowed) {
    const [command = ''] = name.split('|');
    if (names.has(name) || (!powers.has(name) && names.has(command))) allowed.delete(name);
  }
}

function meantBy(target: string): readonly string[] {
  if (target === '@all') return [...powers.keys()];
  if (target.startsWith('@')) return powersIn(target.slice(1));
  return isFirstArgument(target) ? [target] : powersNamed(target);
}

/** `select|0`: the command with this first argument, for a command that has no subcommands. */
function isFirstArgument(target: string): boolean {
  const [command = '', argument] = target.split('|');
  return argument !== undefined && powersNamed(command).length === 1;
}

export type Trouble = 'unknown' | 'syntax' | 'too-deep';

/** Adds a rule that begins with `+` or `-`. */
export function withRule(rules: CommandRules, rule: string): CommandRules | Trouble {
  const wanted = rule.toLowerCase();
  const target = wanted.slice(1);
  if (target === '@all') return [wanted];
  const trouble = troubleWith(wanted);
  if (trouble !== undefined) return trouble;
  const others = rules.filter((old) => {
    const about = old.slice(1);
    return about === '@all' || (about !== target && !about.startsWith(`${target}|`));
  });
  return isIdle(others, wanted) ? others : [...others, wanted];
}

/** Whether a rule about single commands would change nothing. */
function isIdle(rules: CommandRules, rule: string): boolean {
  if (rule[1] === '@') return false;
  const allowed = allowedBy(rules);
  const [command = ''] = rule.slice(1).split('|');
  const isWholeAllowed = isFirstArgument(rule.slice(1)) && allowed.has(command);
  return isWholeAllowed || meantBy(rule.slice(1)).every((name) => allowed.has(name) === rule.startsWith('+'));
}

function troubleWith(rule: string): Trouble | undefined {
  const target = rule.slice(1);
  if (target.startsWith('@')) return isCategory(target.slice(1)) ? undefined : 'unknown';
  if (powers.has(target) || isOfModule(target)) return undefined;
  const [command = '', argument, ...more] = target.split('|');
  if (!powers.has(command) || rule.startsWith('-')) return 'unknown';
  if (more.length > 0) return powers.has(`${command}|${argument}`) ? 'too-deep' : 'unknown';
  if (argument === '') return 'syntax';
  return isFirstArgument(target) ? undefined : 'unknown';
}

/** Rules from Redis 8 may name these, too. */
const OF_REDIS_8 = 'array bloom cms cuckoo json search tdigest timeseries topk'.split(' ');

const isCategory = (name: string): boolean => [...CATEGORIES, ...OF_REDIS_8].includes(name);
