/** A sorted set as commands see it: its members by score, and those with the same score by their bytes. */
import type { Collection } from '../../../../common/collection.ts';
import { EMPTY } from '../../../../common/empty.ts';
import { type Elements, type Kind, LISTPACK_BYTES_MAX, nameOf } from '../elements.ts';
import { type Items, itemsOn, type Part, partOn, type Scan } from '../pages/items.ts';
import { type Large, nameIn, namedKey } from '../pages/large.ts';
import type { Element } from '../packed.ts';
import { memberIn, rankOf, rankWith, scoreIn } from '../pages/ranks.ts';
import type { Tree } from '../pages/tree.ts';

export interface Scored {
  readonly member: Buffer;
  /** Not NaN. */
  readonly score: number;
}

export interface SortedSet extends Elements {
  readonly members: Items<Scored>;
  /** Some members, by and by all of them. */
  part(scan: Scan): Part<Scored>;
  scoreOf(member: Buffer): number | undefined;
  /** How many members are before this one; undefined if it is not there. */
  rankOf(member: Buffer): number | undefined;
  /** How many members have a lower score than this one, or with `isIncluded` also the same. */
  countBelow(score: number, isIncluded: boolean): number;
  /** Returns whether this changes anything. */
  set(member: Buffer, score: number): boolean;
  /** Returns whether the member was there. */
  delete(member: Buffer): boolean;
  /** Removes the members between these places, and returns them. */
  take(from: number, to: number): readonly Scored[];
}

export const SortedSet: Kind<SortedSet> = {
  type: 'zset',
  small: (held) => new SmallSortedSet(held),
  large: (held) => new LargeSortedSet(held),
};

/** Above this, or with a longer text, Redis would keep it as a skip list. */
const LISTPACK_MEMBERS_MAX = 128;

const outgrows = (size: number, member: Buffer): boolean =>
  size > LISTPACK_MEMBERS_MAX || member.length > LISTPACK_BYTES_MAX;

/**
 * Changes wait until somebody needs the order, and are merged into it together. One by one, each would move all members behind it.
 */
class SmallSortedSet implements SortedSet {
  isChanged = false;
  #isOutgrown: boolean;
  /** In order, as it was before the changes that wait. */
  #ordered: readonly Scored[];
  readonly #added = new Set<Scored>();
  readonly #removed = new Set<Scored>();
  /** Undefined until a member is sought: many commands seek none. */
  #named: Map<string, Scored> | undefined;

  constructor({ texts, scores, isOutgrown }: Collection) {
    this.#isOutgrown = isOutgrown;
    this.#ordered = texts.map((member, index) => ({ member, score: scores[index] ?? 0 }));
  }

  get size(): number {
    return this.#ordered.length + this.#added.size - this.#removed.size;
  }

  get members(): readonly Scored[] {
    if (this.#added.size + this.#removed.size > 0) {
      const stayed = this.#ordered.filter((element) => !this.#removed.has(element));
      this.#ordered = merged(stayed, [...this.#added].sort(byScore));
      this.#added.clear();
      this.#removed.clear();
    }
    return this.#ordered;
  }

  part(): Part<Scored> {
    return { next: 0, items: this.members };
  }

  scoreOf(member: Buffer): number | undefined {
    return this.#find(nameOf(member))?.score;
  }

  rankOf(member: Buffer): number | undefined {
    const found = this.#find(nameOf(member));
    return found && countOf(this.members, (other) => byScore(other, found) < 0);
  }

  countBelow(bound: number, isIncluded: boolean): number {
    return countOf(this.members, ({ score }) => score < bound || (isIncluded && score === bound));
  }

  set(member: Buffer, score: number): boolean {
    const name = nameOf(member);
    const known = this.#find(name);
    if (known?.score === score) return false;
    if (known !== undefined) this.#remove(known);
    // A zero has no sign: this takes it away.
    const element = { member, score: score + 0 };
    this.#added.add(element);
    this.#named?.set(name, element);
    this.#isOutgrown ||= outgrows(this.size, member);
    this.isChanged = true;
    return true;
  }

  delete(member: Buffer): boolean {
    const name = nameOf(member);
    const known = this.#find(name);
    if (known === undefined) return false;
    this.#remove(known);
    this.#named?.delete(name);
    this.isChanged = true;
    return true;
  }

