/**
 * Membership change of the metadata log: one voter at a time, by joint consensus (J6). Each bracket below is a list of
 * voters. To replace voter b with c, while P and a stay:
 *
 *     [P a b] ─► [P a c] [P a b] ─► [P a c] ─► b is released
 *                 both majorities
 */
import type { StoreId } from '../../common/ids.ts';
import { areMajority, type List } from '../../common/metadata-log/votes.ts';
import { after, type Instant } from '../../common/time.ts';
import { nextList, type Candidate, wantedVoters } from './voter-choice.ts';
import type { MetadataLogWriter } from './metadata-log-writer.ts';

/**
 * A voter that is silent for this many failure timeouts is replaced, or removed if there is no replacement. An absent
 * coordination server may keep its vote, though (J15).
 */
const SILENT_TIMEOUTS = 2;

export interface VoterRequest {
  /** The servers and slaves that could be voters, including this server. */
  readonly candidates: readonly Candidate[];
  /** The target number of voters (replicas of the metadata log). */
  readonly votersMax: number;
  readonly failureTimeoutMs: number;
}

export class VoterChange {
  readonly #own: StoreId;
  #request: VoterRequest | undefined;
  /** The unreachable voters, each with the time since which it has been unreachable. */
  #silent: ReadonlyMap<StoreId, Instant> = new Map();
  /** The zone of each candidate, and the last known zone of each absent voter. */
  #zones: ReadonlyMap<StoreId, string> = new Map();
  /**
   * The number and send time of the leader's last request that the voters confirm its term (J8). The next change of
   * voters waits for their replies.
   */
  #poll: { readonly number: number; readonly at: Instant } | undefined;

  /** Whether a lost voter is awaited, or the changes that follow from its loss are under way. */
  #isReplacing = false;
  /** The new voters that are not yet known to have the metadata log. */
  readonly #newcomers = new Set<StoreId>();
  /** The writer whose commit that ends a joint consensus is not durable yet. */
  #finishing: MetadataLogWriter | undefined;

  /** Whether the last `advance` found no voter to add, remove or wait for. */
  isDone = false;

  constructor(own: StoreId) {
    this.#own = own;
  }

  nominate(request: VoterRequest): void {
    this.#request = request;
  }

