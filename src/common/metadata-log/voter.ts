/**
 * A voter: a data directory that holds a replica of the metadata log, and votes in leader elections.
 *
 *     leader   change 8, made on top of 7 ──►   voter at 7: accepts it, and acknowledges once it is on disk
 *              change 9, made on top of 8 ──►   voter at 7: lacks change 8, so is sent the whole log (J2)
 *
 * Besides the metadata log's records (`coordination/metadata-log.ts`), a voter stores two keys that are never
 * replicated:
 *
 *     d: the identity of this directory
 *     k: the voter's hard state (its mark): the leader that it supports, and its position
 *
 * Invariants
 *   1. A voter supports one leader per term, and afterwards accepts nothing from an older term (J3).
 *   2. A voter answers only when what it reports is on disk.
 */
import type { StoreId } from '../ids.ts';
import { unreachable } from '../invariant.ts';
import {
  type Change,
  type OrderedStore,
  STORE_KEY_BYTES_MAX,
  type StoredRecord,
} from '../store/ordered-store.ts';
import { seal, unseal } from '../store/sealed.ts';
import { BEGINNING, compare, type List, type VoterState, type Position } from './votes.ts';

/** A replication message with either one change of the metadata log or a full snapshot. */
export interface MetadataLogPart {
  readonly kind: 'metadata';
  /** The sending leader's term. `leader` identifies the leader's process, and changes when that server restarts. */
  readonly term: number;
  readonly leader: string;
  /** The position that this change follows (J2). `at` is the position of the change itself. */
  readonly after: Position;
  readonly at: Position;
  readonly lists: readonly List[];
  /** Whether `changes` holds all records, and replaces the voter's metadata log. */
  readonly isWhole: boolean;
  readonly changes: readonly Change[];
}

/** A request from a coordination server to a voter. */
export type Question =
  | MetadataLogPart
  /** Asks for the voter's vote for `leader` in this term. */
  | { readonly kind: 'support'; readonly term: number; readonly leader: string }
  | { readonly kind: 'fetch'; readonly term: number }
  /** Asks the voter to confirm that it has not seen a later term (J8). */
  | { readonly kind: 'sure'; readonly term: number; readonly number: number }
  /** Tells the voter that it has been removed from the set of voters (J7). */
  | {
      readonly kind: 'released';
      readonly term: number;
      readonly at: Position;
      readonly lists: readonly List[];
    };

export type VoterReply =
  | {
      readonly kind: 'supported';
      readonly term: number;
      readonly isGiven: boolean;
      readonly mark: VoterState;
    }
  /** The voter's current state. If its term is above the request's, another server has become leader. */
  | { readonly kind: 'kept'; readonly mark: VoterState }
  | { readonly kind: 'is-sure'; readonly term: number; readonly number: number }
  | MetadataLogPart;

interface Record extends VoterState {
  /** The leader that the voter supports. */
  readonly leader: string;
}

export const DIRECTORY_KEY = Buffer.from('d');
const MARK_KEY = Buffer.from('k');

/** The keys that a voter has even without a metadata log. */
export const VOTER_KEYS = [DIRECTORY_KEY, MARK_KEY];

const NOTHING: Record = { term: 0, leader: '', at: BEGINNING, lists: [], isWhole: false };

/** The key ranges of the metadata log: all keys except `VOTER_KEYS`. */
const METADATA_LOG_RANGES = [
  [Buffer.from([0]), DIRECTORY_KEY],
  [Buffer.from('e'), MARK_KEY],
  [Buffer.from('l'), Buffer.from([0xff])],
] as const;

/** Whether a change concerns one record of the metadata log, and nothing else in the directory. */
export function isOfMetadataLog(change: Change): boolean {
  if (change.kind === 'delete-range' || change.key.length > STORE_KEY_BYTES_MAX) return false;
  return METADATA_LOG_RANGES.some(
    ([from, to]) => change.key.compare(from) >= 0 && change.key.compare(to) < 0,
  );
}

const WITHOUT_METADATA_LOG: readonly Change[] = METADATA_LOG_RANGES.map(([from, to]) => ({
  kind: 'delete-range',
  from,
  to,
}));

/** Read limits that are far above the size of any metadata log. */
const EVERYTHING = { records: 1 << 20, bytes: 1 << 30 };

