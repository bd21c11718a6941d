/**
 * The scrub: a slave reads all its tables again and again, so that damage is found before the data is needed (K1).
 *
 *     a pass is due ─► each table in turn, a slice at a time (`tables/table-scrub.ts`) ─► rest until the next interval
 *
 * A small store is read once per interval. In a large store, passes run back to back, and pauses between slices limit
 * them to a small share of the event loop's time. After a slow slice, such as one read from disk, slices get smaller.
 */
import { after, type Instant } from '../../common/time.ts';
import { isAnyChecked } from '../migration/source-check.ts';
import { checkSources } from '../migration/sender.ts';
import { advanceScrub, unlessBroken } from '../replication/table-damage.ts';
import type { Host } from '../replication/replica.ts';
import type { State } from '../state.ts';
import type { AllCounted } from '../tables/audit.ts';
import { confirmTable } from '../tables/table-recovery.ts';
import type { Table } from '../tables/tables.ts';
import { pauseMsAfter, SLICE_MS } from '../../common/scheduler.ts';

/** The bounds of the pause after a slice. */
const REST_MS_MIN = 100;
const REST_MS_MAX = 2_000;

/** The factor by which pauses grow while the event loop is busy, unless the slave is already known to be damaged. */
const YIELD_FACTOR = 5;

/** A slow slice halves the next one, down to this fraction of the usual size. */
const SHARE_MIN = 1 / 16;

/**
 * Adapts the slice size and the pause to the last slice's duration. Call it at the start of each step of the state
 * machine. The clock does not advance within a step, so the duration is estimated as the time since the slice began.
 */
export function timeSlice({ scrub, host: { now, damage } }: State): void {
  if (scrub.slicedAt === undefined) return;
  const tookMs = now - scrub.slicedAt;
  scrub.slicedAt = undefined;
  scrub.share = tookMs > SLICE_MS.scrub ? Math.max(SHARE_MIN, scrub.share / 2) : Math.min(1, scrub.share * 2);
  const restMs = Math.max(REST_MS_MIN, pauseMsAfter('scrub', tookMs));
  const factor = scrub.isYielding && damage === undefined ? YIELD_FACTOR : 1;
  scrub.dueAt = after(now, Math.min(REST_MS_MAX, factor * restMs));
}

/**
 * When the scrub next needs a tick. If the table is being checkpointed, the end of the checkpoint wakes the scrub
 * instead.
 */
export function scrubDueAt(state: State): Instant {
  const { scrub, host } = state;
  if (scrub.slicedAt !== undefined || host.damage?.isSurveyed === false || isAnyChecked(host))
    return host.now;
  return scrub.dueAt > host.now ? scrub.dueAt : after(host.now, REST_MS_MAX);
}

/**
 * Scrubs one slice if due. Call it on each tick and after each checkpoint, so that back-to-back checkpoints cannot
 * starve it.
 */
export function scrubSome(state: State): void {
  const { scrub, host, replicas } = state;
  takeAudit(state);
  checkSources(host);
  if (host.damage?.isSurveyed === false) {
    host.damage.isSurveyed = true;
    begin(state);
  }
  if (host.now < scrub.dueAt) return;
  if (scrub.next === undefined) begin(state);
  let left = Math.ceil(host.limits.scrubRecords * scrub.share);
  for (let index = scrub.next ?? 0; index < replicas.length; scrub.next = index += 1) {
    const table = replicas[index]?.table;
    if (table === undefined || !isWorthScrubbing(table, host)) continue;
    if (table.checkpointing !== undefined) return;
    left = advanceScrub(table, left, host);
    if (table.scrub === undefined) continue;
    scrub.slicedAt = host.now;
    return;
  }
  end(state);
}

function takeAudit({ host, replicas }: State): void {
  const audit = host.tables.deferredCheck?.takeAudit() as AllCounted | undefined; // Produced by `StoreAudit`.
  if (audit === undefined) return;
  for (const replica of replicas)
    if (replica !== undefined) unlessBroken(host, replica.table, () => confirmTable(replica.table, audit));
}

function begin({ scrub, host }: State): void {
  scrub.next = 0;
  scrub.dueAt = scrub.begunAt = host.now;
}

function end(state: State): void {
  const { scrub, host } = state;
  scrub.next = undefined;
  scrub.dueAt = after(host.now, Math.max(REST_MS_MIN, scrub.begunAt + scrub.intervalMs - host.now));
  scrub.endedAt = host.wall;
  state.isReportDue = true;
}

/**
 * Whether to scrub a table. A damaged slave skips a table with a checkpoint in progress, since that checkpoint may
 * never finish. If it is abandoned, a new scrub pass starts.
 */
const isWorthScrubbing = ({ isStored, isDamaged, checkpointing }: Table, { damage }: Host): boolean =>
  isStored && !isDamaged && (checkpointing === undefined || damage === undefined);
