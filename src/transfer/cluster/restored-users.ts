/**
 * Brings the users of a backup into a cluster.
 *
 * Missing users are added. Existing ones stay as they are, so that whoever has logged in to restore is not locked out.
 * The exception is a `default` that nobody has set up: it lets everybody do everything, so it takes the backup's rules.
 *
 * Invariants
 *   1. A user that ends up with more rights than the backup's, or without the need for a password, is an omission.
 *   2. Neither the restore nor a command that it prints takes the rights of the last user who can change users.
 */
import { RefusedError } from '../../client/errors.ts';
import { counted } from '../../common/text/amounts.ts';
import { RuleProblem } from '../../redis/acl/rules.ts';
import { isWithin } from '../../redis/acl/stricter.ts';
import { DEFAULT_USER } from '../../redis/acl/user.ts';
import { HASHED, withUser } from '../../redis/acl/users.ts';
import { mayRun, type User } from '../../redis/keyspace/rights.ts';
import type { Context } from '../context.ts';
import { leftOut, type Omission, unverified } from '../omission.ts';
import { userLinesIn, userLinesOf } from './dumped-users.ts';

/** The words of a user's line after its name, with one character per byte. */
type RuleWords = readonly string[];

type RulesByName = ReadonlyMap<string, RuleWords>;

interface Namesakes {
  readonly name: string;
  readonly saved: RuleWords;
  readonly present: RuleWords;
}

/** The rules that take all rights from a user, but not its passwords. */
const NO_RIGHTS = ['resetkeys', 'resetchannels', 'nocommands', 'alldbs', 'clearselectors'];

const STAYS_OPEN =
  "the data is open to everybody: with the backup's rules for the user default, nobody could change users any more. " +
  'Let another user log in and run ACL SETUSER, and then limit default';

/**
 * `keepsDefault` leaves even an open `default` as it is. The connection may have no rights afterwards, so this must be
 * its last work.
 */
export async function restoreUsers(
  context: Context,
  field: Buffer,
  keepsDefault: boolean,
): Promise<readonly Omission[]> {
  const there = rulesByName(await userLinesOf(context));
  const all = rulesByName(userLinesIn(field));
  const existing: Namesakes[] = [];
  for (const [name, saved] of all) {
    const present = there.get(name);
    if (present === undefined) await addUser(context, name, saved);
    else existing.push({ name, saved, present });
  }
  const open = keepsDefault ? undefined : existing.find(isOpenDefault);
  const kept = existing.filter((one) => one !== open);
  const added = counted(all.size - existing.length, 'user', 'users');
  if (!context.json) context.world.complain(`added ${added}; ${kept.length} kept as they were`);
  const hasAdministrator = willHaveAdministrator(all, there);
  const omissions = kept.flatMap((one) => excessOf(one, hasAdministrator));
  if (open === undefined) return omissions;
  return [...omissions, ...(hasAdministrator ? await replaceDefault(context, open) : [leftOut(STAYS_OPEN)])];
}

function rulesByName(lines: readonly string[]): RulesByName {
  return new Map(lines.map((line) => line.split(' ')).map(([, name = '', ...rules]) => [name, rules]));
}

async function setUser({ cluster, call }: Context, name: string, rules: RuleWords): Promise<void> {
  await cluster.command(['ACL', 'SETUSER', ...[name, ...rules].map(bytesOf)], call);
}

const bytesOf = (word: string): Buffer => Buffer.from(word, 'latin1');

async function addUser(context: Context, name: string, rules: RuleWords): Promise<void> {
  try {
    await setUser(context, name, rules);
  } catch (error) {
    context.world.complain(`stopped at user ${name}: run it again with --merge keep to add the rest`);
    throw error;
  }
}

async function replaceDefault(context: Context, { name, saved }: Namesakes): Promise<readonly Omission[]> {
  try {
    await setUser(context, name, ['reset', ...saved]);
  } catch (error) {
    if (!(error instanceof RefusedError)) throw error;
    return [leftOut(`the data is open to everybody: the backup's user default is refused: ${error.message}`)];
  }
  context.world.complain(
    "the user default was open to everybody, and now has the backup's rules and passwords",
  );
  return [];
}

/** Undefined if the line has rules that this program does not know. */
function userOf(name: string, rules: RuleWords): User | undefined {
  const users = withUser(new Map(), name, rules, HASHED);
  return users instanceof RuleProblem ? undefined : users.get(name);
}

const isUnguarded = (user: User | undefined): boolean => user?.mayDoAll === true && user.isOn && user.isOpen;

const isOpenDefault = ({ name, saved, present }: Namesakes): boolean =>
  name === DEFAULT_USER && isUnguarded(userOf(name, present)) && !isUnguarded(userOf(name, saved));

const isAdministrator = (user: User | undefined): boolean =>
  user !== undefined &&
  user.isOn &&
  (user.isOpen || user.passwords.length > 0) &&
  mayRun(user, 'acl|setuser');

/** Whether somebody can still change users once no user allows more than the backup's. */
function willHaveAdministrator(saved: RulesByName, present: RulesByName): boolean {
  return [...new Set([...saved.keys(), ...present.keys()])].some((name) =>
    [saved.get(name), present.get(name)].every(
      (rules) => rules === undefined || isAdministrator(userOf(name, rules)),
    ),
  );
}

function excessOf({ name, saved, present }: Namesakes, hasAdministrator: boolean): readonly Omission[] {
  if (saved.join(' ') === present.join(' ')) return [];
  const was = userOf(name, saved);
  const is = userOf(name, present);
  const who = `the user ${bytesOf(name).toString()}`;
  if (was === undefined || is === undefined)
    return [unverified(`${who} may allow more than the backup's, whose rules are not known here`)];
  const texts = lacksPassword(is, was) ? [`${who} needs no password, unlike the backup's: give it one`] : [];
  const mend = mendOf(is, was, saved);
  const command = `ACL SETUSER ${[name, ...mend].map(quoted).join(' ')}`;
  const advice =
    isAdministrator(is) && !hasAdministrator
      ? 'nobody else can change users, so let another user do that before you limit it'
      : `to mend that: ${command}`;
  if (mend.length > 0) texts.push(`${who} allows more than the backup's; ${advice}`);
  return texts.map(leftOut);
}

/** A shell would take `&`, `(` and `*` as its own, and run only a part of the command. */
const quoted = (word: string): string => `'${bytesOf(word).toString().replaceAll("'", `'\\''`)}'`;

const lacksPassword = (is: User, was: User): boolean =>
  is.isOn && was.isOn && is.isOpen && was.passwords.length > 0;

/** The rules that limit the user `is` like `was`. They have no hashes of passwords, since they may go into a log. */
function mendOf(is: User, was: User, saved: RuleWords): RuleWords {
  if (!is.isOn) return [];
  if (!was.isOn) return ['off'];
  const rights = saved.filter((rule) => !/^(on$|nopass$|#)/.test(rule));
  return [
    ...(is.isOpen && !was.isOpen && was.passwords.length === 0 ? ['resetpass'] : []),
    ...(isWithin(is, was) ? [] : [...NO_RIGHTS, ...rights]),
  ];
}