export class Voter {
  readonly store: StoreId;
  readonly #disk: OrderedStore;
  #record: Record;
  /** The latest `#record` that is on disk. */
  #durable: Record;
  /** The callbacks that wait for the latest commit to become durable. */
  #waiting: (() => void)[] = [];

  /**
   * `before` is the initial state for a directory that has no voter state yet: either it has no metadata log, or its
   * log has never been replicated.
   */
  constructor(store: StoreId, disk: OrderedStore, before: Partial<VoterState> = {}) {
    this.store = store;
    this.#disk = disk;
    const bytes = disk.get(MARK_KEY);
    this.#record =
      bytes === undefined
        ? { ...NOTHING, ...before }
        : (unseal(bytes, 'the hard state of this voter') as Record);
    this.#durable = this.#record;
  }

  get mark(): VoterState {
    return this.#record;
  }

  /** The latest `mark` that is on disk. */
  get durable(): VoterState {
    return this.#durable;
  }

  /** Handles a request. `answer` is called at most once, and only after the reported state is on disk. */
  hear(question: Question, answer: (reply: VoterReply) => void): void {
    switch (question.kind) {
      case 'support':
        return this.#support(question, answer);
      case 'metadata':
        return this.#take(question, answer);
      case 'fetch':
        if (question.term === this.#record.term) answer(this.whole(question.term, ''));
        return;
      case 'sure': {
        const { term, number } = question;
        if (term < this.#record.term) answer({ kind: 'kept', mark: this.#record });
        else answer({ kind: 'is-sure', term, number });
        return;
      }
      case 'released':
        return this.#release(question);
      default:
        return unreachable(question);
    }
  }

  /**
   * The metadata log as it is on disk, for a voter or server that lacks it. `term` is the sender's; this voter may
   * support a later term.
   */
  whole(term: number, leader: string): MetadataLogPart {
    const { at, lists } = this.#durable;
    const changes = this.#records().map(({ key, value }) => ({ kind: 'put', key, value }) as const);
    return { kind: 'metadata', term, leader, after: BEGINNING, at, lists, isWhole: true, changes };
  }

  #records(): readonly StoredRecord[] {
    return METADATA_LOG_RANGES.flatMap(([from, to]) => this.#disk.range(from, to, EVERYTHING));
  }

  #support({ term, leader }: Question & { kind: 'support' }, answer: (reply: VoterReply) => void): void {
    const { term: known, leader: supported } = this.#record;
    const isGiven = term > known || (term === known && leader === supported);
    if (isGiven) this.#write([], { term, leader });
    this.#whenDurable(() => answer({ kind: 'supported', term, isGiven, mark: this.#durable }));
  }

  #take(part: MetadataLogPart, answer: (reply: VoterReply) => void): void {
    const { term, leader, after, at, lists, isWhole, changes } = part;
    const { isWhole: hasMetadataLog, at: known, term: supported } = this.#record;
    const fits = isWhole || (hasMetadataLog && compare(known, after) === 0);
    // A removed voter remembers its position but has no metadata log, so it also accepts a snapshot at that same
    // position.
    const isNews = compare(known, at) < 0 || (!hasMetadataLog && compare(known, at) === 0);
    if (term >= supported && isNews && fits) {
      const news = { term, leader, at, lists, isWhole: true };
      this.#write(isWhole ? [...WITHOUT_METADATA_LOG, ...changes] : changes, news);
    }
    this.#whenDurable(() => answer({ kind: 'kept', mark: this.#durable }));
  }

  #release({ term, at, lists }: Question & { kind: 'released' }): void {
    if (term < this.#record.term || compare(at, this.#record.at) <= 0) return;
    this.#write(WITHOUT_METADATA_LOG, { term, at, lists, isWhole: false });
  }

  #write(changes: readonly Change[], news: Partial<Record>): void {
    const record = { ...this.#record, ...news };
    const waiting: (() => void)[] = [];
    this.#record = record;
    this.#waiting = waiting;
    this.#disk.commit([...changes, { kind: 'put', key: MARK_KEY, value: seal(record) }], () => {
      this.#durable = record;
      for (const then of waiting) then();
    });
  }

  /** Calls `then` when the latest commit is durable; at once if it already is. */
  #whenDurable(then: () => void): void {
    if (this.#durable === this.#record) then();
    else this.#waiting.push(then);
  }
}
