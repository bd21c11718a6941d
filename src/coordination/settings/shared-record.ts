/**
 * Stores and distributes the cluster-wide settings: ACL users, function libraries, `maxmemory`, what CONFIG REWRITE has
 * saved, the version of Redis, and the progress of loading a dump or migrating data. They form one versioned record, called `users` on the wire and
 * on disk.
 *
 * An unreachable slave keeps using the old record until it registers again, or is declared dead and stops serving.
 */
import { linesOf } from '../../redis/acl/users.ts';
import type { SlaveId } from '../../common/ids.ts';
import { usersChange, usersMessageOf, type UsersRecord } from '../metadata-log.ts';
import { sendTo, type State } from '../state.ts';
import type { Shared } from '../membership/order.ts';

export const sharedOf = ({
  users: { all, libraries, dump, maxmemory, maxmemoryOptions, move, redisVersion, settings },
}: State): Shared => ({
  all,
  libraries,
  dump,
  maxmemory,
  maxmemoryOptions,
  move,
  redisVersion,
  settings,
});

/** Writes changed settings to the metadata log. Once they are durable, sends them to all slaves, and calls `then`. */
export function publish(state: State, changed: Shared, then?: (record: UsersRecord) => void): void {
  const { users } = state;
  // Apply the change in memory now, so that the next change builds on it. Changes become durable in the same order.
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

/** The record as stored in the metadata log. */
const recordOf = ({
  version,
  all,
  libraries,
  dump,
  maxmemory,
  move,
  maxmemoryOptions,
  redisVersion,
  settings,
  configured,
}: State['users']): UsersRecord => ({
  version,
  lines: linesOf(all),
  ...(libraries.all.size > 0 && { libraries: libraries.texts }),
  ...(dump && { dump }),
  ...(maxmemory && { maxmemory }),
  ...(move && { move }),
  ...(maxmemoryOptions && { maxmemoryOptions }),
  ...(redisVersion && { redisVersion }),
  ...(settings && { settings }),
  ...(configured && { configured }),
});
