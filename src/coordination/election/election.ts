/**
 * Leader election, and management of the voters: the servers and slaves that replicate the metadata log.
 *
 *     looking ──(a majority of the voters is here)──► asking ──(it supports us)──► fetching ──► leading
 *        │                                               └─(too late)─► looking      the newest log
 *        └──(nobody knows a log)──────► leading a new cluster
 *
 * A server that holds a majority of the votes by itself leads at once. A server with an empty data directory fetches
 * the metadata log from other voters. There are no timers or sockets here: the server or the simulation drives this
 * class.
 */
import type { StoreId } from '../../common/ids.ts';
import type { VoterReply, MetadataLogPart, Voter } from '../../common/metadata-log/voter.ts';
import {
  compare,
  knownOf,
  type List,
  type VoterState,
  newestOf,
  newestWhere,
} from '../../common/metadata-log/votes.ts';
import type { Change } from '../../common/store/ordered-store.ts';
import { after, type Instant } from '../../common/time.ts';
import type { LastCandidacy } from './election-timer.ts';
import { VoterChange, type VoterRequest } from './voter-change.ts';
import { type Ask, MetadataLogWriter } from './metadata-log-writer.ts';

/** An election without enough replies is tried again after this time. */
const ELECTION_TIMEOUT_MS = 1_000;

/** A forced quorum skips this many terms: more than the abandoned voters can have used meanwhile (J13). */
const FORCED_TERMS = 2 ** 24;

export type Source = 'own' | 'others' | 'nobody';

export interface LeadingCallbacks {
  /**
   * Called when this server has won the election, and has stored the newest metadata log. `source`: where that metadata
   * log came from.
   */
  leads(source: Source): void;
  /** Called when this server stops leading, as when another server leads or campaigns in a later term. */
  deposed(): void;
  /** Whether this voter is in contact with another leader, and so would not vote for this server (J9). */
  isLed?(voter: StoreId): boolean;
  /** The extra time added to the election timeout, for example under CPU starvation (U9). */
  readonly slackMs?: (() => number) | undefined;
}

interface Contact {
  readonly mark: VoterState;
  readonly ask: Ask;
}

interface Candidacy {
  readonly term: number;
  /** When the candidacy is given up. */
  until: Instant;
  readonly asked: ReadonlySet<StoreId>;
  /** The voters that were asked and have not refused. */
  readonly possible: Map<StoreId, VoterState>;
  readonly marks: Map<StoreId, VoterState>;
  /** Whether the quorum is forced: the connected voters are enough, since the others are gone for good (J13). */
  readonly isRescue: boolean;
  /** The voter from which the newest metadata log is being fetched. */
  from: StoreId | undefined;
}

/** Records a refused vote, and ends the candidacy at once if it can no longer win, as after a split vote (J9). */
function noteRefusal(candidacy: Candidacy, voter: StoreId, now: Instant): void {
  candidacy.possible.delete(voter);
  const isLost = !candidacy.isRescue && newestOf(candidacy.possible) === undefined;
  if (isLost && now < candidacy.until) candidacy.until = now;
}

export class Election {
  readonly #own: Voter;
  readonly #leader: string;
  readonly #callbacks: LeadingCallbacks;
  readonly #contacts = new Map<StoreId, Contact>();
  #highest = 0;
  /** Where this server's copy of the metadata log came from. */
  #source: Source = 'own';
  #candidacy: Candidacy | undefined;
  #writer: MetadataLogWriter | undefined;
  /** The voter lists to write with this leader's first commit. Set only for a new cluster or a forced quorum. */
  #firstLists: readonly List[] | undefined;
  readonly #voterChange: VoterChange;

  /** `leader`: a unique id for this run of the server. */
  constructor(own: Voter, leader: string, callbacks: LeadingCallbacks) {
    this.#own = own;
    this.#leader = leader;
    this.#callbacks = callbacks;
    this.#voterChange = new VoterChange(own.store);
  }

  /** The term in which this server leads; 0 if it does not. */
  get term(): number {
    return this.#writer?.term ?? 0;
  }

  get isLeading(): boolean {
    return this.#writer !== undefined;
  }

