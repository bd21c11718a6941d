/**
 * Replicates the metadata log: each change goes to the disks of all voters, and is committed when a quorum has it (J1).
 *
 *     commit ─► change 8 ─┬─► own disk ─┐
 *                         ├─► voter a ─┼─► majority: done, in order
 *                         └─► voter b ─┘
 *
 * A voter whose log does not end just before a change is sent a snapshot of the whole metadata log (J2). The snapshot
 * is read from our own disk, and is sent only once that disk has a change from the current term.
 *
 * Invariant: a commit's `then` is called once the commit is durable, in commit order, and never after this server has
 * been deposed.
 */
import { Deque } from '../../common/util/deque.ts';
import type { StoreId } from '../../common/ids.ts';
import type { VoterReply, MetadataLogPart, Voter, Question } from '../../common/metadata-log/voter.ts';
import {
  areMajority,
  compare,
  votersOf,
  type List,
  type VoterState,
  type Position,
} from '../../common/metadata-log/votes.ts';
import type { Change } from '../../common/store/ordered-store.ts';

export type Ask = (question: Question) => void;

/** A voter with which we are in contact. */
interface Contact {
  readonly ask: Ask;
  /** The state that the voter last reported. */
  mark: VoterState;
  /** The number of appends that the voter has not acknowledged yet. */
  unanswered: number;
  /** Whether the voter is sent each new change, because it was sent all earlier ones. */
  isFed: boolean;
  /** The number of the last leadership check that the voter has answered. */
  sureOf: number;
}

interface Entry {
  readonly part: MetadataLogPart;
  readonly then: () => void;
}

/**
 * The maximum number of pending leadership checks: more than a cluster has slaves. Beyond it the oldest check is
 * dropped, and the slave that waited for it repeats its request.
 */
const WORDS_MAX = 4_096;

export interface Reign {
  readonly term: number;
  /** A unique id for this run of the server. */
  readonly leader: string;
  readonly own: Voter;
  /** Called when a voter reports a higher term, which means that another server leads or is campaigning. */
  readonly deposed: () => void;
}

export class MetadataLogWriter {
  readonly #reign: Reign;
  readonly #contacts = new Map<StoreId, Contact>();
  /** The changes that are not yet stored on both a quorum and our own disk. */
  #entries: Entry[] = [];
  #told = 0;
  #number = 0;
  #at: Position;
  #lists: readonly List[];
  #lastCheck = 0;
  readonly #words = new Deque<{ readonly number: number; readonly then: () => void }>();
  #isOver = false;

  /** Continues the metadata log of this server's own voter, `reign.own`. */
  constructor(reign: Reign) {
    this.#reign = reign;
    const { own } = reign;
    this.#at = own.mark.at;
    this.#lists = own.mark.lists;
    const ask: Ask = (question) => own.hear(question, (reply) => this.answered(own.store, reply));
    this.#contacts.set(own.store, { ask, mark: own.mark, unanswered: 0, isFed: true, sureOf: 0 });
  }

  get term(): number {
    return this.#reign.term;
  }

  get lists(): readonly List[] {
    return this.#lists;
  }

  /** Whether all changes are durable. */
  get isSettled(): boolean {
    return this.#told === this.#number;
  }

  /** The number of the last leadership check (J8). */
  get lastCheck(): number {
    return this.#lastCheck;
  }

