/**
 * Changes a user's rules, one word after the other, as `ACL SETUSER` and the lines of a users file have them.
 *
 *     on off                      whether anybody can log in as this user
 *     >password <password         adds or removes a password; #hash !hash do the same with its SHA-256
 *     nopass resetpass            every password is right; none is
 *     ~glob %R~glob %W~glob       adds keys, for all purposes, for reading, or for writing
 *     allkeys resetkeys           all keys; none
 *     &glob allchannels resetchannels
 *     +command -command +@category -@category allcommands nocommands
 *     (rule …) clearselectors     adds a selector with rules about keys, channels and commands; removes all
 *     reset                       back to a new user
 *
 * The errors are those of Redis 7.0.
 */
import { ALL, NONE, type Trouble, withRule } from './command-rules.ts';
import type { KeyPattern, Rules, Selector } from './rights.ts';
import { EVERY_CHANNEL, EVERY_KEY, hasEveryChannel, hasEveryKey, NO_RULES } from './user.ts';

/** Why a word was refused. */
export class Mistake {
  readonly text: string;

  constructor(text: string) {
    this.text = text;
  }
}

/** Returns the SHA-256 of a password, in hex. */
export type Hash = (password: string) => string;

/** How words are read. */
export interface Reading {
  readonly hash: Hash;
  /** `acl-pubsub-default allchannels`: new users and selectors have every channel. */
  readonly hasAllChannels?: boolean | undefined;
}

const syntax = new Mistake('Syntax error');
const unknown = new Mistake('Unknown command or category name in ACL');
const tooDeep = new Mistake('Allowing first-arg of a subcommand is not supported');
const needlessKeys = new Mistake(
  "Adding a pattern after the * pattern (or the 'allkeys' flag) is not valid and does not have any effect. Try 'resetkeys' to start with an empty list of patterns",
);
const needlessChannels = new Mistake(
  "Adding a pattern after the * pattern (or the 'allchannels' flag) is not valid and does not have any effect. Try 'resetchannels' to start with an empty list of channels",
);
const noDatabases = new Mistake('Rights to single databases are not supported: restrict keys instead');
const noSuchPassword = new Mistake('The password you are trying to remove from the user does not exist');
const badHash = new Mistake(
  'The password hash must be exactly 64 characters and contain only lowercase hexadecimal characters',
);

const TROUBLES: Readonly<Record<Trouble, Mistake>> = { unknown, syntax, 'too-deep': tooDeep };

/** Words that stand for themselves. */
const SELECTOR_SWITCHES = new Map<string, Partial<Selector>>(
  Object.entries({
    allkeys: { keys: EVERY_KEY },
    resetkeys: { keys: [] },
    allchannels: { channels: EVERY_CHANNEL },
    resetchannels: { channels: [] },
    allcommands: { commands: ALL },
    nocommands: { commands: NONE },
    // Valkey 9.1 writes it into every line. Here every user has all databases.
    alldbs: {},
  }),
);

const USER_SWITCHES = new Map<string, Partial<Rules>>(
  Object.entries({
    on: { isOn: true },
    off: { isOn: false },
    nopass: { isOpen: true, passwords: [] },
    resetpass: { isOpen: false, passwords: [] },
    clearselectors: { selectors: [] },
    // Every payload of RESTORE is checked.
    'sanitize-payload': {},
    'skip-sanitize-payload': {},
  }),
);

/** By the first character of a word. */
const SELECTOR_CHANGES: Readonly<Record<string, (selector: Selector, rest: string) => Selector | Mistake>> = {
  '~': (selector, glob) => withKeys(selector, { glob, mayRead: true, mayWrite: true }),
  '%': (selector, rest) => withKeys(selector, patternIn(rest)),
  '&': withChannels,
  '+': (selector, name) => withCommands(selector, `+${name}`),
  '-': (selector, name) => withCommands(selector, `-${name}`),
};

const USER_CHANGES: Readonly<
  Record<string, (rules: Rules, rest: string, reading: Reading) => Rules | Mistake>
> = {
  '>': (rules, password, { hash }) => withPassword(rules, hash(password)),
  '#': (rules, hash) => (isHash(hash) ? withPassword(rules, hash) : badHash),
  '<': (rules, password, { hash }) => withoutPassword(rules, hash(password)),
  '!': (rules, hash) => (isHash(hash) ? withoutPassword(rules, hash) : badHash),
  '(': (rules, rest, reading) => withSelector(rules, `(${rest}`, reading),
};

/** The rules of a new user. */
export const firstRulesOf = ({ hasAllChannels }: Reading): Rules =>
  hasAllChannels === true ? { ...NO_RULES, channels: EVERY_CHANNEL } : NO_RULES;

/** A mistake, and the word that has it. */
export class WrongWord {
  readonly word: string;
  /** From 0; a selector counts as one word. */
  readonly place: number;
  readonly mistake: Mistake;

  constructor(word: string, place: number, mistake: Mistake) {
    this.word = word;
    this.place = place;
    this.mistake = mistake;
  }
}

export const unmatched = new Mistake('Unmatched parenthesis in acl selector');

