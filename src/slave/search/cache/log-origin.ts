/** Ties saved indexes to one entry of the partition's log, and finds what has changed since (protocol, Q20). */
import { type Key, SWAPS } from '../../../common/ids.ts';
import { EffectReader, type Entry, isFlush } from '../../log/entry.ts';
import type { Replica } from '../../replication/replica.ts';
import type { Table } from '../../tables/tables.ts';

/** Another history may have the same position, but hardly with the same time and content. */
export interface Origin {
  readonly partition: number;
  readonly incarnation: number;
  readonly epoch: number;
  readonly seq: number;
  readonly stamp: number;
  /** Left out if the log no longer had the entry. */
  readonly checksum?: number;
}

export type Visitor = (name: Key, isCollection: boolean) => void;

export type Logged = Pick<Replica, 'log' | 'table'>;

/** An origin is renewed once the log has grown behind it by this fraction of its entries. */
const TAIL_SHARE_MAX = 1 / 4;

const originAt = (
  { epoch, seq, stamp, buffer, offset }: Entry,
  { partition, incarnation }: Table,
): Origin => ({
  partition,
  incarnation,
  epoch,
  seq,
  stamp,
  checksum: buffer.readUInt32BE(offset + 4),
});

/** The last applied entry. Undefined if the log no longer has it. */
export function originOf({ log, table }: Logged): Origin | undefined {
  const entry = log.entryAt(table.applied.seq);
  return entry && originAt(entry, table);
}

/** The origin of a table that has had no write for so long that its log may be empty. */
export function idleOriginOf({ table: { partition, incarnation, applied, stamp } }: Logged): Origin {
  return { partition, incarnation, epoch: applied.epoch, seq: applied.seq, stamp };
}

/** Whether the table is exactly as it was at the origin. */
export function isStillAt({ partition, incarnation, epoch, seq, stamp }: Origin, logged: Logged): boolean {
  return (
    JSON.stringify({ partition, incarnation, epoch, seq, stamp }) === JSON.stringify(idleOriginOf(logged))
  );
}

export const isAging = ({ seq }: Origin, { log, table }: Logged): boolean =>
  table.applied.seq - seq > TAIL_SHARE_MAX * (table.applied.seq - log.base.seq);

/**
 * Visits the keys of a database that may differ between the origin and the table. After a start the table may be behind
 * the origin. Returns false if the log cannot tell, or is of another history.
 */
export function visitChanges(
  origin: Origin,
  { log, table }: Logged,
  database: number,
  visit: Visitor,
): boolean {
  const found = log.entryAt(origin.seq);
  if (found === undefined || JSON.stringify(originAt(found, table)) !== JSON.stringify(origin)) return false;
  const { seq: applied } = table.applied;
  for (let seq = Math.min(origin.seq, applied) + 1; seq <= Math.max(origin.seq, applied); seq += 1) {
    const entry = log.entryAt(seq);
    if (entry === undefined || isFlush(entry)) return false;
    for (const effect = new EffectReader(entry); effect.next();) {
      if (effect.database === SWAPS) return false;
      if (effect.database !== database) continue;
      const name = effect.buffer.toString('latin1', effect.keyFrom, effect.keyTo) as Key; // Any bytes can be a key.
      // Behind the origin, a key may still be the document that this write replaces.
      visit(name, effect.isCollection || seq > applied);
    }
  }
  return true;
}
