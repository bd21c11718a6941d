/**
 * Makes a step's log entries and changes one commit of the WAL, and decides when that commit starts.
 *
 * A commit group reaches all slaves at once, so each is about to get its predecessor's entries as well as its own. The
 * owner's commit therefore waits for them, and both share a flush. It waits only for a batch of some size, at a slave
 * that has followed since its last wait, and only until a follower has acknowledged, or for `WAIT_MS_MAX` (I19).
 *
 * Invariants
 *   1. To the rest of the slave, a waiting commit is under way, as on a slow disk.
 *   2. No commit of the tables starts while a commit of the log waits, so the log is never behind the tables.
 */
import { addAll } from '../../common/util/add-to.ts';
import { after, type Instant } from '../../common/time.ts';
import { addRecord } from '../log/record-log.ts';
import { isAboutLeases, type PeerMessage } from '../peers/messages.ts';
import { type Arrival, type Effect, type Input, markedOf, type State } from '../state.ts';

/** The longest wait for a predecessor's entries. If none come, a slow disk loses this much, and not a whole flush. */
const WAIT_MS_MAX = 2;

/** Fewer requests are hardly part of a commit group. */
const REQUESTS_MIN = 4;

/** Returns the commit that is to start now. `isUrgent` is true if the step has commits of the tables. */
export function logCommitOf(state: State, input: Input, isUrgent: boolean): Effect | undefined {
  const { out, now } = state.host;
  const mayWait = !isUrgent && out.changes.length === 0 && !endsWait(input);
  if (out.changes.length > 0 || out.logItems.length > 0 || out.continuations.length > 0)
    addStep(state, mayWait ? deadlineOf(state, input) : now);
  const commit = state.waitingCommit;
  if (commit === undefined || (mayWait && now < commit.until)) return undefined;
  state.waitingCommit = undefined;
  return { kind: 'commit', store: 'log', changes: commit.changes };
}

/** Moves the step's output from the outbox to the waiting commit, or to a new one. */
function addStep(state: State, until: Instant): void {
  const { out, now } = state.host;
  const { changes, continuations } = out;
  if (out.logItems.length > 0) state.health.loggedAt = now;
  if (state.commitMarks.isDue(now)) state.commitMarks.add(markedOf(state), now, changes);
  addRecord(state.records, out.logItems, changes);
  out.changes = [];
  out.logItems = [];
  out.continuations = [];
  if (state.waitingCommit === undefined) {
    state.waitingCommit = { changes, continuations, until };
    state.underWay.push(continuations);
    state.host.commitsUnderWay += 1;
  } else {
    addAll(state.waitingCommit.changes, changes);
    addAll(state.waitingCommit.continuations, continuations);
  }
}

/** Until when a commit that begins with this input may wait. */
function deadlineOf(state: State, input: Input): Instant {
  const isLikelyShared =
    state.hasFollowed &&
    state.view?.settings.replication === 'successor' &&
    requestsIn(input) >= REQUESTS_MIN;
  if (!isLikelyShared) return state.host.now;
  state.hasFollowed = false;
  return after(state.host.now, WAIT_MS_MAX);
}

function requestsIn(input: Input | Arrival): number {
  if (input.kind === 'turn') return input.inputs.reduce((sum, arrival) => sum + requestsIn(arrival), 0);
  return input.kind === 'requests' ? input.requests.length : 0;
}

/** Only clients' requests, and messages that need no disk, leave a commit waiting. */
function endsWait(input: Input | Arrival): boolean {
  if (input.kind === 'turn') return input.inputs.some(endsWait);
  return input.kind === 'peer' ? !input.messages.every(needsNoDisk) : input.kind !== 'requests';
}

const needsNoDisk = (message: PeerMessage): boolean => message.kind === 'commit' || isAboutLeases(message);
