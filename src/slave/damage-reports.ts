/**
 * What a damaged slave says to the coordination server, and hears from it (K2 to K4).
 *
 *     damage is noted ─► told, and with each registration ─┬─► `rebuild`: its data is set aside, and it starts again empty
 *                                                          └─► `irreplaceable`: it stays, and its clients hear why
 *
 * It does not know who has found the damage (`replication/table-damage.ts`).
 */
import type { Partition } from '../common/ids.ts';
import type { DamageReport } from '../common/message/control.ts';
import { hasLiveOthers } from './serving/damage-replies.ts';
import { isMember } from './replication/replica.ts';
import { replicasOf, type State } from './state.ts';

/** Undefined: it knows of none. */
export function damageReportOf(state: State): DamageReport | undefined {
  const { damage } = state.host;
  if (damage === undefined) return undefined;
  const damaged = replicasOf(state).filter(({ table }) => table.isDamaged);
  return { partitions: damaged.map(({ partition }) => partition), why: damage.why };
}

/** To be called at both ends of each step, so that no answer to a fence overtakes it. */
export function tellDamage(state: State): void {
  const { damage, out } = state.host;
  const report = damage?.isTold === false && state.isRegistered ? damageReportOf(state) : undefined;
  if (damage === undefined || report === undefined) return;
  damage.isTold = true;
  out.tell({ kind: 'damaged', ...report });
  if (!state.isDamageTended) leaveIfOthersLive(state);
}

/** A coordination server of an earlier version decides nothing. */
function leaveIfOthersLive(state: State): void {
  const held = replicasOf(state).filter(isMember);
  if (held.every((replica) => hasLiveOthers(state, replica))) onRebuild(state);
}

/** More may have been found since the registration was sent, and what another leader has said does not count. */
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