  commit(changes: readonly Change[], then: () => void, lists = this.#lists, isWhole = false): void {
    this.#number += 1;
    const { term, leader } = this.#reign;
    const after = this.#at;
    const at = { term, number: this.#number };
    const part: MetadataLogPart = { kind: 'metadata', term, leader, after, at, lists, isWhole, changes };
    this.#at = at;
    this.#lists = lists;
    this.#entries.push({ part, then });
    for (const voter of votersOf([...lists, [this.#reign.own.store]])) {
      const contact = this.#contacts.get(voter);
      if (contact?.isFed === true) this.#tell(contact, part);
      else if (contact !== undefined) this.#catchUp(contact);
    }
  }

  /** Runs a leadership check: calls `then` once a majority has confirmed, after this call, that we still lead (J8). */
  confirmLeadership(then: () => void): void {
    this.#lastCheck += 1;
    this.#words.push({ number: this.#lastCheck, then });
    if (this.#words.length > WORDS_MAX) this.#words.shift();
    const question = { kind: 'sure', term: this.#reign.term, number: this.#lastCheck } as const;
    for (const voter of votersOf(this.#lists)) this.#contacts.get(voter)?.ask(question);
  }

  /** Called when a voter, or a potential voter, has connected. */
  opened(voter: StoreId, mark: VoterState, ask: Ask): void {
    const contact = { ask, mark, unanswered: 0, isFed: false, sureOf: 0 };
    this.#contacts.set(voter, contact);
    if (this.#isOver) return;
    if (!votersOf(this.#lists).has(voter)) {
      // This former voter was offline when it was replaced, and has not been told of its removal yet.
      if (mark.isWhole && this.isSettled && this.#lists.length === 1) this.release(voter);
      return;
    }
    if (mark.term > this.#reign.term) return this.#depose();
    this.#catchUp(contact);
    // The voter's acknowledgements over an earlier link may have been lost.
    this.#settle();
    if (this.#words.length > 0) ask({ kind: 'sure', term: this.#reign.term, number: this.#lastCheck });
  }

  closed(voter: StoreId): void {
    this.#contacts.delete(voter);
  }

  /** Whether the voter has every change, and has answered leadership check `since` or a later one. */
  hasConfirmed(voter: StoreId, since: number): boolean {
    const contact = this.#contacts.get(voter);
    return contact !== undefined && contact.sureOf >= since && holds(contact, this.#at);
  }

  /** Tells a former voter that it has been removed (J7). */
  release(voter: StoreId): void {
    const contact = this.#contacts.get(voter);
    if (contact === undefined) return;
    contact.isFed = false;
    contact.ask({ kind: 'released', term: this.#reign.term, at: this.#at, lists: this.#lists });
  }

  answered(voter: StoreId, reply: VoterReply): void {
    const contact = this.#contacts.get(voter);
    if (contact === undefined || this.#isOver) return;
    if (reply.kind === 'kept') {
      contact.mark = reply.mark;
      contact.unanswered -= 1;
      const isOwn = voter === this.#reign.own.store;
      // Acknowledgements from non-voters do not count.
      if (isOwn || votersOf(this.#lists).has(voter)) this.#onKept(contact, isOwn);
    } else if (reply.kind === 'is-sure' && reply.term === this.#reign.term) {
      contact.sureOf = Math.max(contact.sureOf, reply.number);
      this.#giveWords();
    }
  }

  #onKept(contact: Contact, isOwn: boolean): void {
    if (contact.mark.term > this.#reign.term) return this.#depose();
    // The voter has answered every append but is not at our position, so the appends did not match its log.
    if (contact.unanswered <= 0 && !holds(contact, this.#at)) {
      contact.isFed = false;
      this.#catchUp(contact);
    }
    this.#settle();
    if (isOwn) this.#onOwnDisk();
  }

  /** Our own disk has a change of this term, so the whole metadata log can now be sent to voters that lack it. */
  #onOwnDisk(): void {
    for (const voter of votersOf(this.#lists)) {
      const contact = this.#contacts.get(voter);
      if (contact?.isFed === false) this.#catchUp(contact);
    }
  }

  /** Sends a voter what it lacks: the changes after its position, or the whole metadata log. */
  #catchUp(contact: Contact): void {
    const { mark } = contact;
    const first = mark.isWhole ? this.#entries.findIndex(({ part }) => isAt(part.after, mark.at)) : -1;
    if (mark.isWhole && isAt(mark.at, this.#at)) {
      contact.isFed = true;
    } else if (first >= 0) {
      contact.isFed = true;
      for (const { part } of this.#entries.slice(first)) this.#tell(contact, part);
    } else {
      this.#tellAll(contact);
    }
  }

  #tellAll(contact: Contact): void {
    const { own, leader, term } = this.#reign;
    if (own.durable.at.term !== term) return;
    const whole = own.whole(term, leader);
    contact.isFed = true;
    this.#tell(contact, whole);
    for (const { part } of this.#entries) if (compare(part.at, whole.at) > 0) this.#tell(contact, part);
  }

  #tell(contact: Contact, part: MetadataLogPart): void {
    contact.unanswered += 1;
    contact.ask(part);
  }

  /** Completes the commits that a majority of the voters has stored (J1). */
  #settle(): void {
    for (const { part, then } of [...this.#entries]) {
      if (part.at.number <= this.#told) continue;
      const has = (voter: StoreId): boolean => {
        const contact = this.#contacts.get(voter);
        return contact !== undefined && holds(contact, part.at);
      };
      if (this.#isOver || !areMajority(part.lists, has)) break;
      this.#told = part.at.number;
      then();
    }
    this.#forget();
  }

  #forget(): void {
    const own = this.#contacts.get(this.#reign.own.store);
    this.#entries = this.#entries.filter(
      ({ part }) => part.at.number > this.#told || own === undefined || !holds(own, part.at),
    );
  }

  #giveWords(): void {
    const isSure = (number: number): boolean =>
      areMajority(this.#lists, (voter) => (this.#contacts.get(voter)?.sureOf ?? 0) >= number);
    for (
      let first = this.#words.at(0);
      first !== undefined && isSure(first.number);
      first = this.#words.at(0)
    ) {
      this.#words.shift();
      first.then();
    }
  }

  /** After this call, no pending commit or leadership check calls back. */
  end(): void {
    this.#isOver = true;
  }

  #depose(): void {
    this.end();
    this.#reign.deposed();
  }
}

const isAt = (a: Position, b: Position): boolean => compare(a, b) === 0;

/** Whether the voter has this change of ours, and all earlier ones. */
const holds = ({ mark }: Contact, { term, number }: Position): boolean =>
  mark.isWhole && mark.at.term === term && mark.at.number >= number;
