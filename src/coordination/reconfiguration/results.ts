/**
 * Writes planned membership changes (intentions) and their results to the metadata log before any slave is told of
 * them.
 *
 *     intention ─► durable ─► orders to the slaves                     (`commitPartitions`)
 *     result ─► durable ─► in the view, and announced                  (`conclude`)
 */
import type { Partition } from '../../common/ids.ts';
import type { Configuration } from '../../common/view.ts';
import { headChange, partitionChange } from '../metadata-log.ts';
import { configurationAt, setConfigurations, type State, traitsOf } from '../state.ts';
import { sumResults } from '../reporting/summary.ts';
import { type Removals, removalsAfter } from './removals.ts';

/** Writes these partitions and the last epoch in one commit. `then` runs when the commit is durable. */
export function commitPartitions(state: State, partitions: Iterable<Partition>, then: () => void): void {
  for (const partition of partitions) {
    const configuration = configurationAt(state, partition);
    const intention = state.intentions.get(partition);
    const removals = state.removals.get(partition);
    state.changes.push(partitionChange(partition, { configuration, intention, removals }));
  }
  const number = state.lastNumber;
  state.changes.push(headChangeOf(state));
  state.continuations.push(() => {
    state.durableNumber = number;
    then();
  });
}

export const headChangeOf = (state: State): ReturnType<typeof headChange> =>
  headChange({
    clusterId: state.view.clusterId,
    settings: state.view.settings,
    lastNumber: state.lastNumber,
    lostEpochs: state.lostEpochs,
    failedStores: [...state.failedStores],
  });

/**
 * Commits the partitions' new configurations (member lists). When they are durable, they enter the cluster view and are
 * announced. `pasts`: the partitions' updated membership histories, given if the change has fenced the old members.
 */
export function conclude(
  state: State,
  results: ReadonlyMap<Partition, Configuration>,
  pasts?: ReadonlyMap<Partition, Removals>,
): void {
  if (results.size === 0) return;
  for (const [partition, configuration] of results) {
    state.concluding.set(partition, configuration);
    if (!traitsOf(state).isSelfGoverned)
      state.removals.set(
        partition,
        pasts?.get(partition) ?? removalsAfter(state.removals.get(partition), configuration, []),
      );
    state.changes.push(
      partitionChange(partition, { configuration, removals: state.removals.get(partition) }),
    );
  }
  state.changes.push(headChangeOf(state));
  state.continuations.push(() => sumResults(state, results));
  state.continuations.push(() => {
    for (const partition of results.keys()) {
      state.concluding.delete(partition);
      state.intentions.delete(partition);
      state.fences.delete(partition);
      state.grows.delete(partition);
      state.unfit.delete(partition);
      state.resting.delete(partition);
    }
    setConfigurations(state, results);
  });
}
