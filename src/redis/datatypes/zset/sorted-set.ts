/** A sorted set as commands see it. Members are ordered by score, then lexicographically. */
import { noteWork } from '../../../common/memory/drawing.ts';
import type { NewCollection } from '../../keyspace/whole-values.ts';
import type { Elements } from '../../keyspace/elements.ts';
import { exceeds, type ListpackLimits } from '../../keyspace/encoding-limits.ts';
import type { CollectionStorage } from '../../keyspace/collection-storage.ts';
import { countWhile, PackedElements } from '../../keyspace/packed.ts';
import {
  asOnePage,
  type ItemAt,
  type Items,
  PagedItems,
  type Part,
  partIn,
  partOn,
  type Scan,
} from '../../keyspace/pages/items.ts';
import { listedTreeOf } from '../../keyspace/pages/large.ts';
import { namedKey, nameAt } from '../../keyspace/pages/names.ts';
import { rankOf, rankWith, SCORE_BYTES, scoreAt, scoreIn } from './ranks.ts';
import type { Operand } from '../operand.ts';
import { removeRanks } from './trimming.ts';
import { sortedSetType } from './type.ts';

export interface Scored {
  readonly member: Buffer;
  /** Not NaN. */
  readonly score: number;
}

/** A new sorted set. `members` must already be sorted. */
export function collectionOfScored(members: readonly Scored[], limits: ListpackLimits): NewCollection {
  const texts: Buffer[] = [];
  const scores: number[] = [];
  for (const { member, score } of members) {
    noteWork();
    texts.push(member);
    // Adding 0 turns -0 into 0.
    scores.push(score + 0);
  }
  const isOutgrown = texts.some((member) => exceeds(limits, texts.length, member));
  return { type: sortedSetType, isOutgrown, texts, scores };
}

const inRecord: ItemAt<Scored> = (record, place) => ({
  member: record.textAt(place),
  score: scoreAt(record, place),
});

const byRank: ItemAt<Scored> = (page, place) => ({
  member: page.textAt(place, SCORE_BYTES),
  score: scoreIn(page.bytes, page.textStartAt(place)),
});

const scoreByName: ItemAt<number> = (page, place) => scoreIn(page.bytes, page.valueStartAt(place));

const byName: ItemAt<Scored> = (page, place) => ({
  member: nameAt(page, place),
  score: scoreByName(page, place),
});

export class SortedSet implements Elements {
  static readonly type = sortedSetType;
  readonly #storage: CollectionStorage;

  constructor(storage: CollectionStorage) {
    this.#storage = storage;
  }

  get size(): number {
    return this.#storage.size;
  }

  get members(): Items<Scored> {
    const { form } = this.#storage;
    return form instanceof PackedElements
      ? new PagedItems(asOnePage(form), inRecord)
      : new PagedItems(listedTreeOf(form), byRank, SCORE_BYTES);
  }

  /** The set as an input of ZUNION and its relatives. */
  get operand(): Operand {
    const { form } = this.#storage;
    const scoreOf: Operand['scoreOf'] = (member) => this.scoreOf(member);
    return form instanceof PackedElements
      ? { members: asOnePage(form), tree: undefined, scoreAt, scoreOf }
      : { members: form.elements, tree: form.elements, scoreAt: scoreByName, scoreOf };
  }

