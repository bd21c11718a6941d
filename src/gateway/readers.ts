/**
 * Readers: where each client's reads of a partition go if followers may answer them (`--read-from any`).
 *
 *                     ┌── a member, by turns ──► A REPLICA ── write · refusal · link closed · silence ──┐
 *    a client's first read of a partition                                                              ▼
 *                     └── or its first command is for the owner only ───────────────────────────► AT THE OWNER
 *
 * A *reader* represents one client's reads of one partition. These reads all go to the same replica, so the client
 * never sees data go back in time. Moving from a follower to the owner is safe, since a follower shows only committed
 * data. Moving back could return older data, so a reader stays at the owner until its connection closes. The exception
 * is a replication protocol whose follower reads are linearizable: there a reader returns to a follower as soon as it
 * has no unanswered commands at the owner.
 *
 * When a reader moves to the owner, its unanswered reads are resent there. They enter the partition's lane (its queue
 * to the owner) in order, before any later command, and the follower's late replies are ignored. Repeating a read does
 * no harm. So a client's commands to one partition keep their order, and the client reads its own writes.
 *
 * Reads at followers use separate links.
 */
import type { Partition, SlaveId } from '../common/ids.ts';
import { invariant } from '../common/invariant.ts';
import { after, type Instant } from '../common/time.ts';
import { answer, enter, giveUp, reenter } from './lane.ts';
import { refusalOf } from './refusal.ts';
import { textsFor } from './sent-scripts.ts';
import {
  type FollowerRead,
  AT_OWNERS,
  earlier,
  type Forward,
  type Lane,
  newLink,
  type Reader,
  type ReadLink,
  type State,
} from './state.ts';

/** A follower gets half of a command's time to answer. The other half is left for the owner, long enough for a failover. */
const FOLLOWER_TIME_SHARE = 0.5;

/** How long to wait before retrying a follower that refused or disconnected. Most failovers take less time. */
const REST_MS = 1_000;

/** Sends a command, or a part of one, to the follower where its client reads, or into its lane. */
export function enterOrAsk(state: State, lane: Lane, forward: Forward, now: Instant): void {
  const reader = state.config.readFrom === 'any' ? readerOf(state, forward.client, lane, now) : undefined;
  if (reader !== undefined) goBack(state, reader, now);
  if (reader?.link?.open === true && !forward.isForOwner)
    return ask(state, reader.link, { reader, forward }, now);
  if (reader !== undefined) {
    moveToOwner(state, reader, now);
    stayFor(reader, forward);
  }
  enter(state, lane, forward, now);
}

/** Pins the reader to the owner until this command is answered, so that later reads cannot overtake the command. */
function stayFor(reader: Reader, forward: Forward): void {
  forward.reader = reader;
  reader.atOwner += 1;
}

function goBack(state: State, reader: Reader, now: Instant): void {
  const mayGo = state.config.areFollowersStrong && reader.link === undefined && reader.atOwner === 0;
  if (mayGo && now >= reader.backAt) reader.link = chooseLink(state, reader.turn, reader.lane);
}

/** Moves a reader whose follower has refused a read to the owner, for at least `REST_MS`. */
function leaveCopy(state: State, reader: Reader, now: Instant): void {
  reader.backAt = after(now, REST_MS);
  moveToOwner(state, reader, now);
}

/** Finds or creates the client's reader for this partition. Returns undefined if the client reads only from owners. */
function readerOf(state: State, client: number, lane: Lane, now: Instant): Reader | undefined {
  const places = state.readers.get(client) ?? new Map<Partition, Reader>();
  if (places === AT_OWNERS) return undefined;
  const known = places.get(lane.partition);
  if (known !== undefined) return known;
  if (state.readersCount >= state.config.readersMax) {
    crowdOut(state, client, places, now);
    return undefined;
  }
  const turn = places.values().next().value?.turn ?? (state.readerTurns += 1);
  const reader: Reader = {
    lane,
    turn,
    link: chooseLink(state, turn, lane),
    atOwner: 0,
    backAt: now,
    sent: 0,
  };
  state.readers.set(client, places.set(lane.partition, reader));
  state.readersCount += 1;
  return reader;
}

/** Call this when a client reaches owners outside the lanes. A follower that lags could then take it back in time. */
export function stayAtOwners(state: State, client: number, now: Instant): void {
  if (state.config.readFrom === 'owner' || state.config.areFollowersStrong || client < 0) return;
  const places = state.readers.get(client) ?? new Map<Partition, Reader>();
  if (places !== AT_OWNERS) crowdOut(state, client, places, now);
}

/** Makes the client read only from owners from now on, as when the limit on readers is reached. */
function crowdOut(state: State, client: number, places: ReadonlyMap<Partition, Reader>, now: Instant): void {
  for (const reader of places.values()) moveToOwner(state, reader, now);
  state.readersCount -= places.size;
  state.readers.set(client, AT_OWNERS);
}

