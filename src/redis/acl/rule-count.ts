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

export const hasTooManyRules = (words: readonly string[]): boolean =>
  placeOfExcess(words, (rule) => Math.max(1, databasesIn(rule))) >= 0;

/** The index of the argument at which the `db=` lists exceed the limit, or -1. */
export const placeOfTooManyDatabases = (words: readonly string[]): number =>
  placeOfExcess(words, databasesIn);

function placeOfExcess(words: readonly string[], weightOf: (rule: string) => number): number {
  let sum = 0;
  return words.findIndex((word) => rulesIn(word).some((rule) => (sum += weightOf(rule)) > RULES_MAX));
}

/** Splits an argument into rules. Whitespace separates a selector's rules, but is literal in a password. */
const rulesIn = (word: string): readonly string[] =>
  /^[<>]/.test(word) ? [word] : word.split(/[ \t-\r]+/, RULES_MAX + 1);

const databasesIn = (rule: string): number =>
  /^\(?db=/i.test(rule) ? rule.split(',', RULES_MAX + 1).length : 0;
