/** Measurements of each slave's health. Only the resulting verdict (sick or healthy) goes into the metadata log. */
import type { SlaveId, StoreId } from '../../common/ids.ts';
import type { Sickness } from '../../common/message/health.ts';
import type { HealthReport } from '../../common/message/control.ts';
import { type Instant, LONG_AGO } from '../../common/time.ts';
import type { SlaveRecord } from '../../common/view.ts';
import type { Heartbeat } from '../../common/wire/datagram.ts';
import { LossyLinks } from './lossy-links.ts';

/** The health problems that are inferred from noisy measurements, unlike a full disk or damaged data, for example. */
export const MEASURED = ['udp', 'disk-slow', 'network', 'disk-hung'] as const satisfies readonly Sickness[];

export type Measured = (typeof MEASURED)[number];

export interface ClockSigns {
  /** How far the slave's monotonic clock is ahead of ours, estimated from the report with the shortest delay. */
  readonly skewMs: number;
  readonly at: Instant;
  /** How far the slave's system wall clock is ahead of its own monotonic clock. */
  readonly ownLeadMs: number;
  /** How far the slave's own estimate of the wall time, and its system clock, are ahead of our monotonic clock. */
  readonly leadMs: number;
  readonly systemLeadMs: number;
  /**
   * The offset of the slave's corrected wall time from our monotonic clock. Undefined unless a leader has corrected the
   * slave's clock.
   */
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
  /** The slave's event-loop counter, and when it last advanced. Not updated while the slave reports being busy. */
  loop: { readonly counter: number; readonly since: Instant };
  /** The longest recent delay of the slave's main loop. */
  lag: { readonly ms: number; readonly at: Instant };
  clock: ClockSigns | undefined;
  /**
   * Whether the slave was told to use the cluster's time instead of its own. Undefined until its clock is judged in
   * this session.
   */
  isOverruled: boolean | undefined;
  /** The accumulated duration of each symptom. It grows while the symptom is present, and shrinks otherwise. */
  readonly symptomsMs: Map<Measured, number>;
  slowLinkMs: number;
  linksMs: ReadonlyMap<SlaveId, number>;
  verdict: Measured | undefined;
  /** When a sick slave stopped showing symptoms. */
  wellSince: Instant | undefined;
  recoveredAt: Instant;
  relapses: number;
}

export interface Sicknesses {
  readonly signs: Map<SlaveId, Signs>;
  readonly lossyLinks: LossyLinks;
  judgedAt: Instant;
  /** The offset of the majority's wall time from our monotonic clock. Undefined until most slaves' clocks agree. */
  agreedLeadMs: number | undefined;
  /** When this server first and last found that UDP fails for most slaves, while TCP works (`heartbeat-loss.ts`). */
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

/** A slave's health measurements. They are created on first use, starting from the verdict in the metadata log. */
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

/** A slave's main loop counts as stalled once its counter has not advanced for this many heartbeat intervals. */
const STILL_BEATS = 1.5;

/** Silence beyond this many heartbeat intervals counts as process lag. Shorter silence may be one lost heartbeat. */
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
