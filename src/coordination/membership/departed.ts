/**
 * Removes dead slaves from the cluster's list of slaves, to keep the list bounded. When each kind is removed:
 *
 *     never held anything      a minute after its death
 *     holds nothing any more   a day after its death, or at once if the list is nearly full (oldest first)
 *     could bring data back    never: only an operator can forget it
 *     has a diverged history   never, since its directory may have the only copy of writes (N6)
 *
 * Containers with random names may come and go by the thousand, but slaves cannot decode a list of more than
 * `MEMBERS_MAX` slaves. A slave is removed only if `piazza-client forget` would be allowed to remove it.
 */
import type { SlaveId } from '../../common/ids.ts';
import { after, type Instant } from '../../common/time.ts';
import { MEMBERS_MAX } from '../../common/wire/configuration-check.ts';
import { isAwaitedBack } from './grace.ts';
import { part } from './operator.ts';
import { holdersNow, note, type State } from '../state.ts';
import { joined, named, phrase } from '../../common/text/phrase.ts';

const UNUSED_MS = 60_000;
const LONG_GONE_MS = 24 * 3_600_000;

/** How many entries in the list of slaves are kept free for new slaves. */
const ROOM = 100;

const LOOK_EVERY_MS = 1_000;

const NAMED_MAX = 8;

export function letDepartedGo(state: State): void {
  const { now, view, unused } = state;
  if (now < state.departedLookAt) return;
  state.departedLookAt = after(now, LOOK_EVERY_MS);
  const holders = holdersNow(state);
  for (const slave of unused) if (holders.has(slave) || !view.slaves.has(slave)) unused.delete(slave);
  const departed = [...view.slaves.values()]
    .filter(({ id, stage }) => stage === 'dead' && !holders.has(id) && !state.parting.has(id))
    .filter(({ id, hasOtherHistory = false }) => !isAwaitedBack(state.grace, id, now) && !hasOtherHistory)
    .map(({ id }) => ({ id, diedAt: diedAt(state, id) }))
    .sort((a, b) => a.diedAt - b.diedAt);
  const tooMany = view.slaves.size - state.parting.size - (MEMBERS_MAX - ROOM);
  const gone = departed.filter(
    ({ id, diedAt: since }, index) =>
      index < tooMany || now - since > (unused.has(id) ? UNUSED_MS : LONG_GONE_MS),
  );
  strike(
    state,
    gone.map(({ id }) => id),
  );
}

/** A slave that was dead before this start of the coordination server counts as dead since that start. */
const diedAt = ({ grace, startedAt }: State, slave: SlaveId): Instant =>
  grace.deaths.get(slave)?.lastAt ?? startedAt;

function strike(state: State, slaves: readonly SlaveId[]): void {
  if (slaves.length === 0) return;
  for (const slave of slaves) part(state, slave, () => undefined);
  const names = joined(slaves.slice(0, NAMED_MAX).map(named));
  const more = slaves.length > NAMED_MAX ? ` and ${slaves.length - NAMED_MAX} more` : '';
  const what = slaves.length === 1 ? '1 dead slave' : `${slaves.length} dead slaves`;
  state.continuations.push(() =>
    note(state, 'forgotten', phrase`forgot ${what} whose data is not needed: ${names}${more}`),
  );
}
