/** Writes at the read-only port are redirected to the owner's main port. A script runs there until it tries to write. */
import { keysIn } from '../../../common/ids.ts';
import { Failure } from '../../../common/reply.ts';
import { partitionOf } from '../../../common/slot.ts';
import { keysOf, slotOfKeys } from '../../../redis/commands/check.ts';
import { type CommandSpec, isOnOnlyPartition, type Run } from '../../../redis/commands/registry.ts';
import { ANYWHERE } from '../../../redis/frontend/scripting/calls.ts';
import { CommandError } from '../../../redis/keyspace/command-error.ts';
import { CLUSTERDOWN } from '../../replication/history.ts';
import type { State } from '../../state.ts';
import { movedToOwner } from '../guards/authority.ts';
import type { KeyLocation } from '../../request.ts';

export function writeRefusalOf(
  state: State,
  spec: CommandSpec,
  args: readonly Buffer[],
  database: number,
): Failure {
  const { view } = state;
  const keys = isOnOnlyPartition(spec) ? [ANYWHERE] : keysIn(database, keysOf(spec, args));
  const slot = view && slotOfKeys(keys, view.settings);
  if (slot === undefined || view === undefined) return CLUSTERDOWN;
  if (slot instanceof Failure) return slot;
  return movedToOwner(state, { partition: partitionOf(slot, view.settings.partitions), slot, keys });
}

/** Runs a script as a read, which ends with a redirect if the script tries to write or publish. */
export const untilWrite = (state: State, location: KeyLocation): Run => ({
  kind: 'read',
  read: (args, data) =>
    data.script(args, () => {
      throw new CommandError(movedToOwner(state, location));
    }),
});
