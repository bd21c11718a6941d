/**
 * Overdue commands: after the request timeout every command is answered, whatever happens later.
 *
 *    arrived ───── requestTimeout ─────► answered; in flight it leaves a tombstone ───── the same again ─────► drop
 *
 * A waiting command gets its last refusal, or CLUSTERDOWN, since nothing was done. The same is true of a read in
 * flight, but a write in flight is UNCERTAIN. A search for overdue commands looks at all commands, so it does not run
 * for each deadline: `deadlineAt` says when the next search is due. No command is overdue while a slave is busy, nor
 * for a timeout after that (B2).
 */
import { extended } from '../common/busy.ts';
import type { Deque } from '../common/util/deque.ts';
import { after, type Instant, later } from '../common/time.ts';
import { expire, giveUp, isOver, overdueAt } from './lane.ts';
import { expireReadLinks } from './readers.ts';
import { earlier, type Forward, type Link, PAUSE_MIN_MS, type State } from './state.ts';

/** The least time between two searches, so that a burst of deadlines costs one search instead of a thousand. */
export const DEADLINE_GRAIN_MS = 10;

export function expireOverdue(state: State, now: Instant): void {
  // First, because reads at a silent follower are passed on to the lanes.
  let next = expireReadLinks(state, now);
  for (const lane of state.troubled) {
    // Queued commands wait behind those in flight, so they do not expire while the slave keeps answering. Refusals do
    // not count as progress.
    const isRefused = lane.refused || lane.pauseMs > PAUSE_MIN_MS;
    if (lane.sent > 0 && !isRefused && lane.link !== undefined)
      lane.drainingAt = later(lane.drainingAt, lane.link.heardAt);
    for (const queue of [lane.returned, lane.waiting]) next = expireQueue(state, queue, next, now);
  }
  for (const link of state.links.values()) next = expireInflight(state, link, next, now);
  state.deadlineAt = next === undefined ? undefined : later(next, after(now, DEADLINE_GRAIN_MS));
}

/** A queue is in the order of arrival, and so are the deadlines. So only the first command can be overdue. */
function expireQueue(
  state: State,
  queue: Deque<Forward>,
  next: Instant | undefined,
  now: Instant,
): Instant | undefined {
  for (let front = queue.at(0); front !== undefined; front = queue.at(0)) {
    if (!isOver(state, front, now)) return earlier(next, overdueAt(state, front));
    queue.shift();
    giveUp(state, front);
  }
  return next;
}

/**
 * Commands in flight are not in the order of their deadlines, because one that waited in a lane is sent after younger
 * ones. If a tombstone is still there after another timeout, the link is closed: a stuck slave must not be sent more
 * and more.
 *
 * A slave answers in the order of the commands. If it goes on answering, it is busy but not stuck, and each answer
 * brings it closer to the next command. So only silence counts.
 */
function expireInflight(
  state: State,
  link: Link,
  soonest: Instant | undefined,
  now: Instant,
): Instant | undefined {
  if (link.inflight.length === 0) return soonest;
  const { requestTimeoutMs } = state.config;
  const silentAt = extended(
    after(link.heardAt, requestTimeoutMs + state.slackMs),
    after(state.busyAt, requestTimeoutMs),
  );
  if (now < silentAt) return earlier(soonest, silentAt);
  // This event loop may have been stalled, with replies still unread. So check once more before expiring commands.
  if (!link.isDoubted) {
    link.isDoubted = true;
    return earlier(soonest, after(now, DEADLINE_GRAIN_MS));
  }
  let next = soonest;
  let stuck = false;
  for (let place = 0; place < link.inflight.length; place += 1) {
    const forward = link.inflight.at(place);
    if (forward === undefined) break;
    if (now >= forward.deadline && !forward.answered) expire(state, forward);
    const since = later(forward.deadline, silentAt);
    const end = forward.answered ? after(since, requestTimeoutMs) : forward.deadline;
    if (now >= end) stuck = true;
    else next = earlier(next, end);
  }
  if (stuck) state.effects.push({ kind: 'drop', slave: link.slave });
  return next;
}
