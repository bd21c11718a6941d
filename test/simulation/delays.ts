/**
 * The delays that keep candidates apart (J9, R7). They make rivals rare, and so would hide a broken rule of safety. Seeds
 * therefore shorten them, also to zero, for as long as there are faults. Healing is judged with those of production.
 */
import { ELECTION_DELAYS, type ElectionDelays } from '../../src/coordination/election/election-timer.ts';
import { LIMITS, type Limits } from '../../src/slave/limits.ts';
import { World } from './world.ts';

export type Delays = ElectionDelays & Pick<Limits, 'staggerShare'>;

export const USUAL_DELAYS: Delays = { ...ELECTION_DELAYS, staggerShare: LIMITS.staggerShare };

/** Delays have a random stream of their own, so that they change nothing else that a seed draws. */
const DELAYS_SEED = 0xaeed_0000;

const FACTORS = [0, 0, 0.1, 1, 1];

export function delaysOf(seed: number): Delays {
  const world = new World(seed + DELAYS_SEED);
  const draw = (name: keyof Delays): number => USUAL_DELAYS[name] * world.pick(FACTORS);
  return {
    turnMs: draw('turnMs'),
    leastMs: draw('leastMs'),
    candidateMs: draw('candidateMs'),
    staggerShare: draw('staggerShare'),
  };
}

/** A slave's limits, which follow later changes of `delays`. */
export const withDelays = (limits: Limits, delays: Delays): Limits => ({
  ...limits,
  get staggerShare() {
    return delays.staggerShare;
  },
});
