/**
 * Request timeouts: a command that has no reply after the request timeout is answered with an error.
 *
 *    arrived ───── requestTimeout ─────► answered; in flight it leaves a tombstone ── requestTimeout ──► link closed
 *
 * A queued command gets its last refusal, or CLUSTERDOWN, since it had no effect. A read in flight gets CLUSTERDOWN
 * too, but a write in flight gets UNCERTAIN. A command that times out in flight stays in its link's queue as a
 * "tombstone", which absorbs the late reply.
 *
 * Finding overdue commands means scanning all commands, so there is no timer per deadline: `deadlineAt` says when the
 * next scan is due. No command times out while a slave is busy, nor for one request timeout afterwards (B2).
 */
import { decodeNotice, isNotice } from '../redis/frontend/blocking/link-messages.ts';
import { extended } from '../common/busy.ts';
import type { Deque } from '../common/util/deque.ts';
import { after, type Instant, later } from '../common/time.ts';
import { expire, giveUp, isOver, overdueAt } from './lane.ts';
import { expireReadLinks } from './readers.ts';
import { earlier, type Forward, type Link, type State } from './state.ts';

/** The minimum time between two scans, so that a burst of deadlines costs one scan instead of a thousand. */
export const DEADLINE_GRAIN_MS = 10;

/** A slave repeats its requests for the catalog even if no command reaches it, so they must not postpone timeouts. */
export function noteSignOfLife(link: Link, received: readonly Buffer[], now: Instant): void {
  if (received.length > 0 && received.every(isPeriodicNotice)) return;
  link.heardAt = now;
  link.isDoubted = false;
}

const isPeriodicNotice = (raw: Buffer): boolean => isNotice(raw) && decodeNotice(raw)?.kind === 'catalog';

export function expireOverdue(state: State, now: Instant): void {
  // Read links come first, because reads that time out at a follower are moved to the queues that are checked below.
  let next = expireReadLinks(state, now);
  for (const lane of state.troubled) {
    // Queued commands wait behind those in flight, so they do not expire while the slave keeps answering. Refusals do
    // not count as progress.
    const isRefused = lane.refused || lane.pauses > 0;
    if (lane.sent > 0 && !isRefused && lane.link !== undefined)
      lane.drainingAt = later(lane.drainingAt, lane.link.heardAt);
    for (const queue of [lane.returned, lane.waiting]) next = expireQueue(state, queue, next, now);
  }
  for (const link of state.links.values()) next = expireInflight(state, link, next, now);
  state.deadlineAt = next === undefined ? undefined : later(next, after(now, DEADLINE_GRAIN_MS));
}

/** Fails a queue's overdue commands. The queue is in deadline order, so only its head needs checking. */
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
 * Fails a link's overdue commands. All must be checked: they are not in deadline order, because a command that was
 * queued is sent after younger ones. If a tombstone is still there after a second timeout, the link is closed, so that
 * commands do not pile up at a stuck slave.
 *
 * A slave replies in command order, so a slave that keeps replying is busy but not stuck. Commands therefore time out
 * only if the whole link is silent.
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
