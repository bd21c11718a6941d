/**
 * Derives from recent delays how much extra time ("slack") slaves get to answer while the hosts are overloaded.
 *
 *     s1   ──┤late├─────────┤late├──►     again and again: it is slow, and will be late again
 *     s2   ──────────┤ late ├───────►     at about the same time as others: they share a busy machine
 *     s3   ──────────────┤   late          alone, for the first time: it may be dead
 *
 * A single delay proves nothing, so slack requires two: both from the same slave, both from this server, or one each
 * from two slaves. Delays are forgotten after some seconds. The idea is from Lifeguard (Dadgar et al., 2018): a failure
 * detector that knows that everything is slow should not declare slow nodes dead.
 */
import type { SlaveId } from '../ids.ts';
import type { Instant } from '../time.ts';

/** The key under which this server's own delays are recorded. */
export const OURSELVES = undefined;
type Party = SlaveId | typeof OURSELVES;

interface Spell {
  readonly ms: number;
  readonly at: Instant;
}

/** The two longest recent delays of each slave and of this server, the longer first. */
export type Lateness = Map<Party, readonly Spell[]>;

/** Delays below this are ignored, since they also occur on an idle host. */
const LATE_MS_MIN = 100;
const LATE_MS_MAX = 1_500;
/** In this time a delay loses half of its weight. */
const HALF_LIFE_MS = 4_000;
/** The ratio of slack to observed delay. It is above 1 because the next delay may be longer than the last. */
const SLACK_PER_LATENESS = 4;

const weightOf = ({ ms, at }: Spell, now: Instant): number => ms * 2 ** ((at - now) / HALF_LIFE_MS);

export function noteLate(lateness: Lateness, party: Party, ms: number, now: Instant): void {
  if (ms < LATE_MS_MIN) return;
  const spells = [...(lateness.get(party) ?? []), { ms: Math.min(ms, LATE_MS_MAX), at: now }];
  spells.sort((a, b) => weightOf(b, now) - weightOf(a, now));
  lateness.set(party, spells.slice(0, 2));
}

/** Records a slack value as the two delays that would produce it, so that it decays like measured delays. */
export function noteSlack(lateness: Lateness, slackMs: number, now: Instant): void {
  noteLate(lateness, OURSELVES, slackMs / SLACK_PER_LATENESS, now);
  noteLate(lateness, OURSELVES, slackMs / SLACK_PER_LATENESS, now);
}

/**
 * How much longer than the failure timeout `slave` may be silent. If `slave` is omitted, returns the extra time allowed
 * for any reply.
 */
export function slackOf(lateness: Lateness, now: Instant, slave?: SlaveId): number {
  let worst = 0;
  let second = 0;
  for (const [party, spells] of lateness) {
    // Both of this server's own delays count: if it stalls repeatedly, it also receives all slaves' messages late.
    for (const spell of party === slave || party === OURSELVES ? spells : spells.slice(0, 1)) {
      const weight = weightOf(spell, now);
      if (weight > worst) [worst, second] = [weight, worst];
      else if (weight > second) second = weight;
    }
  }
  return second < LATE_MS_MIN ? 0 : SLACK_PER_LATENESS * second;
}
