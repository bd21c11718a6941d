/**
 * Parses ACL rules from `ACL SETUSER` or an ACL file, and applies them to a user in order.
 *
 *     on off                      whether anybody can log in as this user
 *     >password <password         adds or removes a password; #hash !hash do the same with its SHA-256
 *     nopass resetpass            accepts any password; removes all passwords
 *     ~glob %R~glob %W~glob       adds keys, for all purposes, for reading, or for writing
 *     allkeys resetkeys           all keys; none
 *     &glob allchannels resetchannels
 *     +command -command +@category -@category allcommands nocommands
 *     db=1,2 alldbs resetdbs      only these databases; all; none
 *     (rule …) clearselectors     adds a selector with rules about keys, channels, commands and databases; removes all
 *     reset                       back to a new user
 *
 * The errors are those of Redis 7.0.
 */
import { noteProgress } from '../../common/progress.ts';
import type { Trouble } from './command-rules.ts';
import { RulesDraft, SelectorDraft } from './drafts.ts';
import type { KeyPattern, Rules } from '../keyspace/rights.ts';
import { placeOfTooManyDatabases, RULES_MAX } from './rule-count.ts';
import { EVERY_CHANNEL, EVERY_KEY, hasEveryKey, NO_RULES } from './user.ts';

/** Why an argument was refused. */
export class RuleProblem {
  readonly text: string;

  constructor(text: string) {
    this.text = text;
  }
}

/** Returns the SHA-256 of a password, in hex. */
export type Hash = (password: string) => string;

/** The options for parsing rules. */
export interface RuleOptions {
  readonly hash: Hash;
  /** `acl-pubsub-default allchannels`: new users and selectors have every channel. */
  readonly hasAllChannels?: boolean | undefined;
  /** Whether to omit command rules that have no effect. */
  readonly dropsIdleRules?: boolean;
}

const syntax = new RuleProblem('Syntax error');
const unknown = new RuleProblem('Unknown command or category name in ACL');
const tooDeep = new RuleProblem('Allowing first-arg of a subcommand is not supported');
const needlessKeys = new RuleProblem(
  "Adding a pattern after the * pattern (or the 'allkeys' flag) is not valid and does not have any effect. Try 'resetkeys' to start with an empty list of patterns",
);
const needlessChannels = new RuleProblem(
  "Adding a pattern after the * pattern (or the 'allchannels' flag) is not valid and does not have any effect. Try 'resetchannels' to start with an empty list of channels",
);
const noSuchDatabase = new RuleProblem('The provided database ID is out of range');
const noSuchPassword = new RuleProblem('The password you are trying to remove from the user does not exist');
const badHash = new RuleProblem(
  'The password hash must be exactly 64 characters and contain only lowercase hexadecimal characters',
);

export const noRoles = new RuleProblem('Piazza has no ACL roles: give each user the rules of its roles');

const TROUBLES: Readonly<Record<Trouble, RuleProblem>> = { unknown, syntax, 'too-deep': tooDeep };

type Switch<Draft> = (draft: Draft) => undefined;

/** The rules that are plain keywords. */
const SELECTOR_SWITCHES = new Map<string, Switch<SelectorDraft>>([
  ['allkeys', (draft) => draft.setKeys(EVERY_KEY)],
  ['resetkeys', (draft) => draft.setKeys([])],
  ['allchannels', (draft) => draft.setChannels(EVERY_CHANNEL)],
  ['resetchannels', (draft) => draft.setChannels([])],
  ['allcommands', (draft) => void draft.commands.add('+@all')],
  ['nocommands', (draft) => void draft.commands.add('-@all')],
  ['alldbs', (draft) => void (draft.databases = undefined)],
  ['resetdbs', (draft) => void (draft.databases = [])],
]);

