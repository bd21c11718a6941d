/** Limits the number of ACL rules per user. Rules are counted before parsing, since one argument can hold millions. */
import type { Rules } from '../keyspace/rights.ts';

/** The limit exists because the leader parses all of a user's rules on each change, and must not miss heartbeats. */
export const RULES_MAX = 32_768;

/** The number of rules that a user has. Each allowed database counts as one rule. */
export const countOf = (rules: Rules): number =>
  [rules, ...rules.selectors].reduce(
    (sum, { keys, channels, commands, databases = [] }) =>
      sum + keys.length + channels.length + commands.length + databases.length,
    rules.passwords.length,
  );

export const hasTooManyRules = (args: readonly string[]): boolean =>
  placeOfExcess(args, (rule) => Math.max(1, databasesIn(rule))) >= 0;

/** The index of the argument at which the `db=` lists exceed the limit, or -1. */
export const placeOfTooManyDatabases = (args: readonly string[]): number => placeOfExcess(args, databasesIn);

function placeOfExcess(args: readonly string[], weightOf: (rule: string) => number): number {
  let sum = 0;
  return args.findIndex((arg) => rulesIn(arg).some((rule) => (sum += weightOf(rule)) > RULES_MAX));
}

/** Splits an argument into rules. Whitespace separates a selector's rules, but is literal in a password. */
const rulesIn = (arg: string): readonly string[] =>
  /^[<>]/.test(arg) ? [arg] : arg.split(/[ \t-\r]+/, RULES_MAX + 1);

const databasesIn = (rule: string): number =>
  /^\(?db=/i.test(rule) ? rule.split(',', RULES_MAX + 1).length : 0;
