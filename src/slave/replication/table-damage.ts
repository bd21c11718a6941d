/**
 * Records corruption that a read of the tables has found (K2). From then on the slave stores no checkpoints, so its WAL
 * is preserved.
 *
 * Code that reads a table catches `BrokenStore` at a point where its own state is consistent, and calls these
 * functions. They may be called outside a step of the state machine.
 */
import { BrokenStore } from '../../common/store/sealed.ts';
import { TableScrub } from '../tables/table-scrub.ts';
import type { Table } from '../tables/tables.ts';
import type { Host, Replica } from './replica.ts';

/** Limits the description of the damage, which is sent with each registration. */
const WHY_LENGTH_MAX = 512;

/** Marks the slave as damaged. `table` is undefined if the affected table is unknown; the scrub then looks for it. */
export function noteDamage(host: Host, table: Table | undefined, why: string): void {
  host.damage ??= {
    why: why.slice(0, WHY_LENGTH_MAX),
    isTold: false,
    isSurveyed: false,
    isSalvaged: false,
    isFull: false,
    irreplaceable: new Set(),
  };
  if (table === undefined || table.isDamaged) return;
  table.isDamaged = true;
  host.damage.isTold = false;
}

/**
 * Marks all tables as damaged in a store opened with `--salvage`. Such a store may lack acknowledged writes, so neither
 * a record nor its absence can be trusted (K8).
 */
export function noteSalvaged(host: Host, tables: readonly Table[], why: string): void {
  for (const table of [undefined, ...tables]) noteDamage(host, table, why);
  if (host.damage !== undefined) host.damage.isSalvaged = true;
}

export const isSalvaged = ({ damage }: Host): boolean => damage?.isSalvaged === true;

/**
 * Whether a damaged replica must refuse entries, since no checkpoint frees its memory. A follower still accepts entries
 * up to the first of a new epoch, because the membership change that replaces it needs that entry to commit (R13).
 */
export const isOutOfRoom = ({ log, configuration, role }: Replica, { damage }: Host): boolean =>
  damage?.isFull === true && (role.kind === 'learner' || log.end.epoch === configuration.epoch);

/** Notes the damage behind an error that a read has thrown. Other errors are rethrown. */
export function noteBroken(host: Host, table: Table | undefined, error: unknown): void {
  if (!(error instanceof BrokenStore)) throw error;
  noteDamage(host, table, error.message);
}

/** Runs `work`. If it hits damage, notes that and returns undefined. */
export function unlessBroken<Result>(
  host: Host,
  table: Table | undefined,
  work: () => Result,
): Result | undefined {
  try {
    return work();
  } catch (error) {
    noteBroken(host, table, error);
    return undefined;
  }
}

/**
 * Starts or continues a scrub (integrity scan) of the table, and returns the remaining budget. Resets `table.scrub`
 * when the scan is over.
 */
export function advanceScrub(table: Table, budget: number, host: Host): number {
  const pass = (table.scrub ??= new TableScrub(table.id));
  const left = unlessBroken(host, table, () => pass.advance(host.tables, table, budget, host.now));
  if (left === undefined || pass.isDone) table.scrub = undefined;
  return left ?? 0;
}
