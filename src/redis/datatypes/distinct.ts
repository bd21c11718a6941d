/**
 * Collects the members of a union without duplicates. A map of strings would be slow: V8 hashes long strings by their
 * length alone.
 */
import { checksum } from '../../common/util/checksum.ts';
import type { PackedElements } from '../keyspace/packed.ts';
import { checksumAt } from '../keyspace/pages/names.ts';
import { checkCount, ResultBudget } from '../keyspace/result-budget.ts';
import { memberAt, type Operand } from './operand.ts';

/** V8 stores integers up to this size without allocating memory. */
const SMALL_INTEGER = 2 ** 30 - 1;

export class DistinctMembers {
  /** The members, in insertion order. */
  readonly members: Buffer[] = [];
  readonly #budget = new ResultBudget();
  /**
   * Hash chains: `#last` maps a checksum to the index of its latest member, and `#before` links each member to the
   * previous one with the same checksum, or to -1.
   */
  readonly #last = new Map<number, number>();
  readonly #before: number[] = [];

  /** @throws CommandError if one of these sets alone has too many members. */
  constructor(sets: readonly Operand[]) {
    for (const { members } of sets) checkCount(members.size);
  }

  /**
   * Adds a member unless it is already present, and returns its index in `members`.
   * @throws CommandError if there are too many members.
   */
  add(source: Operand, page: PackedElements, at: number): number {
    const member = memberAt(source, page, at);
    const sum = (source.tree === undefined ? checksum(member) : checksumAt(page, at)) & SMALL_INTEGER;
    const last = this.#last.get(sum) ?? -1;
    for (let place = last; place >= 0; place = this.#before[place] ?? -1)
      if (this.members[place]?.equals(member) === true) return place;
    this.#budget.add(member.length, 1);
    this.#last.set(sum, this.members.length);
    this.#before.push(last);
    return this.members.push(member) - 1;
  }
}
