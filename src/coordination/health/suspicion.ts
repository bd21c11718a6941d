/** Guesses which slave is at fault when two cannot reach each other, and neither is known to be sick (protocol U2). */
import type { SlaveId } from '../../common/ids.ts';
import { after } from '../../common/time.ts';
import type { State } from '../state.ts';
import { LINK_DELAY_MS } from './symptoms.ts';

/** How long a slave that has just started may take to open its links. */
const STARTING_MS = 5_000;

/** A score for how likely `slave` is at fault. `other` is the slave at the other end of the link. */
export function suspicionOf({ sicknesses, sessions, now }: State, slave: SlaveId, other: SlaveId): number {
  const hasSlowLink = [...sicknesses.signs].some(([from, { report }]) =>
    report?.links.some(({ slave: to, delayMs }) => {
      const ends = [from, to];
      return delayMs > LINK_DELAY_MS && ends.includes(slave) && !ends.includes(other);
    }),
  );
  const isStarting = now < after(sessions.get(slave)?.since ?? now, STARTING_MS);
  return 2 * Number(hasSlowLink) + Number(isStarting);
}
