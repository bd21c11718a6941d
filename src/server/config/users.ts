/**
 * Builds the ACL users from a config file's `requirepass` and `user` lines. As in Redis, `user default` overrides
 * `requirepass`.
 */
import type { DeclaredUsers } from '../../common/message/servers.ts';
import { declaredLinesOf } from '../../redis/acl/declared-lines.ts';
import {
  changedByAll,
  firstRulesOf,
  hasSpace,
  type RuleOptions,
  InvalidRule,
} from '../../redis/acl/rules.ts';
import { DEFAULT_USER, OPEN_RULES, userWith } from '../../redis/acl/user.ts';
import type { User } from '../../redis/keyspace/rights.ts';
import { type Complaint, complaintAbout, type Directive } from './directives.ts';

/** `password` is undefined if there is no `requirepass`. The result contains only password hashes. */
export function usersChangeOf(
  password: string | undefined,
  lines: readonly Directive[],
  reading: RuleOptions,
): DeclaredUsers | Complaint | undefined {
  const passwords = password === undefined || password === '' ? [] : [reading.hash(password)];
  if (lines.length === 0) {
    const args = [
      'on',
      'resetpass',
      ...(passwords.length === 0 ? ['nopass'] : passwords.map((one) => `#${one}`)),
    ];
    return password === undefined ? undefined : { kind: 'set', name: DEFAULT_USER, words: args };
  }
  const full = userLinesOf(lines, passwords, reading);
  if (!Array.isArray(full)) return full;
  const short = userLinesOf(lines, passwords, { ...reading, dropsIdleRules: true });
  return Array.isArray(short) ? declaredLinesOf(short, full) : short;
}

function userLinesOf(
  lines: readonly Directive[],
  passwords: readonly string[],
  reading: RuleOptions,
): string[] | Complaint {
  const users = new Map<string, User>();
  for (const line of lines) {
    const user = userOf(line, reading);
    if (typeof user === 'string') return complaintAbout(line, user);
    if (users.has(user.name)) return complaintAbout(line, 'this user is defined twice');
    if (passwords.length > 0 && letsEverybodyIn(user))
      return complaintAbout(line, 'nopass lets everybody in despite requirepass: remove one of the two');
    users.set(user.name, user);
  }
  if (!users.has(DEFAULT_USER))
    users.set(
      DEFAULT_USER,
      userWith(DEFAULT_USER, { ...OPEN_RULES, isOpen: passwords.length === 0, passwords }),
    );
  return [...users.values()].map(({ line }) => line);
}

const letsEverybodyIn = ({ name, isOn, isOpen }: User): boolean => name === DEFAULT_USER && isOn && isOpen;

/**
 * Parses a `user` line. An error names only a bad rule's position, since the rule may be a password without its `>`.
 */
function userOf({ args }: Directive, reading: RuleOptions): User | string {
  const [name, ...texts] = args.map((arg) => arg.toString('latin1'));
  if (name === undefined || name === '' || hasSpace(name)) return 'needs a name without blanks';
  const rules = changedByAll(firstRulesOf(reading), texts, reading);
  return rules instanceof InvalidRule
    ? `rule ${rules.place + 1}: ${rules.mistake.text}`
    : userWith(name, rules);
}
