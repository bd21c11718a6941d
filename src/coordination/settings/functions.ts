/** Applies changes to the cluster's function libraries (L9). */
import { Failure } from '../../common/reply.ts';
import {
  changedLibraries,
  type LibrariesChange,
  libraryNameIn,
} from '../../redis/frontend/scripting/libraries.ts';
import type { State } from '../state.ts';
import type { Shared } from '../membership/order.ts';

export function withLibraries(
  { users }: State,
  shared: Shared,
  change: LibrariesChange,
): Shared | string | undefined {
  const { libraries } = shared;
  const changed = changedLibraries(libraries, change);
  if (changed instanceof Failure) return changed.text.replace(/^ERR /, '');
  const isInForce = users.orders.size === 0 && users.durable.version === users.version;
  if (changed === libraries && isInForce) return undefined;
  return { ...shared, libraries: changed };
}

export function librariesText(change: LibrariesChange): string {
  switch (change.kind) {
    case 'load': {
      const name = libraryNameIn(change.text);
      return name instanceof Failure ? 'load a library' : `load the library ${name}`;
    }
    case 'delete':
      return `delete the library ${change.name}`;
    case 'flush':
      return 'delete all libraries';
    case 'restore':
      return `restore ${change.texts.length} libraries`;
  }
}
