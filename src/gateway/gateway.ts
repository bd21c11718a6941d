/**
 * The gateway: accepts any key from any client and forwards the command to the slave that owns it. Each partition has a
 * "lane", a queue that keeps its commands in order (`lane.ts`). An open lane sends commands at once; a blocked lane
 * holds them, as during a failover. A "link" is a connection to a slave. A "reader" keeps one client's reads of a
 * partition at one replica.
 *
 *    commands ──► route ──► lane ──► link ──► send        (one write for each slave in a step)
 *                     └───► reader ──► read link ──► ask  (reads, where followers may answer them)
 *    replies  ──► link's queue ──► answer, or back into the lane
 *    view · link opened · tick ──► blocked lanes try again, overdue commands are answered
 *
 * The gateway's guarantees to each client:
 *   - Each command gets one reply, within the request timeout and some milliseconds, unless a slave is busy (B2).
 *   - Its commands to one partition take effect in the order in which they were sent, also through a failover.
 *   - A write takes effect at most once, however often it is resent. The client gets the write's result if any slave
 *     can report it before the timeout (E1 to E9).
 *   - Its reads of a partition never go back in time, and it reads its own writes, also where followers answer
 *     (`readers.ts`).
 *
 * Routing follows only the cluster view. A MOVED from a slave just causes a retry; the address in it is ignored. This
 * module knows nothing about sockets or RESP framing. All it knows about a command is its keys and whether it writes.
 *
 * Invariants
 *   1. Everything that a lane has in flight is on one link, in the order of the lane.
 *   2. An open lane has nothing queued, and its link is open.
 *   3. A blocked lane with queued commands has commands in flight, or a retry time, or no link to its owner. So it
 *      is never stuck: a tick, an opened link or a new view retries it.
 *   4. At most `commandsMax` commands are unanswered.
 *   5. No unanswered command has a deadline before `deadlineAt`.
 *   6. A client's unanswered commands to a partition are all in the lane, or all at one replica. In the latter case all
 *      are reads.
 */
import { EMPTY } from '../common/util/empty.ts';
import type { Partition, SlaveId } from '../common/ids.ts';
import { invariant, unreachable } from '../common/invariant.ts';
import { after, instant, type Instant, LONG_AGO } from '../common/time.ts';
import { ownerOf, type View } from '../common/view.ts';
import { isNotice } from '../redis/frontend/blocking/link-messages.ts';
import {
  block,
  breakLink,
  epochOf,
  lostPartition,
  onReply,
  ownerLink,
  tellHeard,
  tellOwner,
  tryOpen,
} from './lane.ts';
import { tellAgain } from './reply-acks.ts';
import { newMerge } from './scatter-gather/merge.ts';
import { sendBatch } from './batch-link.ts';
import { expireOverdue, noteSignOfLife } from './timeouts.ts';
import { breakReadLink, enterOrAsk, onReadLinkOpened, onReadReplies } from './readers.ts';
import { failure, TOO_MANY } from './refusal.ts';
import { isWrite, type Routed } from './routing.ts';
import { askAside, askOwner } from './snapshots.ts';
import {
  type Config,
  earlier,
  type Effect,
  type Form,
  type Forward,
  type InWave,
  isOfRing,
  type Lane,
  type Link,
  newForward,
  type LinkName,
  newLink,
  newState,
  queuedOf,
  type State,
} from './state.ts';
import { isWithdrawal, onWithdrawal, sweep, type Withdrawal } from './withdrawals.ts';

export type { Config, Effect, State } from './state.ts';
export { DEADLINE_GRAIN_MS } from './timeouts.ts';
export { COMMANDS_MAX, READERS_MAX } from './state.ts';
export { checkInvariants } from './invariants.ts';

