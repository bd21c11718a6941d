/**
 * Leader election: how a coordination server comes to lead, and who the voters (keepers) of the metadata log are meanwhile.
 *
 *     looking ──(a majority of the keepers is here)──► asking ──(it supports us)──► fetching ──► leading
 *        │                                               └─(too late)─► looking      the newest journal
 *        └──(nobody knows a journal)──► leading a new cluster
 *
 * A server whose own directory has a majority of the votes leads at once. One whose directory is empty finds the journal
 * with the others. This is a part without timers and sockets: the server and the simulation move it.
 */
import type { StoreId } from '../../common/ids.ts';
import type { Answer, JournalPart, Keeper } from '../../common/journal/keeper.ts';
import { compare, knownOf, type List, type Mark, newestOf, newestWhere } from '../../common/journal/votes.ts';
import type { Change } from '../../common/store/ordered-store.ts';
import { after, type Instant } from '../../common/time.ts';
import type { LastCandidacy } from './hearing.ts';
import { Reseating, type Seating } from './reseating.ts';
import { type Ask, Writer } from './writer.ts';

/** After this time without enough answers it is tried again. */
const PATIENCE_MS = 1_000;

export type Source = 'own' | 'others' | 'nobody';

export interface Hands {
  /** A majority supports this server, and its own directory has the newest journal. `source`: who had that. */
  leads(source: Source): void;
  /** Another server leads, or wants to. From now on this one looks for the journal again. */
  deposed(): void;
  /** Whether this keeper hears another leader, and so would not support us (J9). */
  isLed?(keeper: StoreId): boolean;
  /** How much longer than usual answers may take (U9). */
  readonly slackMs?: (() => number) | undefined;
}

interface Contact {
  readonly mark: Mark;
  readonly ask: Ask;
}

interface Candidacy {
  readonly term: number;
  /** When it is given up. */
  until: Instant;
  readonly asked: ReadonlySet<StoreId>;
  /** Those of them that have not refused. */
  readonly possible: Map<StoreId, Mark>;
  readonly marks: Map<StoreId, Mark>;
  /** The others are gone for good: whoever is here is enough (J13). */
  readonly isRescue: boolean;
  /** The newest journal is on its way from this keeper to our directory. */
  from: StoreId | undefined;
}

/** A candidacy that cannot succeed any more, as after a split vote, ends at once (J9). */
function noteRefusal(candidacy: Candidacy, keeper: StoreId, now: Instant): void {
  candidacy.possible.delete(keeper);
  const isLost = !candidacy.isRescue && newestOf(candidacy.possible) === undefined;
  if (isLost && now < candidacy.until) candidacy.until = now;
}

export class Leading {
  readonly #own: Keeper;
  readonly #leader: string;
  readonly #hands: Hands;
  readonly #contacts = new Map<StoreId, Contact>();
  #highest = 0;
  /** Who had the journal that is in our directory now. */
  #source: Source = 'own';
  #candidacy: Candidacy | undefined;
  #writer: Writer | undefined;
  /** Who has votes from our first change on, if that is not whoever had them before. */
  #firstLists: readonly List[] | undefined;
  readonly #reseating: Reseating;

  /** `leader` names this start of the server. */
  constructor(own: Keeper, leader: string, hands: Hands) {
    this.#own = own;
    this.#leader = leader;
    this.#hands = hands;
    this.#reseating = new Reseating(own.store);
  }

  /** Under which term it leads. */
  get term(): number {
    return this.#writer?.term ?? 0;
  }

  get isLeading(): boolean {
    return this.#writer !== undefined;
  }

  get lastCandidacy(): LastCandidacy | undefined {
    return this.#candidacy;
  }

  /** Whether it leads, and everything that it wrote is durable. */
  get isSettled(): boolean {
    return this.#writer?.isSettled === true;
  }

  /** Whether the journal has all the keepers that it should have, and hears them. */
  get isSeated(): boolean {
    return this.isSettled && this.#reseating.isDone;
  }

  /** Who has votes. */
  get lists(): readonly List[] {
    return this.#writer?.lists ?? newestWhere(this.#marks(), ({ lists }) => lists.length > 0)?.lists ?? [];
  }

  /** The last question whether it still leads. */
  get asked(): number {
    return this.#writer?.asked ?? 0;
  }

  /** Whether this keeper has every change, and has answered since that question. */
  isSure(keeper: StoreId, since: number): boolean {
    return this.#writer?.isSure(keeper, since) === true;
  }

  /** Whether anybody knows of a journal. */
  get isKnown(): boolean {
    return this.lists.length > 0;
  }

  /** Nobody knows a journal, so this server begins one. */
  found(): void {
    if (this.isLeading || this.isKnown) return;
    this.#lead(this.#nextTerm(this.#marks()), 'nobody');
  }

