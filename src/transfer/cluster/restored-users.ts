/**
 * Brings the users of a backup into a cluster.
 *
 * Missing users are added. Existing ones stay as they are, so that whoever has logged in to restore is not locked out.
 * The exception is a `default` that nobody has set up: it lets everybody do everything, so it takes the backup's rules.
 *
 * Invariant: a user that ends up with more rights than the backup's, or without the need for a password, is an omission.
 */
import { RefusedError } from '../../client/errors.ts';
import { counted } from '../../common/text/amounts.ts';
import { RuleProblem } from '../../redis/acl/rules.ts';
import { isWithin } from '../../redis/acl/stricter.ts';
import { DEFAULT_USER } from '../../redis/acl/user.ts';
import { HASHED, withUser } from '../../redis/acl/users.ts';
import type { User } from '../../redis/keyspace/rights.ts';
import type { Context } from '../context.ts';
import { leftOut, type Omission, unverified } from '../omission.ts';
import { userLinesIn, userLinesOf } from './dumped-users.ts';

/** The words of a user's line after its name, with one character per byte. */
type RuleWords = readonly string[];

interface Namesakes {
  readonly name: string;
  readonly saved: RuleWords;
  readonly present: RuleWords;
}

/** The rules that take all rights from a user, but not its passwords. */
const NO_RIGHTS = ['resetkeys', 'resetchannels', 'nocommands', 'alldbs', 'clearselectors'];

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
  return [...kept.flatMap(excessOf), ...(open === undefined ? [] : await replaceDefault(context, open))];
}

function rulesByName(lines: readonly string[]): ReadonlyMap<string, RuleWords> {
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

function excessOf({ name, saved, present }: Namesakes): readonly Omission[] {
  if (saved.join(' ') === present.join(' ')) return [];
  const was = userOf(name, saved);
  const is = userOf(name, present);
  const shown = bytesOf(name).toString();
  if (was === undefined || is === undefined)
    return [unverified(`the user ${shown} may allow more than the backup's, whose rules are not known here`)];
  const mend = bytesOf(mendOf(is, was, saved).join(' ')).toString();
  if (mend === '') return [];
  return [
    leftOut(`the user ${shown} allows more than the backup's; to mend that: ACL SETUSER ${shown} ${mend}`),
  ];
}

/** The rules that limit the user `is` like `was`. They have no hashes of passwords, since they may go into a log. */
function mendOf(is: User, was: User, saved: RuleWords): RuleWords {
  if (!is.isOn) return [];
  if (!was.isOn) return ['off'];
  const rights = saved.filter((rule) => !/^(on$|nopass$|#)/.test(rule));
  return [
    ...(is.isOpen && !was.isOpen ? [was.passwords.length === 0 ? 'resetpass' : '>PASSWORD'] : []),
    ...(isWithin(is, was) ? [] : [...NO_RIGHTS, ...rights]),
  ];
}