export type Input =
  /** Commands of one client connection, in order. `client` must stay unique as long as the connection lives. */
  | {
      readonly kind: 'commands';
      readonly client: number;
      readonly commands: readonly Routed[];
      readonly inWave?: InWave;
      readonly now: Instant;
    }
  | Withdrawal
  /** A fire-and-forget command for the partition's owner. It bypasses the lane, and is dropped if no link is open. */
  | { readonly kind: 'tell'; readonly partition: Partition; readonly bytes: Buffer; readonly now: Instant }
  /** All commands behind one that has strayed have been given back, so the client's next ones may enter the lanes. */
  | { readonly kind: 'client-returned'; readonly client: number; readonly now: Instant }
  /** Complete replies as bytes, in the order in which the slave sent them. */
  | {
      readonly kind: 'replies';
      readonly slave: LinkName;
      readonly replies: readonly Buffer[];
      readonly now: Instant;
    }
  | { readonly kind: 'link-opened'; readonly slave: LinkName; readonly now: Instant }
  /** The last `unsent` commands were never handed to the socket. */
  | { readonly kind: 'link-closed'; readonly slave: LinkName; readonly unsent: number; readonly now: Instant }
  /** Events of the slave's read link. Reads may always be repeated, so `unsent` is not needed. */
  | { readonly kind: 'read-link-opened'; readonly slave: SlaveId; readonly now: Instant }
  | { readonly kind: 'read-link-closed'; readonly slave: SlaveId; readonly now: Instant }
  | {
      readonly kind: 'read-replies';
      readonly slave: SlaveId;
      readonly replies: readonly Buffer[];
      readonly now: Instant;
    }
  /** A new cluster view. `unavailable` holds the partitions that have no live, complete replica. */
  | {
      readonly kind: 'view';
      readonly view: View;
      readonly unavailable: ReadonlySet<Partition>;
      readonly now: Instant;
    }
  /**
   * `slackMs`: how much longer than usual slaves may take, because the hosts are overloaded. `busyAt`: when a slave was
   * last known to be busy with long work.
   */
  | {
      readonly kind: 'tick';
      readonly now: Instant;
      readonly slackMs?: number | undefined;
      readonly busyAt?: Instant | undefined;
    }
  /** The gateway is closing. Every unanswered command fails as if it had timed out. */
  | { readonly kind: 'stop'; readonly now: Instant };

export function init(config: Config): State {
  invariant(config.partitions >= 1, 'a cluster has a partition');
  invariant(config.requestTimeoutMs > 0, 'a client can wait');
  return newState(config);
}

export function step(state: State, input: Input): readonly Effect[] {
  if (isOfReadLink(input)) dispatchReadLink(state, input);
  else if (isWithdrawal(input)) onWithdrawal(state, input);
  else dispatch(state, input);
  return takeEffects(state);
}

/** The number of commands that are queued in lanes. (`state.live` counts these plus the commands in flight.) */
export function waitingOf({ troubled }: State): number {
  let waiting = 0;
  for (const lane of troubled) waiting += queuedOf(lane);
  return waiting;
}

/** When the next tick is needed, if nothing else happens first. */
export function wakeAt({ deadlineAt, retryAt, tellAt }: State): Instant | undefined {
  let due = deadlineAt;
  if (retryAt !== undefined) due = earlier(due, retryAt);
  return tellAt === undefined ? due : earlier(due, tellAt);
}

type ReadLinkInput = Extract<
  Input,
  { readonly kind: 'read-link-opened' | 'read-link-closed' | 'read-replies' }
>;

const isOfReadLink = (input: Input): input is ReadLinkInput =>
  input.kind === 'read-replies' || input.kind === 'read-link-opened' || input.kind === 'read-link-closed';

function dispatch(state: State, input: Exclude<Input, ReadLinkInput | Withdrawal>): void {
  switch (input.kind) {
    case 'commands':
      return onCommands(state, input);
    case 'tell':
      return tellOwner(state, input.partition, input.bytes, input.now);
    case 'client-returned':
      return void state.diverted.delete(input.client);
    case 'replies':
      return onReplies(state, input.slave, input.replies, input.now);
    case 'link-opened':
      return onLinkOpened(state, input.slave, input.now);
    case 'link-closed':
      return onLinkClosed(state, input);
    case 'view':
      return onView(state, input);
    case 'tick':
      return onTick(state, input);
    case 'stop':
      return onStop(state, input.now);
    default:
      return unreachable(input);
  }
}

function dispatchReadLink(state: State, input: ReadLinkInput): void {
  switch (input.kind) {
    case 'read-link-opened':
      return onReadLinkOpened(state, input.slave);
    case 'read-link-closed':
      return breakReadLink(state, input.slave, input.now);
    case 'read-replies':
      return onReadReplies(state, input.slave, input.replies, input.now);
    default:
      return unreachable(input);
  }
}

/** Answers all unanswered commands. */
function onStop(state: State, now: Instant): void {
  state.isStopping = true;
  state.busyAt = LONG_AGO;
  for (const link of state.links.values()) {
    link.isDoubted = true;
    link.heardAt = LONG_AGO;
  }
  expireOverdue(state, after(now, state.config.requestTimeoutMs));
}

