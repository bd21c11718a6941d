/** Measurements of each slave's health. Only the resulting verdict is journaled, in the slave's record. */
import type { SlaveId, StoreId } from '../../common/ids.ts';
import type { HealthReport, Sickness } from '../../common/message/health.ts';
import { type Instant, LONG_AGO } from '../../common/time.ts';
import type { SlaveRecord } from '../../common/view.ts';
import type { Heartbeat } from '../../common/wire/datagram.ts';
import { LossyLinks } from './lossy-links.ts';

/** The sicknesses that are inferred from noisy measurements. The others are plain facts. */
export const MEASURED = ['udp', 'disk-slow', 'network', 'disk-hung'] as const satisfies readonly Sickness[];

export type Measured = (typeof MEASURED)[number];

export interface ClockSigns {
  /** How far the slave's monotonic clock is ahead of ours, by the report that came fastest. */
  readonly skewMs: number;
  readonly at: Instant;
  /** How far the slave's system wall clock is ahead of its own monotonic clock. */
  readonly ownLeadMs: number;
  /** How far the slave's own estimate of the wall time, and its system clock, are ahead of our monotonic clock. */
  readonly leadMs: number;
  readonly systemLeadMs: number;
  /** How far the time that this or an earlier leader told the slave to use is ahead of our monotonic clock. */
  readonly toldLeadMs: number | undefined;
}

export interface Signs {
  readonly store: StoreId;
  /** The run of the slave that the measurements belong to. The verdict and its history outlast a restart. */
  nonce: string;
  report: HealthReport | undefined;
  reportedAt: Instant;
  /** When the slave's last heartbeat came, and whether it reported a hung disk. */
  beatAt: Instant;
  isHung: boolean;
  /** The sequence number of the last heartbeat, and when the last two gaps in the sequence were noticed. */
  sequence: number | undefined;
  gapAt: Instant;
  gapBeforeAt: Instant;
  /** When the slave was declared dead by the failure timeout, and whether no heartbeat has come since. */
  missedAt: Instant;
  isMissing: boolean;
  /** The slave's last loop counter, and when it last advanced. It does not advance here while the slave is busy. */
  loop: { readonly counter: number; readonly since: Instant };
  /** The longest recent delay of the slave's main loop. */
  lag: { readonly ms: number; readonly at: Instant };
  clock: ClockSigns | undefined;
  /**
   * Whether the slave was told to use the cluster's time instead of its own. Undefined until its clock is judged in
   * this session.
   */
  isOverruled: boolean | undefined;
  /** For how long each symptom has shown, less the time for which it has not. */
  readonly symptomsMs: Map<Measured, number>;
  slowLinkMs: number;
  linksMs: ReadonlyMap<SlaveId, number>;
  verdict: Measured | undefined;
  /** Since when a sick slave shows no symptom. */
  wellSince: Instant | undefined;
  recoveredAt: Instant;
  relapses: number;
}

export interface Sicknesses {
  readonly signs: Map<SlaveId, Signs>;
  readonly lossyLinks: LossyLinks;
  judgedAt: Instant;
  /** How far the time of most slaves was last ahead of our monotonic clock. Undefined: no majority has agreed yet. */
  agreedLeadMs: number | undefined;
  /** Since when, and until when, most slaves are heard by TCP alone (`deafness.ts`). */
  deaf: { readonly since: Instant; readonly at: Instant } | undefined;
}

export const noSicknesses = (now: Instant): Sicknesses => ({
  signs: new Map(),
  lossyLinks: new LossyLinks(),
  judgedAt: now,
  agreedLeadMs: undefined,
  deaf: undefined,
});

const UNMEASURED = {
  report: undefined,
  reportedAt: LONG_AGO,
  beatAt: LONG_AGO,
  isHung: false,
  sequence: undefined,
  gapAt: LONG_AGO,
  gapBeforeAt: LONG_AGO,
  missedAt: LONG_AGO,
  isMissing: false,
  loop: { counter: -1, since: LONG_AGO },
  lag: { ms: 0, at: LONG_AGO },
  clock: undefined,
  isOverruled: undefined,
  wellSince: undefined,
  slowLinkMs: 0,
  linksMs: new Map<SlaveId, number>(),
} as const;

/** The signs of a slave. They are created on first use, with the verdict from the journal. */
export function signsOf({ signs }: Sicknesses, { id, store, boot: { nonce }, sick }: SlaveRecord): Signs {
  const known = signs.get(id);
  if (known?.store === store)
    return known.nonce === nonce ? known : Object.assign(known, UNMEASURED, { nonce });
  const verdict = MEASURED.find((one) => one === sick);
  const history = { symptomsMs: new Map(), verdict, recoveredAt: LONG_AGO, relapses: 0 };
  const fresh: Signs = { store, nonce, ...UNMEASURED, ...history };
  signs.set(id, fresh);
  return fresh;
}

const LAG_HALF_LIFE_MS = 1_000;

/**
 * A main loop normally advances its counter with each heartbeat. It counts as stalled after this many intervals
 * without.
 */
const STILL_BEATS = 1.5;

/** One heartbeat may be lost. A longer silence may be a paused process. */
const SILENT_BEATS = 2;

const recentLagMs = ({ lag }: Signs, now: Instant): number =>
  lag.ms * 2 ** ((lag.at - now) / LAG_HALF_LIFE_MS);

export function noteLag(signs: Signs, ms: number, now: Instant): void {
  if (ms >= recentLagMs(signs, now)) signs.lag = { ms, at: now };
}

export function noteBeat(signs: Signs, beat: Heartbeat, heartbeatMs: number, now: Instant): void {
  // A busy slave advances its counter, too, but answers no probe, so it is treated as stalled.
  if (beat.loopCounter !== signs.loop.counter && beat.isBusy !== true)
    signs.loop = { counter: beat.loopCounter, since: now };
  const stillMs = now - signs.loop.since;
  const isStill = stillMs > STILL_BEATS * heartbeatMs;
  const ms = Math.max(beat.loopLagMs, isStill ? stillMs : 0, beat.isBusy === true ? LAG_HALF_LIFE_MS : 0);
  noteLag(signs, ms, now);
  if (beat.sequence > (signs.sequence ?? Infinity) + 1) {
    signs.gapBeforeAt = signs.gapAt;
    signs.gapAt = now;
  }
  signs.sequence = beat.sequence;
  signs.beatAt = now;
  signs.isHung = beat.commitHung;
}

/** The recent lag of the slave's process. This part of any delay is not blamed on its disk or network. */
export const lagMsOf = (signs: Signs, heartbeatMs: number, now: Instant): number =>
  Math.max(recentLagMs(signs, now), now - signs.beatAt - SILENT_BEATS * heartbeatMs);
