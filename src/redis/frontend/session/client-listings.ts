/** Plans a client's command that lists keys of all partitions, so that its user sees only the keys that it may. */
import type { Failure } from '../../../common/reply.ts';
import { scatterGatherOf } from '../../commands/key-listing.ts';
import type { Part } from '../../commands/part.ts';
import type { ScatterGather } from '../../commands/scatter-gather.ts';
import type { CursorTable } from '../../keyspace/cursor-table.ts';
import { maySee } from '../../keyspace/rights.ts';
import type { Session } from './session.ts';

interface ListingDeps {
  readonly partitions: number;
  readonly cursorTable: CursorTable;
  readonly random: () => number;
}

export function listingFor(
  { user, database }: Pick<Session, 'user' | 'database'>,
  { spec, args }: Part,
  { partitions, cursorTable, random }: ListingDeps,
): ScatterGather | Failure | undefined {
  const isVisible =
    user === undefined || user.mayDoAll ? undefined : (key: string) => maySee(user, key, database);
  const deps = { partitions, database, isVisible, cursorTable, asksOwners: true, random: random() };
  return scatterGatherOf(spec.name, args, deps);
}