function onCommands(state: State, { client, commands, inWave, now }: Input & { kind: 'commands' }): void {
  const deadline = after(now, state.config.requestTimeoutMs);
  state.deadlineAt ??= deadline;
  for (const command of commands) {
    const room = state.config.commandsMax - state.live;
    // A batch is always taken, since a refusal would say nothing about an earlier copy of it.
    if (command.kind !== 'batch' && room < (command.kind === 'split' ? command.parts.length : 1))
      refuseMore(state, command, client, inWave);
    else admit(state, command, { client, deadline, now, inWave });
  }
}

interface Arrival {
  readonly client: number;
  readonly deadline: Instant;
  readonly now: Instant;
  readonly inWave?: InWave;
}

function admit(state: State, command: Routed, { client, deadline, now, inWave }: Arrival): void {
  const { request } = command;
  switch (command.kind) {
    case 'single': {
      const { write, isWatch, isWait = false, isTransaction = isWait, isForOwner, bytes, scripts } = command;
      const order = {
        request,
        client,
        write,
        isWatch,
        isTransaction,
        isForOwner,
        deadline,
        bytes,
        scripts,
        inWave,
      };
      const lane = laneOf(state, command.partition);
      lane.hasWaits ||= isWait;
      const forward = newForward(order, lane, undefined);
      if (isWait) state.waits.set(client, forward);
      return enterOrAsk(state, lane, forward, now);
    }
    case 'split':
      return admitSplit(state, command, { client, deadline, now });
    case 'snapshot':
      return askOwner(state, command, { request, client, deadline, bytes: command.bytes });
    case 'batch':
      return sendBatch(state, command, { deadline, now });
    case 'part':
      return askAside(state, command.slave, {
        request,
        client,
        deadline,
        bytes: command.bytes,
        isInLine: command.isInLine,
      });
    default:
      return unreachable(command);
  }
}

function admitSplit(state: State, command: Routed & { kind: 'split' }, arrival: Arrival): void {
  const { request, write, form, parts } = command;
  const { client, deadline, now } = arrival;
  const whole = newForward({ request, client, write, deadline, bytes: EMPTY }, undefined, undefined);
  const lost = lostAmong(state, form, parts);
  if (lost !== undefined) {
    // Fail before sending any part, while the error still guarantees that nothing was done.
    finish(state, whole, lostPartition(lost));
    return;
  }
  const merge = newMerge(whole, form, parts.length);
  for (const { partition, bytes, places } of parts) {
    const lane = laneOf(state, partition);
    const order = {
      request,
      client,
      write,
      isForOwner: command.isForOwner ?? isOfRing(form),
      deadline,
      bytes,
    };
    const part = newForward(order, lane, merge);
    if (form.kind === 'values') merge.places.set(part, places);
    enterOrAsk(state, lane, part, now);
  }
}

/** Finds a lost partition that makes the command fail. A scan of all keys fails if any partition is lost (W6). */
function lostAmong(
  state: State,
  form: Form,
  parts: readonly { readonly partition: Partition }[],
): Partition | undefined {
  if (state.unavailable.size === 0) return undefined;
  if (isOfRing(form)) return [...state.unavailable][0];
  return parts.find(({ partition }) => state.unavailable.has(partition))?.partition;
}

function refuseMore(state: State, command: Routed, client: number, inWave: InWave): void {
  const refused = newForward(
    { request: command.request, client, write: isWrite(command), deadline: instant(0), bytes: EMPTY, inWave },
    command.kind === 'single' ? laneOf(state, command.partition) : undefined,
    undefined,
  );
  finish(state, refused, failure('TRYAGAIN', TOO_MANY));
}

/** Answers a command that was never counted in `live`. */
function finish(state: State, forward: Forward, raw: Buffer): void {
  forward.answered = true;
  forward.raw = raw;
  state.effects.push(forward);
}

function laneOf(state: State, partition: Partition): Lane {
  const lane = state.lanes[partition];
  invariant(lane !== undefined, () => `partition ${partition} is none of ours`);
  return lane;
}