/**
 * Chooses the replica that a client reads from: the slave in this process if possible, otherwise round-robin by client
 * and partition. Returns undefined for the owner.
 */
function chooseLink(state: State, turn: number, lane: Lane): ReadLink | undefined {
  const { near } = state.config;
  const members = state.view?.configurations[lane.partition]?.members ?? [];
  const place = members.findIndex(({ slave }) => slave === near);
  if (place === 0) return undefined;
  const nearest = near === undefined || place < 0 ? undefined : state.readLinks.get(near);
  if (nearest !== undefined) return nearest;
  const links = members.slice(1).flatMap(({ slave }) => state.readLinks.get(slave) ?? []);
  return [undefined, ...links][(turn + lane.partition) % (links.length + 1)];
}

interface Question {
  readonly reader: Reader;
  readonly forward: Forward;
}

function ask(state: State, link: ReadLink, { reader, forward }: Question, now: Instant): void {
  invariant(!forward.write, 'a follower is asked nothing but reads');
  const until = after(now, state.config.requestTimeoutMs * FOLLOWER_TIME_SHARE);
  if (link.outgoingCommands === 0) state.touchedReads.push(link);
  for (const text of textsFor(link, forward.scripts, state.config.largeBytes))
    put(link, text, { reader, forward: undefined, until });
  put(link, forward.bytes, { reader, forward, until });
  reader.sent += 1;
  state.live += 1;
  state.deadlineAt = earlier(state.deadlineAt, until);
}

function put(link: ReadLink, bytes: Buffer, asked: FollowerRead): void {
  link.outgoing.push(bytes);
  link.outgoingCommands += 1;
  link.inflight.push(asked);
}

function moveToOwner(state: State, reader: Reader, now: Instant): void {
  const { link } = reader;
  reader.link = undefined;
  if (link === undefined || reader.sent === 0) return;
  for (const asked of link.inflight) if (asked.reader === reader) takeBack(state, asked, now);
}

/** Reroutes a read that was sent to a follower to the owner. The follower's reply will be ignored. */
function takeBack(state: State, asked: FollowerRead, now: Instant): void {
  const { reader, forward } = asked;
  if (forward === undefined) return;
  asked.forward = undefined;
  reader.link = undefined;
  reader.sent -= 1;
  stayFor(reader, forward);
  // The commands of a client that has left must not pile up.
  if (state.readers.has(forward.client)) reenter(state, reader.lane, forward, now);
  else giveUp(state, forward);
}

export function onReadLinkOpened(state: State, slave: SlaveId): void {
  invariant(!state.readLinks.has(slave), () => `the read link to ${slave} is opened twice`);
  state.readLinks.set(slave, { ...newLink<FollowerRead, SlaveId>(slave), open: true });
}

/** Passes all reads in flight on a slave's read link to the owners. */
export function breakReadLink(state: State, slave: SlaveId, now: Instant): void {
  const link = state.readLinks.get(slave);
  if (link === undefined) return;
  state.readLinks.delete(slave);
  link.open = false;
  for (const { reader } of link.inflight) reader.backAt = after(now, REST_MS);
  for (const asked of link.inflight) takeBack(state, asked, now);
}

export function onReadReplies(state: State, slave: SlaveId, replies: readonly Buffer[], now: Instant): void {
  const link = state.readLinks.get(slave);
  if (link === undefined) return;
  for (const raw of replies) {
    const asked = link.inflight.at(0);
    // The reply belongs to no command, so later replies cannot be matched either.
    if (asked === undefined) return hangUp(state, slave, now);
    if (refusalOf(raw, false) !== undefined) leaveCopy(state, asked.reader, now);
    link.inflight.shift();
    if (asked.forward === undefined) continue;
    asked.reader.sent -= 1;
    answer(state, asked.forward, raw);
  }
}

function hangUp(state: State, slave: SlaveId, now: Instant): void {
  breakReadLink(state, slave, now);
  state.effects.push({ kind: 'hang-up', slave });
}

/** Closes the links to followers that have been silent for too long. Returns when the next check is due. */
export function expireReadLinks(state: State, now: Instant): Instant | undefined {
  let next: Instant | undefined;
  for (const { slave, inflight } of state.readLinks.values()) {
    const oldest = inflight.at(0);
    if (oldest === undefined) continue;
    if (now >= oldest.until) hangUp(state, slave, now);
    else next = earlier(next, oldest.until);
  }
  return next;
}

/** Drops the readers of a client whose connection has closed. */
export function forgetReaders(state: State, client: number): void {
  const places = state.readers.get(client);
  if (places !== undefined && places !== AT_OWNERS) state.readersCount -= places.size;
  state.readers.delete(client);
}