  get lastCandidacy(): LastCandidacy | undefined {
    return this.#candidacy;
  }

  /** Whether this server leads, and everything that it wrote is durable. */
  get isSettled(): boolean {
    return this.#writer?.isSettled === true;
  }

  /** Whether all changes are durable, and no voter needs to be added, removed or waited for. */
  get isEstablished(): boolean {
    return this.isSettled && this.#voterChange.isDone;
  }

  /** Whether this server leads, and the votes are not yet where they belong. */
  areVotesMoving(now: Instant): boolean {
    return this.#writer !== undefined && this.#voterChange.areVotesMoving(this.#writer, now);
  }

  /** The current list of voters, or the old and the new list during a membership change. */
  get lists(): readonly List[] {
    return this.#writer?.lists ?? newestWhere(this.#marks(), ({ lists }) => lists.length > 0)?.lists ?? [];
  }

  /** The sequence number of the last leadership check, in which voters are asked to confirm this leader's term (J8). */
  get lastCheck(): number {
    return this.#writer?.lastCheck ?? 0;
  }

  /** Whether this voter has every change, and has answered leadership check `since` or a later one. */
  hasConfirmed(voter: StoreId, since: number): boolean {
    return this.#writer?.hasConfirmed(voter, since) === true;
  }

  /** Whether this server or a connected voter knows of an existing metadata log. */
  get isKnown(): boolean {
    return this.lists.length > 0;
  }

  /** Founds a new cluster and leads it, unless an existing metadata log is known. */
  found(): void {
    if (this.isLeading || this.isKnown) return;
    this.#lead(this.#nextTerm(this.#marks()), 'nobody');
  }