  /** Looks whether the journal can be found, or goes on with a change of keepers. */
  tick(now: Instant): void {
    if (this.#writer !== undefined) return this.#reseating.go(this.#writer, now);
    if (this.#candidacy !== undefined && now < this.#candidacy.until) return;
    this.#candidacy = undefined;
    const free = new Map([...this.#marks()].filter(([keeper]) => this.#hands.isLed?.(keeper) !== true));
    if (newestOf(free) !== undefined) this.#stand(now, false);
  }

  /** An operator says that the others are gone for good. Goes on with the newest journal that is here (J13). */
  rescue(now: Instant): void {
    this.#writer?.end();
    this.#writer = undefined;
    this.#stand(now, true);
  }

  /** It must not go on: nobody hears it, or somebody else leads (J10). */
  stepDown(): void {
    const writer = this.#writer;
    if (writer === undefined) return;
    writer.end();
    this.#stepAside(writer);
  }

  #stand(now: Instant, isRescue: boolean): void {
    const marks = this.#marks();
    const term = this.#nextTerm(marks);
    const asked = new Set(marks.keys());
    const candidacy: Candidacy = {
      term,
      until: after(now, PATIENCE_MS + (this.#hands.slackMs?.() ?? 0)),
      asked,
      possible: new Map(marks),
      marks: new Map(),
      isRescue,
      from: undefined,
    };
    this.#candidacy = candidacy;
    // Our own disk first. So no other keeper ever knows of a term of ours that we have forgotten.
    const question = { kind: 'support', term, leader: this.#leader } as const;
    this.#own.hear(question, (answer) => {
      if (this.#candidacy !== candidacy) return;
      for (const keeper of asked) this.#contacts.get(keeper)?.ask(question);
      this.answered(this.#own.store, answer, now);
    });
  }

  /** A directory that keeps the journal, or could. */
  opened(keeper: StoreId, mark: Mark, ask: Ask): void {
    this.#contacts.set(keeper, { mark, ask });
    this.#writer?.opened(keeper, mark, ask);
  }

  closed(keeper: StoreId): void {
    this.#contacts.delete(keeper);
    this.#writer?.closed(keeper);
  }

  answered(keeper: StoreId, answer: Answer, now: Instant): void {
    if (this.#writer !== undefined) {
      this.#writer.answered(keeper, answer);
      if (answer.kind === 'is-sure') this.#reseating.go(this.#writer, now);
    } else if (answer.kind === 'supported') this.#onSupported(keeper, answer, now);
    else if (answer.kind === 'journal') this.#onFetched(keeper, answer);
  }

  /** Only while it leads. */
  commit(changes: readonly Change[], then: () => void): void {
    const lists = this.#firstLists;
    this.#firstLists = undefined;
    this.#writer?.commit(changes, then, lists, !this.#own.mark.isWhole);
  }

  /** Calls back when it is sure that nobody else has led since (J8). */
  surely(then: () => void): void {
    this.#writer?.surely(then);
  }

  seat(seating: Seating): void {
    this.#reseating.seat(seating);
  }

  /** Of our own directory, and of those whom it knows. */
  #marks(): ReadonlyMap<StoreId, Mark> {
    const marks = new Map([...this.#contacts].map(([keeper, { mark }]) => [keeper, mark]));
    const { store, mark } = this.#own;
    return knownOf(marks.set(store, mark), mark);
  }

  #nextTerm(marks: ReadonlyMap<StoreId, Mark>): number {
    return 1 + Math.max(this.#highest, ...[...marks.values()].map(({ term }) => term));
  }

  #onSupported(keeper: StoreId, { term, isGiven, mark }: Answer & { kind: 'supported' }, now: Instant): void {
    const candidacy = this.#candidacy;
    if (candidacy?.asked.has(keeper) !== true) return;
    this.#highest = Math.max(this.#highest, mark.term);
    const contact = this.#contacts.get(keeper);
    if (contact !== undefined) this.#contacts.set(keeper, { ...contact, mark });
    if (candidacy.term !== term || candidacy.from !== undefined) return;
    if (!isGiven) return noteRefusal(candidacy, keeper, now);
    candidacy.marks.set(keeper, mark);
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

  /** The newest journal has come. It replaces whatever is in our directory. */
  #onFetched(keeper: StoreId, part: JournalPart): void {
    const candidacy = this.#candidacy;
    if (candidacy?.from !== keeper || part.term !== candidacy.term) return;
    this.#source = 'others';
    this.#own.hear({ ...part, leader: this.#leader }, (answer) => {
      const isThere = answer.kind === 'kept' && compare(answer.mark.at, part.at) === 0;
      if (isThere && this.#candidacy === candidacy) this.#lead(part.term, 'others');
    });
  }

  #lead(term: number, source: Source): void {
    const isAlone = source === 'nobody' || this.#candidacy?.isRescue === true;
    this.#firstLists = isAlone ? [[this.#own.store]] : undefined;
    this.#candidacy = undefined;
    const deposed = (): void => this.#stepAside(writer);
    const writer = new Writer({ term, leader: this.#leader, own: this.#own, deposed });
    this.#writer = writer;
    for (const [keeper, { mark, ask }] of this.#contacts) writer.opened(keeper, mark, ask);
    // One of them may have supported somebody else meanwhile.
    if (this.#writer === writer) this.#hands.leads(source);
  }

  #stepAside(writer: Writer): void {
    if (this.#writer !== writer) return;
    this.#writer = undefined;
    this.#hands.deposed();
  }
}
