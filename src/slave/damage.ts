/** A slave whose tables are damaged. */
import { replicasOf, type State } from './state.ts';

export function onDamaged(state: State, why: string): void {
  const partitions = replicasOf(state).map(({ partition }) => partition);
  state.host.damage ??= { why, partitions: new Set(partitions) };
  if (state.isRegistered) state.host.out.tell({ kind: 'damaged', partitions, why });
}

export function onRebuild({ host, extra }: State): void {
  if (host.damage !== undefined) extra.push({ kind: 'rebuild', why: host.damage.why });
}
