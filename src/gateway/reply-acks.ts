/**
 * Acknowledges replies, so that slaves can drop them from their reply caches. A reply may be the only remaining copy of
 * its data, as with GETDEL, so a partition caches such replies until the gateway acknowledges them (protocol E10).
 *
 *     GETDEL 7 ──► "a"     GETDEL 8 ──► "b"     … a second later:   PIAZZA HEARD partition 8
 *
 * Replies arrive in sequence-number order, unless a write must be resent, so acknowledgements are cumulative. An
 * acknowledgement must not cover a write that may be resent, because the slave would drop that write's reply.
 *
 * The reply to HEARD is ignored.
 */
import { after, type Instant } from '../common/time.ts';
import { earlier, type Forward, type Lane, type State } from './state.ts';

/** Replies are acknowledged at this interval, or as soon as they amount to `UNTOLD_BYTES_MAX`. */
const TELL_EVERY_MS = 1_000;
const UNTOLD_BYTES_MAX = 4 << 20;

/** The overhead of a cached reply at the slave, in bytes. */
const REPLY_COST = 300;

const PLUS = 0x2b;
const O = 0x4f;
const K = 0x4b;

/**
 * OK is the only reply that needs no acknowledgement. The slave may cache any other, even a number or null, since a
 * script can return deleted data in any form.
 */
const isOk = (raw: Buffer): boolean => raw.length === 5 && raw[0] === PLUS && raw[1] === O && raw[2] === K;

/**
 * Records that a write is answered, and will not be resent. Its lane (the partition's command queue) may have earlier
 * writes that await a retry, in `returned`. Call this before they are resent, so that they are not acknowledged too.
 */
export function noteHeard(state: State, { lane, number }: Forward, raw: Buffer, now: Instant): void {
  if (lane === undefined || number <= 0) return;
  if (lane.returned.length === 0) lane.heard = number;
  if (isOk(raw)) return;
  lane.kept = Math.max(lane.kept, number);
  state.untoldBytes += raw.length + REPLY_COST;
  const isMuch = state.untoldBytes >= UNTOLD_BYTES_MAX;
  tellSoon(state, lane, isMuch ? now : after(now, TELL_EVERY_MS));
}

function tellSoon(state: State, lane: Lane, at: Instant): void {
  state.untold.add(lane);
  state.tellAt = earlier(state.tellAt, at);
}

/**
 * Schedules another acknowledgement. The last one may not have been sent, or may have been lost when a link broke or
 * the owner changed.
 */
export function tellAgain(state: State, lane: Lane, now: Instant): void {
  if (lane.kept > 0 && !lane.lost) tellSoon(state, lane, after(now, TELL_EVERY_MS));
}

/** Removes and returns the lanes whose acknowledgement is due. */
export function takeUntold(state: State, now: Instant): readonly Lane[] {
  if (state.tellAt === undefined || now < state.tellAt) return [];
  const lanes = [...state.untold];
  state.untold.clear();
  state.untoldBytes = 0;
  state.tellAt = undefined;
  return lanes;
}

/** The sequence number up to which no write will be resent. */
export const heardUpTo = ({ sent, returned, nextNumber, heard }: Lane): number =>
  sent === 0 && returned.length === 0 ? nextNumber - 1 : heard;
