/**
 * Reports a damaged store to the coordination server, and handles that server's verdict (K2 to K4).
 *
 *     damage found ─► report now and at each registration ─┬─► `rebuild`: set the data aside, restart empty
 *                                                          └─► `irreplaceable`: stay, and give clients the reason
 *
 * Damage is detected elsewhere (`replication/table-damage.ts`).
 */
import type { Partition } from '../../common/ids.ts';
import type { DamageReport } from '../../common/message/control.ts';
import type { Replica } from '../replication/replica.ts';
import { replicasOf, type State } from '../state.ts';

/** Whether the partition has another member that is alive, as far as this slave has heard. */
export const hasLiveOthers = ({ view, host }: State, { configuration }: Replica): boolean =>
  configuration.members.some(({ slave, store }) => {
    const record = view?.slaves.get(slave);
    return slave !== host.self.slave && record?.store === store && record.stage !== 'dead';
  });

/** Returns undefined if the slave knows of no damage. */
export function damageReportOf(state: State): DamageReport | undefined {
  const { damage } = state.host;
  if (damage === undefined) return undefined;
  const damaged = replicasOf(state).filter(({ table }) => table.isDamaged);
  return { partitions: damaged.map(({ partition }) => partition), why: damage.why };
}

/**
 * Sends any unreported damage. Call this at the start and end of each state machine step, so that the coordination
 * server learns of the damage before it gets this slave's reply to a fence (the first step of a change of owner or
 * members).
 */
export function tellDamage(state: State): void {
  const { damage, out } = state.host;
  const report = damage?.isTold === false && state.isRegistered ? damageReportOf(state) : undefined;
  if (damage === undefined || report === undefined) return;
  damage.isTold = true;
  out.tell({ kind: 'damaged', ...report });
}

/**
 * Repeats the report after registration: more damage may have been found, and an earlier leader's verdict no longer
 * counts.
 */
export function tellDamageAgain({ host: { damage } }: State): void {
  if (damage === undefined) return;
  damage.isTold = false;
  damage.irreplaceable = new Set();
}

export function onIrreplaceable({ host: { damage } }: State, partitions: readonly Partition[]): void {
  if (damage !== undefined) damage.irreplaceable = new Set(partitions);
}

export function onRebuild({ host, extra }: State): void {
  if (host.damage !== undefined) extra.push({ kind: 'rebuild', why: host.damage.why });
}
