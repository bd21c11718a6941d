/**
 * Lateness: how much more time slaves get to answer because the machines are busy.
 *
 *     s1   ──┤late├─────────┤late├──►     again and again: it is slow, and will be late again
 *     s2   ──────────┤ late ├───────►     at about the same time as others: they share a busy machine
 *     s3   ──────────────┤   late          alone, for the first time: it may be dead
 *
 * A single delay proves nothing, so two are needed: two of the same slave, two of this server, or one each of two
 * slaves. Delays are forgotten after some seconds. The idea is from Lifeguard (Dadgar et al., 2018): a failure detector
 * that knows that everything is slow should not declare slaves dead for it.
 */
import type { SlaveId } from '../ids.ts';
import type { Instant } from '../time.ts';

/** Stands for this server itself. */
export const OURSELVES = undefined;
type Party = SlaveId | typeof OURSELVES;

interface Spell {
  readonly ms: number;
  readonly at: Instant;
}

/** The two longest delays of each party, the longer first. */
export type Lateness = Map<Party, readonly Spell[]>;

/** Shorter delays are normal on a quiet machine, too. */
const LATE_MS_MIN = 100;
const LATE_MS_MAX = 1_500;
/** In this time a delay loses half of its weight. */
const HALF_LIFE_MS = 4_000;
/** The next delay may be longer than the last, so the extra time is this multiple of it. */
const SLACK_PER_LATENESS = 4;

const weightOf = ({ ms, at }: Spell, now: Instant): number => ms * 2 ** ((at - now) / HALF_LIFE_MS);

export function noteLate(lateness: Lateness, party: Party, ms: number, now: Instant): void {
  if (ms < LATE_MS_MIN) return;
  const spells = [...(lateness.get(party) ?? []), { ms: Math.min(ms, LATE_MS_MAX), at: now }];
  spells.sort((a, b) => weightOf(b, now) - weightOf(a, now));
  lateness.set(party, spells.slice(0, 2));
}

/** Records a slack as the delays that would cause it, so that it decays as they would. */
export function noteSlack(lateness: Lateness, slackMs: number, now: Instant): void {
  noteLate(lateness, OURSELVES, slackMs / SLACK_PER_LATENESS, now);
  noteLate(lateness, OURSELVES, slackMs / SLACK_PER_LATENESS, now);
}

/**
 * How much longer than the failure timeout this slave may be silent. Without a slave: how much longer any answer may
 * take.
 */
export function slackOf(lateness: Lateness, now: Instant, slave?: SlaveId): number {
  let worst = 0;
  let second = 0;
  for (const [party, spells] of lateness) {
    // If this server itself is late again and again, everything that it hears from slaves is late, too.
    for (const spell of party === slave || party === OURSELVES ? spells : spells.slice(0, 1)) {
      const weight = weightOf(spell, now);
      if (weight > worst) [worst, second] = [weight, worst];
      else if (weight > second) second = weight;
    }
  }
  return second < LATE_MS_MIN ? 0 : SLACK_PER_LATENESS * second;
}
