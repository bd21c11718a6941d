/**
 * Prefetches the collection pages that a command will read. They are found by a dry run, which stops at each page that
 * is not in memory. The dry run's write set is discarded, so it changes nothing.
 */
import type { Key } from '../../../common/ids.ts';
import { Failure } from '../../../common/reply.ts';
import { slotOf, UNSHARDED, partitionOfKey } from '../../../common/slot.ts';
import type { Prng } from '../../../common/util/prng.ts';
import { slotOfKeys } from '../../../redis/commands/check.ts';
import { DEFAULT_CONTEXT } from '../../../redis/commands/context.ts';
import { type Run, runOf } from '../../../redis/commands/registry.ts';
import { WriteSet } from '../../../redis/keyspace/write-set.ts';
import { CommandError } from '../../../redis/keyspace/command-error.ts';
import { timeOf } from '../../../redis/keyspace/time.ts';
import { unlessBroken } from '../../replication/table-damage.ts';
import { clockOf, isCaughtUp, isOpen, type Replica } from '../../replication/replica.ts';
import type { State } from '../../state.ts';
import { prefetchRecord } from '../../tables/tables.ts';
import { PartitionReadView } from '../reads/read-view.ts';
import { runInPart } from '../reads/long-replies.ts';
import type { ReadingCommand } from './cold-keys.ts';
import type { Prefetch } from '../../../storage/table-store.ts';

/**
 * Limits on a dry run's command length and record reads, because the run is repeated for each page that it waits for.
 */
const ARGS_MAX = 256;
const RECORDS_MAX = 128;

const STOP = new CommandError(new Failure('ERR the dry run is over'));

/** Stops a dry run that needs randomness: the real run would choose other elements, and other ids for new pages. */
const NO_CHANCE: Prng = {
  next() {
    throw STOP;
  },
};

/** Returns undefined if the command has no pages to wait for, or is a script. */
export function prefetchPages(state: State, command: ReadingCommand): Prefetch | undefined {
  const { spec, args, keys } = command;
  const run = runOf(spec);
  const first = keys[0];
  if (run === undefined || first === undefined || spec.group === 'scripting' || args.length > ARGS_MAX)
    return undefined;
  const replica = state.view && state.replicas[partitionOfKey(first, state.view.settings)];
  if (replica === undefined || !keys.some((key) => mayHavePages(replica, key))) return undefined;
  // The command will be refused with CROSSSLOT.
  if (slotOfKeys(keys, state.view?.settings ?? UNSHARDED) instanceof Failure) return undefined;
  let awaited = dryRun(state, replica, command, run);
  return (
    awaited && {
      isDone() {
        if (awaited?.isDone() === true) awaited = dryRun(state, replica, command, run);
        return awaited === undefined;
      },
    }
  );
}

const mayHavePages = ({ table: { hasPages, paged, databaseMap } }: Replica, key: Key): boolean =>
  hasPages && databaseMap !== undefined && paged.mayHave(databaseMap.storedKey(key));

function dryRun(
  state: State,
  replica: Replica,
  { args, keys, database }: ReadingCommand,
  run: Run,
): Prefetch | undefined {
  // A replica that is not in sync may have a collection without its pages.
  if (!isOpen(replica) && !isCaughtUp(replica)) return undefined;
  const { partition, table } = replica;
  const { now, wall, tables } = state.host;
  const readView = new PartitionReadView(state, replica, timeOf(clockOf(replica, now), wall), 'committed');
  let awaited: Prefetch | undefined;
  let left = RECORDS_MAX;
  const beforeFind = (key: Key): void => {
    awaited ??= prefetchRecord(tables, table, key);
    if (awaited !== undefined || (left -= 1) < 0) throw STOP;
  };
  readView.dryRun = { random: NO_CHANCE, beforeFind };
  const reading = { partition, slot: slotOf(keys[0] as Key), keys, args, context: DEFAULT_CONTEXT, run }; // `keys` is not empty.
  unlessBroken(state.host, table, () => runInPart(state, new WriteSet(readView, database), reading));
  return awaited;
}