const USER_SWITCHES = new Map<string, Switch<RulesDraft>>([
  ['on', (draft) => void (draft.isOn = true)],
  ['off', (draft) => void (draft.isOn = false)],
  ['nopass', (draft) => draft.clearPasswords(true)],
  ['resetpass', (draft) => draft.clearPasswords(false)],
  ['clearselectors', (draft) => void (draft.selectors = [])],
  ['resetroles', () => undefined],
  // The rules about sanitizing have no effect, since every RESTORE payload is checked anyway.
  ['sanitize-payload', () => undefined],
  ['skip-sanitize-payload', () => undefined],
]);

/** The handlers of rules, by first character. A handler that returns a mistake has changed nothing. */
const SELECTOR_CHANGES: Readonly<
  Record<string, (draft: SelectorDraft, rest: string, reading?: RuleOptions) => RuleProblem | undefined>
> = {
  '~': (draft, glob) => addKeys(draft, { glob, mayRead: true, mayWrite: true }),
  '%': (draft, rest) => addKeys(draft, patternIn(rest)),
  '&': addChannels,
  '+': (draft, name, reading) => addCommands(draft, `+${name}`, reading),
  '-': (draft, name, reading) => addCommands(draft, `-${name}`, reading),
};

const USER_CHANGES: Readonly<
  Record<string, (draft: RulesDraft, rest: string, reading: RuleOptions) => RuleProblem | undefined>
> = {
  '>': (draft, password, { hash }) => draft.addPassword(hash(password)),
  '#': (draft, hash) => (isHash(hash) ? draft.addPassword(hash) : badHash),
  '<': (draft, password, { hash }) => removePassword(draft, hash(password)),
  '!': (draft, hash) => (isHash(hash) ? removePassword(draft, hash) : badHash),
  '(': (draft, rest, reading) => addSelector(draft, `(${rest}`, reading),
};

/** The rules of a new user. */
export const firstRulesOf = ({ hasAllChannels }: RuleOptions): Rules =>
  hasAllChannels === true ? { ...NO_RULES, channels: EVERY_CHANNEL } : NO_RULES;

/** A parse error, with the rule that caused it. */
export class InvalidRule {
  readonly arg: string;
  /** The argument's index. A selector counts as one argument. */
  readonly place: number;
  readonly mistake: RuleProblem;

  constructor(arg: string, place: number, mistake: RuleProblem) {
    this.arg = arg;
    this.place = place;
    this.mistake = mistake;
  }
}

export const tooMany = new RuleProblem(`A user can have at most ${RULES_MAX} rules`);
export const unmatched = new RuleProblem('Unmatched parenthesis in acl selector');

/** Applies all rules in order. A selector may span several arguments. */
export function changedByAll(
  before: Rules,
  args: readonly string[],
  reading: RuleOptions,
): Rules | InvalidRule {
  const joined = withSelectorsJoined(args);
  if (joined instanceof InvalidRule) return joined;
  const excess = placeOfTooManyDatabases(joined);
  if (excess >= 0) return new InvalidRule('db=…', excess, tooMany);
  const draft = new RulesDraft(before);
  for (const [place, arg] of joined.entries()) {
    const mistake = applyToUser(draft, arg, reading);
    if (mistake !== undefined) return new InvalidRule(arg, place, mistake);
  }
  return draft.rules;
}

/**
 * Joins the arguments of each selector, from an argument that starts with `(` to the first argument that ends with `)`.
 */
function withSelectorsJoined(args: readonly string[]): readonly string[] | InvalidRule {
  const joined: string[] = [];
  let open: string[] = [];
  for (const arg of args) {
    noteProgress();
    open.push(arg);
    if (open[0]?.startsWith('(') === true && !arg.endsWith(')')) continue;
    joined.push(open.join(' '));
    open = [];
  }
  return open[0] === undefined ? joined : new InvalidRule(open[0], joined.length, unmatched);
}