  take(from: number, to: number): readonly Scored[] {
    const taken = this.members.slice(from, to);
    for (const { member } of taken) this.delete(member);
    return taken;
  }

  toCollection(): Collection {
    const { members } = this;
    return {
      texts: members.map(({ member }) => member),
      scores: members.map(({ score }) => score),
      ...{ type: SortedSet.type, isOutgrown: this.#isOutgrown },
    };
  }

  #find(name: string): Scored | undefined {
    this.#named ??= new Map(this.members.map((element) => [nameOf(element.member), element]));
    return this.#named.get(name);
  }

  #remove(element: Scored): void {
    if (!this.#added.delete(element)) this.#removed.add(element);
  }
}

const rankedIn = ([rank = EMPTY]: Element): Scored => ({ member: memberIn(rank), score: scoreIn(rank) });

const scoredIn = ([name = EMPTY, score = EMPTY]: Element): Scored => ({
  member: nameIn(name),
  score: scoreIn(score),
});

class LargeSortedSet implements SortedSet {
  isChanged = false;
  readonly #held: Large;
  readonly #ranks: Tree;

  constructor(held: Large) {
    this.#held = held;
    this.#ranks = held.ranks ?? held.elements; // Sorted sets have ranks.
  }

  get size(): number {
    return this.#ranks.size;
  }

  get members(): Items<Scored> {
    return itemsOn(this.#ranks, rankedIn);
  }

  part(scan: Scan): Part<Scored> {
    return partOn(this.#held.elements, scan, scoredIn);
  }

  scoreOf(member: Buffer): number | undefined {
    const score = this.#held.elements.get(namedKey(member));
    return score && scoreIn(score);
  }

  rankOf(member: Buffer): number | undefined {
    const score = this.#held.elements.get(namedKey(member));
    return score && this.#ranks.placeOf(rankWith(score, member));
  }

  countBelow(score: number, isIncluded: boolean): number {
    const rank = rankOf(score);
    // That of the next higher score: none lies between the two.
    if (isIncluded) rank.writeBigUInt64BE(rank.readBigUInt64BE() + 1n);
    return this.#ranks.placeOf(rank);
  }

  set(member: Buffer, given: number): boolean {
    const [name, score] = [namedKey(member), rankOf(given)];
    const known = this.#held.elements.get(name);
    if (known?.equals(score) === true) return false;
    if (known !== undefined) this.#ranks.delete(rankWith(known, member));
    this.#ranks.put([rankWith(score, member)]);
    this.#held.elements.put([name, score]);
    this.#held.isOutgrown ||= outgrows(this.size, member);
    this.isChanged = true;
    return true;
  }

  delete(member: Buffer): boolean {
    const known = this.#held.elements.get(namedKey(member));
    if (known === undefined) return false;
    this.#ranks.delete(rankWith(known, member));
    this.#held.elements.delete(namedKey(member));
    this.isChanged = true;
    return true;
  }

  take(from: number, to: number): readonly Scored[] {
    const taken = this.members.slice(from, to);
    if (taken.length === 0) return taken;
    for (const { member } of taken) this.#held.elements.delete(namedKey(member));
    this.#ranks.cut(from, to);
    this.isChanged = true;
    return taken;
  }

  toCollection(): Large {
    return this.#held;
  }
}

/** The order of a sorted set. */
export const byScore = (a: Scored, b: Scored): number =>
  a.score === b.score ? Buffer.compare(a.member, b.member) : a.score - b.score;

/** How many members this is true for: first come all of them, and then those for which it is not. */
export function countOf(members: Items<Scored>, isBelow: (element: Scored) => boolean): number {
  let [from, to] = [0, members.length];
  while (from < to) {
    const middle = (from + to) >>> 1;
    if (isBelow(members.at(middle) as Scored))
      from = middle + 1; // In bounds.
    else to = middle;
  }
  return from;
}

/** Both are in order. */
function merged(stayed: readonly Scored[], added: readonly Scored[]): readonly Scored[] {
  const all: Scored[] = [];
  let from = 0;
  for (const element of added) {
    const to = countOf(stayed, (other) => byScore(other, element) < 0);
    for (; from < to; from += 1) all.push(stayed[from] as Scored); // In bounds.
    all.push(element);
  }
  return all.concat(stayed.slice(from));
}
