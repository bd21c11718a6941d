/**
 * Which answers have arrived. A partition keeps those that may be all that is left of what they tell, such as the answer
 * to GETDEL, until the gateway says that it has them (protocol E10).
 *
 *     GETDEL 7 ──► "a"     GETDEL 8 ──► "b"     … a second later:   PIAZZA HEARD partition 8
 *
 * Answers come in the order of the numbers, unless something comes back to be sent again. So one number tells of all
 * before it. It must not tell of a write that may be sent again: its answer would be forgotten.
 *
 * Nobody waits for what a slave says to that. If it does not know the word, it keeps no such answers either.
 */
import { after, type Instant } from '../common/time.ts';
import { earlier, type Forward, type Lane, type State } from './state.ts';

/** Partitions are told once in this time, and sooner if they keep so many bytes of answers for nothing. */
const TELL_EVERY_MS = 1_000;
const UNTOLD_BYTES_MAX = 4 << 20;

/** What an answer costs there besides its bytes. */
const ANSWER_COST = 300;

const PLUS = 0x2b;
const O = 0x4f;
const K = 0x4b;

/** Any other answer may be kept, also a number or null: a script can answer anything for what it has taken. */
const isOk = (raw: Buffer): boolean => raw.length === 5 && raw[0] === PLUS && raw[1] === O && raw[2] === K;

/** A write is answered, and will not be sent again. To be called before anything that came back is sent again. */
export function noteHeard(state: State, { lane, number }: Forward, raw: Buffer, now: Instant): void {
  if (lane === undefined || number <= 0) return;
  if (lane.returned.length === 0) lane.heard = number;
  if (isOk(raw)) return;
  lane.kept = Math.max(lane.kept, number);
  state.untoldBytes += raw.length + ANSWER_COST;
  const isMuch = state.untoldBytes >= UNTOLD_BYTES_MAX;
  tellSoon(state, lane, isMuch ? now : after(now, TELL_EVERY_MS));
}

function tellSoon(state: State, lane: Lane, at: Instant): void {
  state.untold.add(lane);
  state.tellAt = earlier(state.tellAt, at);
}

/** The partition is told later, or once more: what it was told may be lost with a link or an owner. */
export function tellAgain(state: State, lane: Lane, now: Instant): void {
  if (lane.kept > 0 && !lane.lost) tellSoon(state, lane, after(now, TELL_EVERY_MS));
}

/** The lanes whose partitions are to be told now. */
export function takeUntold(state: State, now: Instant): readonly Lane[] {
  if (state.tellAt === undefined || now < state.tellAt) return [];
  const lanes = [...state.untold];
  state.untold.clear();
  state.untoldBytes = 0;
  state.tellAt = undefined;
  return lanes;
}

/** Up to which number nothing will be sent again. */
export const heardUpTo = ({ sent, returned, nextNumber, heard }: Lane): number =>
  sent === 0 && returned.length === 0 ? nextNumber - 1 : heard;
