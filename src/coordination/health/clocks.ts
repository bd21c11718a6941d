/**
 * Compares the slaves' wall clocks, and sends the correct time to a slave whose clock disagrees (protocol U7).
 *
 *     most slaves agree ─► their time is the reference, even if some of them leave later
 *     no majority yet ───► owners keep their clocks, which their partitions already use. Other slaves follow the
 *                          earliest clock, since a slow clock expires no key early. For a slave that was already
 *                          corrected, the corrected time is used
 *
 * Each wall time is stored as an offset ("lead") from this server's monotonic clock, so this server's own wall clock
 * does not matter.
 */
import type { HealthReport } from '../../common/message/control.ts';
import type { SlaveRecord } from '../../common/view.ts';
import { sendTo, type State } from '../state.ts';
import { type ClockSigns, type Signs, signsOf } from './signs.ts';

/**
 * The largest difference at which two clocks still count as agreeing. NTP keeps clocks far closer, but a slave's first
 * report may be a second late on a busy host.
 */
const AGREED_MS = 2_000;

/** The maximum drift between two monotonic clocks, as a fraction of the elapsed time. */
const DRIFT_SHARE = 0.001;

const STEP_MS = 100;

const agree = (aMs: number, bMs: number): boolean => Math.abs(aMs - bMs) <= AGREED_MS;

export function hearClock(state: State, record: SlaveRecord, report: HealthReport): void {
  const { sicknesses, now } = state;
  const signs = signsOf(sicknesses, record);
  const before = signs.clock;
  const ownLeadMs = report.systemWallMs - report.atMs;
  // If the offset between the slave's wall clock and its monotonic clock has jumped, the monotonic clock may have stood
  // still during a suspend. The earlier estimate of its skew is then discarded.
  const isSteady = before !== undefined && Math.abs(ownLeadMs - before.ownLeadMs) < STEP_MS;
  const knownMs = isSteady ? before.skewMs - DRIFT_SHARE * (now - before.at) : -Infinity;
  const skewMs = Math.max(report.atMs - now, knownMs);
  const leadMs = report.wallMs - report.atMs + skewMs;
  const toldLeadMs = report.toldWallMs === undefined ? undefined : report.toldWallMs - report.atMs + skewMs;
  const clock = { skewMs, at: now, ownLeadMs, leadMs, systemLeadMs: ownLeadMs + skewMs, toldLeadMs };
  signs.clock = clock;
  const { agreedLeadMs } = sicknesses;
  // Fast path: a clock that still agrees needs no comparison with all slaves.
  if (agreedLeadMs !== undefined && signs.isOverruled === false && isRight(clock, agreedLeadMs)) return;
  compare(state, record);
}

const isRight = (clock: ClockSigns, leadMs: number): boolean =>
  agree(clock.leadMs, leadMs) && agree(clock.systemLeadMs, leadMs);

/**
 * Compares all slaves' clocks, and notifies each slave whose clock has become wrong or right again. `reporter` is also
 * sent the correct time again if its corrected clock has drifted.
 */
function compare(state: State, reporter: SlaveRecord): void {
  const { sicknesses, now } = state;
  const known = knownClocksOf(state);
  sicknesses.agreedLeadMs = majorityOf(
    known.map(({ leadMs }) => leadMs),
    sicknesses.agreedLeadMs,
  );
  const unsuspected = known.filter(
    ({ record, toldLeadMs }) => record.sick !== 'clock' || toldLeadMs !== undefined,
  );
  const owners =
    sicknesses.agreedLeadMs === undefined ? unsuspected.filter(({ record }) => isOwner(state, record)) : [];
  const leadMs =
    sicknesses.agreedLeadMs ??
    Math.min(...(owners.length > 0 ? owners : unsuspected).map((one) => one.toldLeadMs ?? one.leadMs));
  // Every connected slave has a clock that is known to be wrong, so there is no reference.
  if (leadMs === Infinity) return;
  for (const one of known) {
    const { record, signs } = one;
    const isOverruled = !isRight(one, leadMs) && (wasOverruled(signs) || !owners.includes(one));
    const isNews = isOverruled !== signs.isOverruled;
    if (!isNews && !(record === reporter && isAdrift(signs, leadMs))) continue;
    signs.isOverruled = isOverruled;
    sendTo(state, record.id, { kind: 'clock', wallMs: isOverruled ? now + leadMs : undefined });
  }
}

const knownClocksOf = (state: State): readonly (ClockSigns & { record: SlaveRecord; signs: Signs })[] =>
  [...state.view.slaves.values()].flatMap((record) => {
    const signs = signsOf(state.sicknesses, record);
    return signs.clock !== undefined && state.sessions.has(record.id)
      ? [{ record, signs, ...signs.clock }]
      : [];
  });

const wasOverruled = ({ isOverruled, clock }: Signs): boolean =>
  isOverruled === true || clock?.toldLeadMs !== undefined;

/**
 * Whether a slave with a corrected clock has drifted enough to be sent the time again. Small differences are ignored,
 * because each correction arrives late, and repeated corrections would set the clock further and further back.
 */
const isAdrift = ({ isOverruled, clock }: Signs, leadMs: number): boolean =>
  isOverruled === true && Math.abs((clock?.toldLeadMs ?? Infinity) - leadMs) >= STEP_MS;

const isOwner = ({ view }: State, { id, boot }: SlaveRecord): boolean =>
  view.configurations.some(
    ({ members, ownerNonce }) => members[0]?.slave === id && ownerNonce === boot.nonce,
  );

/**
 * Call this when a slave registers. Its clocks may have stopped meanwhile, so they are compared again, and the slave is
 * sent a new verdict.
 */
export function forgetClock({ sicknesses }: State, record: SlaveRecord): void {
  const signs = signsOf(sicknesses, record);
  signs.clock = signs.isOverruled = undefined;
}

/**
 * The time on which a majority of clocks, and at least two, agree. Without a majority, the time of any clock that
 * agrees with the previous result, `before`.
 */
function majorityOf(leadsMs: readonly number[], before: number | undefined): number | undefined {
  const median = [...leadsMs].sort((a, b) => a - b)[Math.floor((leadsMs.length - 1) / 2)] ?? 0;
  const agreeing = leadsMs.filter((ms) => agree(ms, median)).length;
  if (agreeing >= 2 && 2 * agreeing > leadsMs.length) return median;
  return before === undefined ? undefined : leadsMs.find((ms) => agree(ms, before));
}

/**
 * Whether the slave's clock disagrees with the majority; undefined if unknown. A clock jump that the slave itself
 * ignores (W4) does not count. Nor does one that most system clocks have made, which slaves accept at different times.
 */
export function isClockWrong(state: State, record: SlaveRecord): boolean | undefined {
  const { sicknesses } = state;
  const { clock, isOverruled } = signsOf(sicknesses, record);
  const { agreedLeadMs } = sicknesses;
  if (clock === undefined || isOverruled === undefined) return undefined;
  if (!isOverruled) return false;
  if (agreedLeadMs === undefined) return undefined;
  if (agree(clock.leadMs, agreedLeadMs)) return false;
  const systemLeadMs = majorityOf(
    knownClocksOf(state).map((one) => one.systemLeadMs),
    undefined,
  );
  return systemLeadMs !== undefined && agree(clock.systemLeadMs, systemLeadMs) ? undefined : true;
}