  /** One step of a scan over the members. */
  part(scan: Scan): Part<Scored> {
    const { form } = this.#storage;
    if (!this.#storage.isOutgrown) return { next: 0, items: this.members.slice() };
    return form instanceof PackedElements
      ? partIn(form, scan, inRecord)
      : partOn(form.elements, scan, byName);
  }

  /**
   * Called with the members that a command is about to add. Redis chooses the encoding by their number and lengths,
   * even if some are duplicates or end up not being added.
   */
  expect(members: readonly Scored[]): void {
    const storage = this.#storage;
    if (storage.isOutgrown) return;
    const { zset } = storage.limits;
    if (members.some(({ member }) => exceeds(zset, members.length, member))) storage.outgrow();
  }

  scoreOf(member: Buffer): number | undefined {
    const form = this.#storage.use();
    if (form instanceof PackedElements) {
      const place = form.placeOf(member);
      return place < 0 ? undefined : scoreAt(form, place);
    }
    const score = form.elements.get(namedKey(member));
    return score && scoreIn(score);
  }

  /** A member's zero-based rank, or undefined if it is not in the set. */
  rankOf(member: Buffer): number | undefined {
    const form = this.#storage.use();
    if (form instanceof PackedElements) {
      const place = form.placeOf(member);
      return place < 0 ? undefined : place;
    }
    const score = form.elements.get(namedKey(member));
    return score && listedTreeOf(form).placeOf(rankWith(score, member));
  }

  /** The number of members whose score is below `score`, or at most `score` if `isIncluded`. */
  countBelow(score: number, isIncluded: boolean): number {
    const { form } = this.#storage;
    if (form instanceof PackedElements)
      return countWhile(form.size, (at) =>
        isIncluded ? scoreAt(form, at) <= score : scoreAt(form, at) < score,
      );
    const rank = rankOf(score);
    // Adding 1 to the encoded score gives the next higher double.
    if (isIncluded) rank.writeBigUInt64BE(rank.readBigUInt64BE() + 1n);
    return listedTreeOf(form).placeOf(rank);
  }

  /** Adds a member or updates its score. Returns whether the set changed. */
  set(member: Buffer, score: number): boolean {
    const { size } = this;
    const form = this.#storage.use();
    if (form instanceof PackedElements) {
      if (!setInRecord(form, member, score)) return false;
    } else {
      const bytes = rankOf(score);
      const known = form.elements.swap(namedKey(member), bytes);
      if (known?.equals(bytes) === true) return false;
      if (known !== undefined) listedTreeOf(form).delete(rankWith(known, member));
      listedTreeOf(form).put([rankWith(bytes, member)]);
    }
    if (this.size > size && exceeds(this.#storage.limits.zset, this.size, member)) this.#storage.outgrow();
    this.#storage.noteChange(2 * member.length);
    return true;
  }

  /** Returns whether the member was there. */
  delete(member: Buffer): boolean {
    const form = this.#storage.use();
    if (form instanceof PackedElements) {
      if (!form.delete(member)) return false;
    } else {
      const name = namedKey(member);
      const known = form.elements.get(name);
      if (known === undefined) return false;
      listedTreeOf(form).delete(rankWith(known, member));
      form.elements.delete(name);
    }
    this.#storage.noteChange();
    return true;
  }

  /** Removes the members with ranks from `from` up to `to`, exclusive. */
  remove(from: number, to: number): void {
    if (from >= to) return;
    const form = this.#storage.use();
    if (form instanceof PackedElements) form.cut(from, to);
    else removeRanks(form, from, to);
    this.#storage.noteChange();
  }

  /** Like `remove`, but also returns the removed members. */
  take(from: number, to: number): readonly Scored[] {
    const taken = this.members.slice(from, to);
    this.remove(from, to);
    return taken;
  }
}

/** Adds a member to a single-record set, or updates its score. Returns whether the record changed. */
function setInRecord(record: PackedElements, member: Buffer, score: number): boolean {
  const known = record.placeOf(member);
  if (known >= 0 && scoreAt(record, known) === score) return false;
  if (known >= 0) record.cut(known, known + 1);
  const place = countWhile(record.size, (at) => {
    const other = scoreAt(record, at);
    return other === score ? record.compareAt(at, member) < 0 : other < score;
  });
  record.put(place, place, [member]);
  // Adding 0 turns -0 into 0.
  record.writable().writeDoubleBE(score + 0, record.startOf(place));
  return true;
}

/** Counts the members for which `isBelow` is true, by binary search. They must all come before the other members. */
export const countOf = (members: Items<Scored>, isBelow: (element: Scored) => boolean): number =>
  countWhile(members.length, (place) => isBelow(members.at(place) as Scored)); // In bounds.