  /** Continues the current change of voters, or starts the next change. */
  advance(writer: MetadataLogWriter, now: Instant): void {
    const [list, before] = writer.lists;
    this.isDone = false;
    if (list === undefined || !writer.isSettled) return;
    if (before !== undefined) return this.#finish(writer, list, before);
    if (this.#request === undefined) return;
    const { next, isAwaiting } = this.#plan(list, this.#request, now);
    this.isDone = next === undefined && !isAwaiting;
    if (next === undefined || !this.#isConfirmed(writer, [list, next], now)) return;
    for (const voter of next) if (!list.includes(voter)) this.#newcomers.add(voter);
    writer.commit([], () => this.advance(writer, now), [next, list]);
  }

  /**
   * Whether the votes are not yet where they belong, so that losing a machine may cost the quorum (J6). The wait for a
   * lost slave and its replacement do not count, since they outlast a failover. Nor does a change that cannot be made.
   */
  areVotesMoving(writer: MetadataLogWriter, now: Instant): boolean {
    const request = this.#request;
    if (request === undefined) return false;
    const isLost = (voter: StoreId): boolean => request.candidates.every((one) => one.voter !== voter);
    const isChanging = this.#isChanging(writer, request, now);
    this.#isReplacing = writer.lists.flat().some(isLost) || (this.#isReplacing && isChanging);
    return isChanging && !this.#isReplacing;
  }

  /** Whether a change is due and can be made, or is under way, or has left a voter without the metadata log. */
  #isChanging(writer: MetadataLogWriter, request: VoterRequest, now: Instant): boolean {
    const [list = [], before] = writer.lists;
    const isHere = (voter: StoreId): boolean => list.includes(voter) && isPresent(voter, request);
    for (const voter of this.#newcomers)
      if (!isHere(voter) || writer.hasConfirmed(voter, 0)) this.#newcomers.delete(voter);
    if (this.#finishing === writer || this.#newcomers.size > 0) return true;
    const next = before === undefined ? this.#plan(list, request, now).next : list;
    return next !== undefined && areMajority([list, next], isHere);
  }

  /** The next list of voters, if it differs, and whether an unreachable voter is waited for. */
  #plan(list: List, request: VoterRequest, now: Instant): { next: List | undefined; isAwaiting: boolean } {
    this.#noteZones(list, request.candidates);
    const wanted = this.#wanted(list, request, now);
    // Absent voters are replaced first, since the connected ones may be needed for the change.
    const goneFirst = [...list].sort((a, b) => Number(this.#silent.has(b)) - Number(this.#silent.has(a)));
    const servers = request.candidates.filter(({ isServer, voter }) => isServer && wanted.includes(voter));
    const away = servers.filter(({ isAway }) => isAway === true).map(({ voter }) => voter);
    const only = servers.length > 1 ? undefined : this.#own;
    const next = nextList(goneFirst, wanted, { only, away, zones: this.#zones });
    return { next, isAwaiting: this.#silent.size !== away.length };
  }

  #noteZones(list: List, candidates: readonly Candidate[]): void {
    const zones = new Map([...this.#zones].filter(([voter]) => list.includes(voter)));
    for (const { voter, zone } of candidates)
      if (zone === undefined) zones.delete(voter);
      else zones.set(voter, zone);
    this.#zones = zones;
  }

  /** Ends the joint consensus: commits the new list alone, and releases the voters that have left. */
  #finish(writer: MetadataLogWriter, list: List, before: List): void {
    const leaving = before.filter((voter) => !list.includes(voter));
    const finished = (): void => {
      this.#finishing = undefined;
      for (const voter of leaving) writer.release(voter);
    };
    this.#finishing = writer;
    writer.commit([], finished, [list]);
  }

  /**
   * Whether enough existing voters for a majority of both lists have just confirmed that they are caught up. Without
   * this check, an isolated leader would remove all other voters as dead, or losing the new voter could lose the
   * metadata log.
   */
  #isConfirmed(writer: MetadataLogWriter, [list, next]: readonly [List, List], now: Instant): boolean {
    const freshMs = (this.#request?.failureTimeoutMs ?? 0) / 2;
    if (this.#poll === undefined || now > after(this.#poll.at, freshMs)) {
      this.#poll = { number: writer.lastCheck + 1, at: now };
      writer.confirmLeadership(() => undefined);
    }
    const { number } = this.#poll;
    const isConfirmed = areMajority(
      [list, next],
      (voter) => list.includes(voter) && writer.hasConfirmed(voter, number),
    );
    if (isConfirmed) this.#poll = undefined;
    return isConfirmed;
  }

  /** The target set of voters. An unreachable voter stays in it for a grace period. */
  #wanted(list: List, request: VoterRequest, now: Instant): readonly StoreId[] {
    const { candidates, votersMax, failureTimeoutMs } = request;
    const isCandidate = (voter: StoreId): boolean =>
      candidates.some((candidate) => candidate.voter === voter);
    const away = [...new Set(list)].filter((voter) => !isPresent(voter, request));
    this.#silent = new Map(away.map((voter) => [voter, this.#silent.get(voter) ?? now]));
    const isAwaited = (voter: StoreId): boolean =>
      !isCandidate(voter) && now < after(this.#silent.get(voter) ?? now, SILENT_TIMEOUTS * failureTimeoutMs);
    const awaited = away.filter(isAwaited).map((voter) => ({ voter, zone: this.#zones.get(voter) }));
    return wantedVoters({ own: this.#own, candidates, now: new Set(list), votersMax, awaited });
  }
}

const isPresent = (voter: StoreId, { candidates }: VoterRequest): boolean =>
  candidates.some((candidate) => candidate.voter === voter && candidate.isAway !== true);
