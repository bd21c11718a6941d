/** Applies changes to the cluster's users, from ACL commands or from the servers' config files (S1, S4). */
import { changedUsers, type UsersChange } from '../../redis/acl/change.ts';
import { RuleProblem } from '../../redis/acl/rules.ts';
import { note, noteRateLimited, type State } from '../state.ts';
import type { Shared } from '../membership/order.ts';
import { afterCommand, loaded, settled } from './declared-users.ts';
import type { Declarations } from './machine-files.ts';
import { newsOfUsers } from './users-log.ts';
import { publish, sharedOf } from './shared-record.ts';
import { decoded } from '../../common/text/decoded.ts';
import { named, phrase } from '../../common/text/phrase.ts';
import { growthFailureOf } from '../../redis/acl/users-memory.ts';

/**
 * Applies a client's change to the users, or returns why it is refused. ACL LOAD requires the same users file on all
 * servers, even absent ones, so that no server is left with a file that is not in force.
 */
export function withUsers(
  { users: { configured } }: State,
  shared: Shared,
  change: UsersChange,
): Shared | string {
  if (change.kind === 'replace' && configured !== undefined && configured.files.length > 1) {
    const [first] = configured.machines.filter(({ digest }) => digest !== undefined);
    const others = configured.machines.filter(
      ({ digest }) => digest !== undefined && digest !== first?.digest,
    );
    return `${others.map(({ name }) => name).join(', ')} cannot read this users file now: bring all servers back, or use ACL SETUSER. Nothing was changed`;
  }
  const changed = changedUsers(shared.all, change);
  if (changed instanceof RuleProblem) return changed.text;
  return growthFailureOf(shared.all, changed)?.text ?? { ...shared, all: changed };
}

/** Records that a command has changed the users (S5). ACL LOAD instead ends the changes of all earlier commands. */
export function withConfigured({ users }: State, changed: Shared, change: UsersChange): Shared {
  const { configured } = users;
  if (change.kind === 'replace' && configured !== undefined) {
    const next = loaded({ all: users.all, configured }, change, users.version + 1);
    users.configured = next.configured;
    return { ...changed, all: next.all };
  }
  const isBarrier = change.kind === 'set' && change.words.length === 0 && users.all.has(change.name);
  if (!isBarrier) users.configured = afterCommand(users, changed.all);
  return changed;
}

export function onDeclarations(state: State, declarations: Declarations): void {
  const { users } = state;
  const next = settled(users, declarations, users.version + 1);
  if (next === undefined) return;
  for (const { level, text } of newsOfUsers(users, next)) note(state, 'ordered', text, { level });
  users.configured = next.configured;
  publish(state, { ...sharedOf(state), all: next.all });
}

export function usersText(change: UsersChange): string {
  switch (change.kind) {
    case 'set':
      return `change user ${decoded(change.name)}`;
    case 'delete':
      return `delete user ${decoded(change.names.join(', '))}`;
    case 'replace':
      return `read the users file, with ${change.lines.length} users`;
  }
}

/** Logs a failed login as an event. `where` is the server that the client was connected to. */
export const noteRefusedLogin = (state: State, where: string, who: string): void =>
  noteRateLimited(state, 'login-refused', phrase`${named(where)} refused to log in ${who}`, {
    level: 'warn',
  });