/** Applies one rule. Passwords are latin1 strings. */
export function applyToUser(draft: RulesDraft, arg: string, reading: RuleOptions): RuleProblem | undefined {
  noteProgress();
  if (arg === '') return undefined;
  if (arg.toLowerCase() === 'reset') return draft.reset(firstRulesOf(reading));
  const flip = USER_SWITCHES.get(arg.toLowerCase());
  if (flip !== undefined) return flip(draft);
  if (/^role=/i.test(arg)) return noRoles;
  const change = USER_CHANGES[arg.charAt(0)];
  return change === undefined
    ? applyToSelector(draft.root, arg, reading)
    : change(draft, arg.slice(1), reading);
}

export function applyToSelector(
  draft: SelectorDraft,
  arg: string,
  reading?: RuleOptions,
): RuleProblem | undefined {
  noteProgress();
  const flip = SELECTOR_SWITCHES.get(arg.toLowerCase());
  if (flip !== undefined) return flip(draft);
  if (/^db=/i.test(arg)) return setDatabases(draft, arg.slice('db='.length));
  const change = SELECTOR_CHANGES[arg.charAt(0)];
  return change === undefined ? syntax : change(draft, arg.slice(1), reading);
}

/** The arguments within `(…)`. */
export const argsInSelector = (text: string): readonly string[] =>
  text.slice(1, -1).match(/[^ \t-\r]+/g) ?? [];

function addSelector({ selectors }: RulesDraft, text: string, reading: RuleOptions): RuleProblem | undefined {
  if (!text.endsWith(')')) return syntax;
  const draft = new SelectorDraft(firstRulesOf(reading));
  for (const arg of argsInSelector(text)) {
    const mistake = applyToSelector(draft, arg, reading);
    if (mistake !== undefined) return mistake;
  }
  selectors.push(draft.selector);
  return undefined;
}

function addCommands(
  { commands }: SelectorDraft,
  rule: string,
  reading?: RuleOptions,
): RuleProblem | undefined {
  const trouble = hasSpace(rule) ? 'syntax' : commands.add(rule, reading?.dropsIdleRules);
  return trouble && TROUBLES[trouble];
}

function setDatabases(draft: SelectorDraft, list: string): RuleProblem | undefined {
  const numbers = new Set<number>();
  for (const arg of list.split(',')) {
    noteProgress();
    if (!/^[+-]?\d+$/.test(arg)) return syntax;
    if (Number(arg) < 0 || Number(arg) >= 2 ** 31) return noSuchDatabase;
    numbers.add(Number(arg));
  }
  draft.databases = Array.from(Int32Array.from(numbers).sort());
  return undefined;
}

const isHash = (text: string): boolean => /^[0-9a-f]{64}$/.test(text);

const removePassword = ({ passwords }: RulesDraft, hash: string): RuleProblem | undefined =>
  passwords.delete(hash) ? undefined : noSuchPassword;

/** Parses the text after the `%` in `%R~glob`, `%W~glob` or `%RW~glob`. */
function patternIn(text: string): KeyPattern | undefined {
  const [, letters = '', glob = ''] = /^(r|w|rw|wr)(?:~(.*))?$/is.exec(text) ?? [];
  const has = (letter: string): boolean => letters.toLowerCase().includes(letter);
  return letters === '' ? undefined : { glob, mayRead: has('r'), mayWrite: has('w') };
}

function addKeys(draft: SelectorDraft, added: KeyPattern | undefined): RuleProblem | undefined {
  if (added !== undefined && hasEveryKey({ keys: [added] })) return draft.setKeys(EVERY_KEY);
  if (draft.hasEveryKey) return needlessKeys;
  return added === undefined || hasSpace(added.glob) ? syntax : draft.addKeys(added);
}

function addChannels(draft: SelectorDraft, glob: string): RuleProblem | undefined {
  if (glob === '*') return draft.setChannels(EVERY_CHANNEL);
  if (draft.hasEveryChannel) return needlessChannels;
  return hasSpace(glob) ? syntax : draft.addChannels(glob);
}

/** Whether the text has whitespace or a zero byte, which cannot appear within a rule in an ACL file. */
export const hasSpace = (text: string): boolean => /[ \t-\r\0]/.test(text);