  /** As the leader, advances a change of voters. Otherwise campaigns, if a majority is free to vote for this server. */
  tick(now: Instant): void {
    if (this.#writer !== undefined) return this.#voterChange.advance(this.#writer, now);
    if (this.#candidacy !== undefined && now < this.#candidacy.until) return;
    this.#candidacy = undefined;
    const free = new Map([...this.#marks()].filter(([voter]) => this.#callbacks.isLed?.(voter) !== true));
    if (newestOf(free) !== undefined) this.#stand(now, false);
  }

  /**
   * Forces a quorum with the newest reachable metadata log, after an operator has declared the other voters lost (J13).
   */
  rescue(now: Instant): void {
    this.#writer?.end();
    this.#writer = undefined;
    this.#stand(now, true);
  }

  /** Stops leading, because no majority hears this server, or another one leads (J10). */
  stepDown(): void {
    const writer = this.#writer;
    if (writer === undefined) return;
    writer.end();
    this.#stepAside(writer);
  }

  #stand(now: Instant, isRescue: boolean): void {
    const marks = this.#marks();
    const term = this.#nextTerm(marks) + (isRescue ? FORCED_TERMS : 0);
    const asked = new Set(marks.keys());
    const candidacy: Candidacy = {
      term,
      until: after(now, ELECTION_TIMEOUT_MS + (this.#callbacks.slackMs?.() ?? 0)),
      asked,
      possible: new Map(marks),
      marks: new Map(),
      isRescue,
      from: undefined,
    };
    this.#candidacy = candidacy;
    // Make our own vote durable first, so that this server cannot forget, in a crash, a term that other voters have
    // seen.
    const question = { kind: 'support', term, leader: this.#leader } as const;
    this.#own.hear(question, (reply) => {
      if (this.#candidacy !== candidacy) return;
      for (const voter of asked) this.#contacts.get(voter)?.ask(question);
      this.answered(this.#own.store, reply, now);
    });
  }

  /** Called when a voter, or a potential voter, has connected. */
  opened(voter: StoreId, mark: VoterState, ask: Ask): void {
    this.#contacts.set(voter, { mark, ask });
    this.#writer?.opened(voter, mark, ask);
  }

  closed(voter: StoreId): void {
    this.#contacts.delete(voter);
    this.#writer?.closed(voter);
  }

  answered(voter: StoreId, reply: VoterReply, now: Instant): void {
    if (this.#writer !== undefined) {
      this.#writer.answered(voter, reply);
      if (reply.kind === 'is-sure') this.#voterChange.advance(this.#writer, now);
    } else if (reply.kind === 'supported') this.#onSupported(voter, reply, now);
    else if (reply.kind === 'metadata') this.#onFetched(voter, reply);
  }

  /** Appends changes to the metadata log, and calls `then` once they are durable. Only the leader may call this. */
  commit(changes: readonly Change[], then: () => void): void {
    const lists = this.#firstLists;
    this.#firstLists = undefined;
    this.#writer?.commit(changes, then, lists, !this.#own.mark.isWhole);
  }

  /** Calls back when a quorum has confirmed, after this call, that nobody else leads (J8). */
  confirmLeadership(then: () => void): void {
    this.#writer?.confirmLeadership(then);
  }

  nominate(request: VoterRequest): void {
    this.#voterChange.nominate(request);
  }

  /**
   * The states of our own voter and of the trusted connected voters: those that our metadata log lists, and those that
   * their metadata logs list in turn (J5).
   */
  #marks(): ReadonlyMap<StoreId, VoterState> {
    const marks = new Map([...this.#contacts].map(([voter, { mark }]) => [voter, mark]));
    const { store, mark } = this.#own;
    return knownOf(marks.set(store, mark), mark);
  }

  #nextTerm(marks: ReadonlyMap<StoreId, VoterState>): number {
    return 1 + Math.max(this.#highest, ...[...marks.values()].map(({ term }) => term));
  }

  #onSupported(
    voter: StoreId,
    { term, isGiven, mark }: VoterReply & { kind: 'supported' },
    now: Instant,
  ): void {
    const candidacy = this.#candidacy;
    if (candidacy?.asked.has(voter) !== true) return;
    this.#highest = Math.max(this.#highest, mark.term);
    const contact = this.#contacts.get(voter);
    if (contact !== undefined) this.#contacts.set(voter, { ...contact, mark });
    if (candidacy.term !== term || candidacy.from !== undefined) return;
    if (!isGiven) return noteRefusal(candidacy, voter, now);
    candidacy.marks.set(voter, mark);
    const isEnough = candidacy.isRescue && candidacy.marks.size === candidacy.asked.size;
    if (isEnough || newestOf(candidacy.marks) !== undefined) this.#takeNewest(candidacy);
  }

  #takeNewest(candidacy: Candidacy): void {
    const { term, marks } = candidacy;
    const best = newestWhere(marks, ({ isWhole }) => isWhole);
    if (best === undefined) return;
    const { mark: own } = this.#own;
    if (own.isWhole && compare(own.at, best.at) === 0) return this.#lead(term, this.#source);
    const [from] = [...marks].find(([, one]) => one === best) ?? [];
    candidacy.from = from;
    if (from !== undefined) this.#contacts.get(from)?.ask({ kind: 'fetch', term });
  }

  /** Stores the fetched metadata log in place of our own copy, and then starts to lead. */
  #onFetched(voter: StoreId, part: MetadataLogPart): void {
    const candidacy = this.#candidacy;
    if (candidacy?.from !== voter || part.term !== candidacy.term) return;
    this.#source = 'others';
    this.#own.hear({ ...part, leader: this.#leader }, (reply) => {
      const isThere = reply.kind === 'kept' && compare(reply.mark.at, part.at) === 0;
      if (isThere && this.#candidacy === candidacy) this.#lead(part.term, 'others');
    });
  }

  #lead(term: number, source: Source): void {
    const isAlone = source === 'nobody' || this.#candidacy?.isRescue === true;
    this.#firstLists = isAlone ? [[this.#own.store]] : undefined;
    this.#candidacy = undefined;
    const deposed = (): void => this.#stepAside(writer);
    const writer = new MetadataLogWriter({ term, leader: this.#leader, own: this.#own, deposed });
    this.#writer = writer;
    for (const [voter, { mark, ask }] of this.#contacts) writer.opened(voter, mark, ask);
    // A voter may have supported another server meanwhile, which has deposed us already.
    if (this.#writer === writer) this.#callbacks.leads(source);
  }

  #stepAside(writer: MetadataLogWriter): void {
    if (this.#writer !== writer) return;
    this.#writer = undefined;
    this.#callbacks.deposed();
  }
}
