/** How many rules a user may have. Words are counted before they are read, since one word can hold a million rules. */
import type { Rules } from './rights.ts';

/** The leading coordination server reads all rules of a user at each change, and must not miss its heartbeats meanwhile. */
export const RULES_MAX = 32_768;

/** Each database counts as a rule. */
export const countOf = (rules: Rules): number =>
  [rules, ...rules.selectors].reduce(
    (sum, { keys, channels, commands, databases = [] }) =>
      sum + keys.length + channels.length + commands.length + databases.length,
    rules.passwords.length,
  );

export const hasTooManyRules = (words: readonly string[]): boolean =>
  placeOfExcess(words, (rule) => Math.max(1, databasesIn(rule))) >= 0;

/** The place of the word with which the lists of databases become too long, or -1. */
export const placeOfTooManyDatabases = (words: readonly string[]): number =>
  placeOfExcess(words, databasesIn);

function placeOfExcess(words: readonly string[], weightOf: (rule: string) => number): number {
  let sum = 0;
  return words.findIndex((word) => rulesIn(word).some((rule) => (sum += weightOf(rule)) > RULES_MAX));
}

/** Blanks separate the rules of a selector, but belong to a password. */
const rulesIn = (word: string): readonly string[] =>
  /^[<>]/.test(word) ? [word] : word.split(/[ \t-\r]+/, RULES_MAX + 1);

const databasesIn = (rule: string): number =>
  /^\(?db=/i.test(rule) ? rule.split(',', RULES_MAX + 1).length : 0;
