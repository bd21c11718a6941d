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
 *     reset                       back to a new user
 *
 * The errors are those of Redis 7.0.
 */
import { ALL, NONE, type Trouble, withRule } from './command-rules.ts';
import type { KeyPattern, Rules } from './rights.ts';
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

const syntax = new Mistake('Syntax error');
const unknown = new Mistake('Unknown command or category name in ACL');
const tooDeep = new Mistake('Allowing first-arg of a subcommand is not supported');
const needlessKeys = new Mistake(
  "Adding a pattern after the * pattern (or the 'allkeys' flag) is not valid and does not have any effect. Try 'resetkeys' to start with an empty list of patterns",
);
const needlessChannels = new Mistake(
  "Adding a pattern after the * pattern (or the 'allchannels' flag) is not valid and does not have any effect. Try 'resetchannels' to start with an empty list of channels",
);
const noSuchPassword = new Mistake('The password you are trying to remove from the user does not exist');
const badHash = new Mistake(
  'The password hash must be exactly 64 characters and contain only lowercase hexadecimal characters',
);

const TROUBLES: Readonly<Record<Trouble, Mistake>> = { unknown, syntax, 'too-deep': tooDeep };

/** Words that stand for themselves. */
const SWITCHES: ReadonlyMap<string, Partial<Rules>> = new Map(
  Object.entries({
    on: { isOn: true },
    off: { isOn: false },
    nopass: { isOpen: true, passwords: [] },
    resetpass: { isOpen: false, passwords: [] },
    allkeys: { keys: EVERY_KEY },
    resetkeys: { keys: [] },
    allchannels: { channels: EVERY_CHANNEL },
    resetchannels: { channels: [] },
    allcommands: { commands: ALL },
    nocommands: { commands: NONE },
    reset: NO_RULES,
    // About payloads of RESTORE and about selectors, which Piazza does not have.
    // Valkey 9.1 writes it into every line. Here every user has all databases.
    alldbs: {},
    'sanitize-payload': {},
    'skip-sanitize-payload': {},
    clearselectors: {},
  }),
);

type Change = (rules: Rules, rest: string, hash: Hash) => Rules | Mistake;

/** By the first character of a word. */
const CHANGES: Readonly<Record<string, Change>> = {
  '>': (rules, password, hash) => withPassword(rules, hash(password)),
  '#': (rules, hash) => (isHash(hash) ? withPassword(rules, hash) : badHash),
  '<': (rules, password, hash) => withoutPassword(rules, hash(password)),
  '!': (rules, hash) => (isHash(hash) ? withoutPassword(rules, hash) : badHash),
  '~': (rules, glob) => withKeys(rules, { glob, mayRead: true, mayWrite: true }),
  '%': (rules, rest) => withKeys(rules, patternIn(rest)),
  '&': withChannels,
  '+': (rules, name) => withCommands(rules, `+${name}`),
  '-': (rules, name) => withCommands(rules, `-${name}`),
};

/** Applies one word. Passwords are characters of one byte each. */
export function changedBy(rules: Rules, word: string, hash: Hash): Rules | Mistake {
  const change = SWITCHES.get(word.toLowerCase());
  if (change !== undefined) return { ...rules, ...change };
  if (word === '') return rules;
  return CHANGES[word.charAt(0)]?.(rules, word.slice(1), hash) ?? syntax;
}

function withCommands(rules: Rules, rule: string): Rules | Mistake {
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

function withKeys(rules: Rules, added: KeyPattern | undefined): Rules | Mistake {
  const isEveryKey = added !== undefined && hasEveryKey({ ...rules, keys: [added] });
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

function withChannels(rules: Rules, glob: string): Rules | Mistake {
  if (glob === '*') return { ...rules, channels: EVERY_CHANNEL };
  if (hasEveryChannel(rules)) return needlessChannels;
  if (hasSpace(glob)) return syntax;
  return rules.channels.includes(glob) ? rules : { ...rules, channels: [...rules.channels, glob] };
}

/** A name, pattern or argument with such a character could not be written to a line. */
export const hasSpace = (text: string): boolean => /[ \t-\r\0]/.test(text);
