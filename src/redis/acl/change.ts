/**
 * Changes of the users: `ACL SETUSER` and the like, as they go from the gateway to the coordinator.
 *
 * The gateway validates each change first, so that errors can quote the client's input. It then replaces passwords with
 * their hashes, so no other server sees the plaintext.
 */
import { echoing, textOf } from '../resp/errors.ts';
import type { DeclaredLines } from '../../common/message/servers.ts';
import { Failure } from '../../common/reply.ts';
import { fullLinesOf } from './declared-lines.ts';
import { RuleProblem } from './rules.ts';
import { HASHED, type Users, usersFrom, withoutUsers, withUser } from './users.ts';
import type { Accounts } from './accounts.ts';
import { orMemoryFailure } from '../../common/memory/drawing.ts';
import { growthFailureOf } from './users-memory.ts';

export type UsersChange =
  | SingleChange
  /** Replaces all users by those in these lines. */
  | DeclaredLines;

type SingleChange =
  | {
      readonly kind: 'set';
      readonly name: string;
      readonly words: readonly string[];
      /** `acl-pubsub-default` at the server that was asked. */
      readonly hasAllChannels?: boolean | undefined;
    }
  | { readonly kind: 'delete'; readonly names: readonly string[] };

/** What a client can ask for. `load` and `save` are about the users file. */
export type UsersRequest = SingleChange | { readonly kind: 'load' | 'save' };

/** The request in `ACL SETUSER …`, `DELUSER …`, `LOAD` or `SAVE`. */
export function usersRequestIn(args: readonly Buffer[], accounts: Accounts): UsersRequest | Failure {
  const [, , ...texts] = args.map((arg) => arg.toString('latin1'));
  const kind = textOf(args[1]).toLowerCase();
  if (kind === 'load' || kind === 'save') return { kind };
  const { users, passwords, hasAllChannels } = accounts;
  const [name = '', ...rules] = texts;
  const changed =
    kind === 'deluser'
      ? withoutUsers(users, texts)
      : orMemoryFailure(() => withUser(users, name, rules, { hash: passwords.hash, hasAllChannels }));
  if (changed instanceof Failure) return changed;
  if (changed instanceof RuleProblem) return echoing(`ERR ${changed.text}`);
  if (kind === 'deluser') return { kind: 'delete', names: texts };
  const failure = growthFailureOf(users, changed);
  if (failure !== undefined) return failure;
  const hashed = rules.map((rule) => withoutPassword(rule, passwords.hash));
  return { kind: 'set', name, words: hashed, ...(hasAllChannels && { hasAllChannels }) };
}

const withoutPassword = (rule: string, hash: (password: string) => string): string => {
  if (rule.startsWith('>')) return `#${hash(rule.slice(1))}`;
  return rule.startsWith('<') ? `!${hash(rule.slice(1))}` : rule;
};

export const notHere = new Failure('ERR users can only be changed at the coordination server');

/** Applies a change, whose passwords must already be hashed. */
export function changedUsers(users: Users, change: UsersChange): Users | RuleProblem {
  switch (change.kind) {
    case 'set':
      return withUser(users, change.name, change.words, { ...HASHED, hasAllChannels: change.hasAllChannels });
    case 'delete':
      return withoutUsers(users, change.names);
    case 'replace':
      return usersFrom(fullLinesOf(change), users);
  }
}
