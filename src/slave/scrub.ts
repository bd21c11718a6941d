/**
 * The scrub: a slave reads all its tables again and again, so that damage is found before the data is needed (K1).
 *
 *     a pass is due ─► each table in turn, a slice at a time (`tables/table-scrub.ts`) ─► rest until the next interval
 *
 * Little data is read once in each interval. With more, one pass follows the other, and the rests between slices keep it to a
 * small share of the loop's time. A slice that is slow, because its pages come from the disk, makes the next ones smaller.
 */
import { after, type Instant } from '../common/time.ts';
import { isAnyChecked } from './migration/source-check.ts';
import { checkSources } from './migration/sender.ts';
import { advanceScrub, unlessBroken } from './replication/table-damage.ts';
import type { Host } from './replication/replica.ts';
import type { State } from './state.ts';
import type { AllCounted } from './tables/audit.ts';
import { confirmTable } from './tables/table-recovery.ts';
import type { Table } from './tables/tables.ts';

/** The pause after a slice, as a multiple of the slice's duration, within the bounds below. */
const REST_FACTOR = 30;
const REST_MS_MIN = 100;
const REST_MS_MAX = 2_000;

/** The factor by which pauses grow while the event loop is loaded, except when surveying known damage. */
const YIELD_FACTOR = 5;

/** A slice that takes longer than this halves the next slice, down to `SHARE_MIN` of the usual size. */
const SLOW_SLICE_MS = 10;
const SHARE_MIN = 1 / 16;

/** To be called at the beginning of each step. The time since the last slice began is the most that it can have taken. */
export function timeSlice({ scrub, host: { now, damage } }: State): void {
  if (scrub.slicedAt === undefined) return;
  const tookMs = now - scrub.slicedAt;
  scrub.slicedAt = undefined;
  scrub.share = tookMs > SLOW_SLICE_MS ? Math.max(SHARE_MIN, scrub.share / 2) : Math.min(1, scrub.share * 2);
  const restMs = Math.max(REST_MS_MIN, REST_FACTOR * tookMs);
  const factor = scrub.isYielding && damage === undefined ? YIELD_FACTOR : 1;
  scrub.dueAt = after(now, Math.min(REST_MS_MAX, factor * restMs));
}

/** When a tick has something to do. During a checkpoint of the table, the end of the checkpoint wakes the scrub instead. */
export function scrubDueAt(state: State): Instant {
  const { scrub, host } = state;
  if (scrub.slicedAt !== undefined || host.damage?.isSurveyed === false || isAnyChecked(host))
    return host.now;
  return scrub.dueAt > host.now ? scrub.dueAt : after(host.now, REST_MS_MAX);
}

/** To be called on each tick, and when a checkpoint is durable. So checkpoints that follow each other closely leave room for a slice. */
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

/** A damaged slave's checkpoint may never end. If it is abandoned, another pass begins. */
const isWorthScrubbing = ({ isStored, isDamaged, checkpointing }: Table, { damage }: Host): boolean =>
  isStored && !isDamaged && (checkpointing === undefined || damage === undefined);
