/** Gathers the members of a union, each once. A map of strings would not do: it finds long ones by their lengths alone. */
import { checksum } from '../../common/util/checksum.ts';
import type { Elements } from '../keyspace/elements.ts';
import { checkCount, Gathering } from './gathering.ts';

/** Such numbers need no memory of their own. */
const SMALL_INTEGER = 2 ** 30 - 1;

export class Distinct {
  /** In the order in which they came. */
  readonly members: Buffer[] = [];
  readonly #gathering = new Gathering();
  /** The place of the last member with each checksum, and for each member that of the one before it; or -1. */
  readonly #last = new Map<number, number>();
  readonly #before: number[] = [];

  /** @throws Refusal if one of these sets alone has too many members. */
  constructor(sets: readonly Elements[]) {
    for (const { size } of sets) checkCount(size);
  }

  /**
   * Returns its place in `members`.
   * @throws Refusal if they are too many.
   */
  add(member: Buffer): number {
    const sum = checksum(member) & SMALL_INTEGER;
    const last = this.#last.get(sum) ?? -1;
    for (let place = last; place >= 0; place = this.#before[place] ?? -1)
      if (this.members[place]?.equals(member) === true) return place;
    this.#gathering.add(member.length, 1);
    this.#last.set(sum, this.members.length);
    this.#before.push(last);
    return this.members.push(member) - 1;
  }
}