/** Applies all words, of which several may make one selector. */
export function changedByAll(before: Rules, words: readonly string[], reading: Reading): Rules | WrongWord {
  const joined = withSelectorsJoined(words);
  if (joined instanceof WrongWord) return joined;
  let rules = before;
  for (const [place, word] of joined.entries()) {
    const changed = changedBy(rules, word, reading);
    if (changed instanceof Mistake) return new WrongWord(word, place, changed);
    rules = changed;
  }
  return rules;
}

/** A selector ends with the first word that ends with its parenthesis. */
function withSelectorsJoined(words: readonly string[]): readonly string[] | WrongWord {
  const joined: string[] = [];
  let open: string[] = [];
  for (const word of words) {
    open.push(word);
    if (open[0]?.startsWith('(') === true && !word.endsWith(')')) continue;
    joined.push(open.join(' '));
    open = [];
  }
  return open[0] === undefined ? joined : new WrongWord(open[0], joined.length, unmatched);
}

/** Applies one word. Passwords are characters of one byte each. */
export function changedBy(rules: Rules, word: string, reading: Reading): Rules | Mistake {
  if (word === '') return rules;
  if (word.toLowerCase() === 'reset') return firstRulesOf(reading);
  const change =
    USER_SWITCHES.get(word.toLowerCase()) ??
    USER_CHANGES[word.charAt(0)]?.(rules, word.slice(1), reading) ??
    selectorChangedBy(rules, word);
  return change instanceof Mistake ? change : { ...rules, ...change };
}

export function selectorChangedBy(selector: Selector, word: string): Selector | Mistake {
  const change = SELECTOR_SWITCHES.get(word.toLowerCase());
  if (change !== undefined) return { ...selector, ...change };
  if (/^(db=|resetdbs$)/i.test(word)) return noDatabases;
  return SELECTOR_CHANGES[word.charAt(0)]?.(selector, word.slice(1)) ?? syntax;
}

/** The words within `(…)`. */
export const wordsInSelector = (text: string): readonly string[] =>
  text.slice(1, -1).match(/[^ \t-\r]+/g) ?? [];

function withSelector(rules: Rules, text: string, reading: Reading): Rules | Mistake {
  if (!text.endsWith(')')) return syntax;
  const { keys, channels, commands } = firstRulesOf(reading);
  let selector: Selector = { keys, channels, commands };
  for (const word of wordsInSelector(text)) {
    const changed = selectorChangedBy(selector, word);
    if (changed instanceof Mistake) return changed;
    selector = changed;
  }
  return { ...rules, selectors: [...rules.selectors, selector] };
}

function withCommands(rules: Selector, rule: string): Selector | Mistake {
  if (hasSpace(rule)) return syntax;
  const commands = withRule(rules.commands, rule);
  return typeof commands === 'string' ? TROUBLES[commands] : { ...rules, commands };
}

const isHash = (text: string): boolean => /^[0-9a-f]{64}$/.test(text);

const withPassword = (rules: Rules, hash: string): Rules => ({
  ...rules,
  isOpen: false,
  passwords: rules.passwords.includes(hash) ? rules.passwords : [...rules.passwords, hash],
});

function withoutPassword(rules: Rules, hash: string): Rules | Mistake {
  const passwords = rules.passwords.filter((old) => old !== hash);
  return passwords.length < rules.passwords.length ? { ...rules, passwords } : noSuchPassword;
}

/** What follows the `%` of `%R~glob`, `%W~glob` and `%RW~glob`. */
function patternIn(text: string): KeyPattern | undefined {
  const [, letters = '', glob = ''] = /^(r|w|rw|wr)~(.*)$/is.exec(text) ?? [];
  const has = (letter: string): boolean => letters.toLowerCase().includes(letter);
  return letters === '' ? undefined : { glob, mayRead: has('r'), mayWrite: has('w') };
}

function withKeys(rules: Selector, added: KeyPattern | undefined): Selector | Mistake {
  const isEveryKey = added !== undefined && hasEveryKey({ keys: [added] });
  if (isEveryKey) return { ...rules, keys: EVERY_KEY };
  if (hasEveryKey(rules)) return needlessKeys;
  if (added === undefined || hasSpace(added.glob)) return syntax;
  const { glob, mayRead, mayWrite } = added;
  const others = rules.keys.filter((old) => old.glob !== glob);
  if (others.length === rules.keys.length) return { ...rules, keys: [...others, added] };
  return {
    ...rules,
    keys: rules.keys.map((old) =>
      old.glob === glob ? { glob, mayRead: old.mayRead || mayRead, mayWrite: old.mayWrite || mayWrite } : old,
    ),
  };
}

function withChannels(rules: Selector, glob: string): Selector | Mistake {
  if (glob === '*') return { ...rules, channels: EVERY_CHANNEL };
  if (hasEveryChannel(rules)) return needlessChannels;
  if (hasSpace(glob)) return syntax;
  return rules.channels.includes(glob) ? rules : { ...rules, channels: [...rules.channels, glob] };
}

/** A name, pattern or argument with such a character could not be written to a line. */
export const hasSpace = (text: string): boolean => /[ \t-\r\0]/.test(text);