function onReplies(state: State, slave: LinkName, replies: readonly Buffer[], now: Instant): void {
  const link = state.links.get(slave);
  if (link === undefined) return;
  noteSignOfLife(link, replies, now);
  for (const raw of replies) {
    if (isNotice(raw)) {
      state.effects.push({ kind: 'notice', raw });
      continue;
    }
    const forward = link.inflight.shift();
    if (forward === undefined) {
      // The reply belongs to no command, so later replies cannot be matched either.
      state.effects.push({ kind: 'drop', slave });
      return;
    }
    onReply(state, forward, raw, now);
  }
  tellHeard(state, now);
}

function onLinkOpened(state: State, slave: LinkName, now: Instant): void {
  const link = state.links.get(slave) ?? newLink(slave);
  invariant(!link.open && link.inflight.length === 0, () => `the link to ${slave} is opened twice`);
  link.open = true;
  link.heardAt = now;
  state.links.set(slave, link);
  for (const lane of state.troubled) tryOpen(state, lane, now);
}

function onLinkClosed(state: State, { slave, unsent, now }: Input & { kind: 'link-closed' }): void {
  const link = state.links.get(slave);
  if (link === undefined) return;
  loseWaits(
    state,
    (partition) => state.view !== undefined && ownerOf(state.view, partition)?.slave === slave,
  );
  breakLink(state, link, unsent, now);
  state.links.delete(slave);
}

function onView(state: State, { view, unavailable, now }: Input & { kind: 'view' }): void {
  invariant(view.configurations.length === state.config.partitions, 'the number of partitions never changes');
  loseWaits(
    state,
    (one) =>
      unavailable.has(one) || (state.view && ownerOf(state.view, one)?.slave) !== ownerOf(view, one)?.slave,
  );
  state.view = view;
  state.unavailable = unavailable;
  for (const lane of state.lanes) {
    lane.lost = unavailable.has(lane.partition);
    if (lane.lost) loseLane(state, lane);
    else if (ownerLink(state, lane) !== lane.link) loseOwner(state, lane, now);
    if (!lane.open && lane.epoch !== epochOf(state, lane)) {
      lane.retryAt = undefined;
      lane.pauses = 0;
    }
    if (!lane.open) tryOpen(state, lane, now);
  }
}

function loseWaits(state: State, isLost: (partition: Partition) => boolean): void {
  const lanes = state.lanes.filter(({ hasWaits, partition }) => hasWaits && isLost(partition));
  if (lanes.length > 0)
    state.effects.push({ kind: 'waits-lost', partitions: lanes.map(({ partition }) => partition) });
}

/** Handles a change of the partition's owner. */
function loseOwner(state: State, lane: Lane, now: Instant): void {
  tellAgain(state, lane, now);
  if (lane.open) block(state, lane);
}

function loseLane(state: State, lane: Lane): void {
  block(state, lane);
  const all = (): boolean => true;
  sweep(state, lane.returned, all);
  sweep(state, lane.waiting, all);
}

function onTick(state: State, { now, slackMs = 0, busyAt = LONG_AGO }: Input & { kind: 'tick' }): void {
  state.slackMs = slackMs;
  state.busyAt = busyAt;
  tellHeard(state, now);
  if (state.deadlineAt !== undefined && now >= state.deadlineAt) expireOverdue(state, now);
  if (state.retryAt === undefined || now < state.retryAt) return;
  state.retryAt = undefined;
  for (const lane of state.troubled) {
    tryOpen(state, lane, now);
    if (lane.retryAt !== undefined && !lane.open) state.retryAt = earlier(state.retryAt, lane.retryAt);
    if (lane.sent === 0 && queuedOf(lane) === 0) state.troubled.delete(lane);
  }
}

/** Returns the step's effects, with one write for each slave. */
function takeEffects(state: State): readonly Effect[] {
  const { effects } = state;
  for (const link of state.touched) effects.push({ kind: 'send', slave: link.slave, ...outgoingOf(link) });
  if (state.touched.length > 0) state.touched = [];
  for (const link of state.touchedReads)
    if (link.open) effects.push({ kind: 'ask', slave: link.slave, ...outgoingOf(link) });
  if (state.touchedReads.length > 0) state.touchedReads = [];
  state.effects = [];
  return effects;
}

function outgoingOf(link: Pick<Link, 'outgoing' | 'outgoingCommands'>): {
  readonly parts: readonly Buffer[];
  readonly commands: number;
} {
  const { outgoing: parts, outgoingCommands: commands } = link;
  link.outgoing = [];
  link.outgoingCommands = 0;
  return { parts, commands };
}
