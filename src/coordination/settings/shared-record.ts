/**
 * Users, libraries of functions, `maxmemory` and the stages of a dump and of a move are one record with one version, which is
 * called `users` on the wire and on disk. A slave that is not heard goes by the old record until it registers again, or is
 * declared dead and stops serving.
 */
import { linesOf } from '../../redis/users/users.ts';
import type { SlaveId } from '../../common/ids.ts';
import { usersChange, usersMessageOf, type UsersRecord } from '../journal.ts';
import { sendTo, type State } from '../state.ts';
import type { Shared } from '../membership/order.ts';

export const sharedOf = ({
  users: { all, libraries, dump, maxmemory, maxmemoryOptions, move },
}: State): Shared => ({
  all,
  libraries,
  dump,
  maxmemory,
  maxmemoryOptions,
  move,
});

/** `then` is called when the change is durable, and has been sent. */
export function publish(state: State, changed: Shared, then?: (record: UsersRecord) => void): void {
  const { users } = state;
  // The next change builds on this one, although neither is durable yet. They become durable in this order.
  Object.assign(users, changed);
  users.version += 1;
  const record = recordOf(users);
  state.changes.push(usersChange(record));
  state.continuations.push(() => {
    users.durable = record;
    state.effects.push({ kind: 'users-changed', ...changed });
    for (const { id, stage } of state.view.slaves.values())
      if (stage !== 'dead') sendTo(state, id, usersMessageOf(record));
    then?.(record);
  });
}

/** Sends the shared settings to a slave that registers, before anything else. */
export const tellSettings = (state: State, slave: SlaveId): void =>
  sendTo(state, slave, usersMessageOf(state.users.durable));

/**
 * The record for the journal. Versions that do not know one of its fields would lose it, so they must neither lead nor
 * serve.
 */
const recordOf = ({
  version,
  all,
  libraries,
  dump,
  maxmemory,
  move,
  declarers,
  maxmemoryOptions,
}: State['users']): UsersRecord => ({
  version,
  lines: linesOf(all),
  ...(libraries.all.size > 0 && { libraries: libraries.texts }),
  ...(dump && { dump }),
  ...(maxmemory && { maxmemory }),
  ...(move && { move }),
  ...(maxmemoryOptions && { maxmemoryOptions }),
  ...(declarers && { declarers }),
});
