/**
 * Invariants (invariants) about the coordination servers that lead, one after the other, and sometimes two at a time: one that
 * was replaced may not know it yet.
 *
 *     one for each term     no term has two leaders
 *     nothing is forgotten  who begins to lead knows all that was ever announced, whoever announces it, and when
 *     no step back          under one leader, no partition goes back to an older epoch
 *
 * That a number means one configuration for ever, whoever gives it out, `invariants.ts` checks.
 */
import { invariant } from '../../src/common/invariant.ts';
import type { View } from '../../src/common/view.ts';
import type { Place } from './weather.ts';

interface Reign {
  readonly leader: Place;
  readonly term: number;
  /** By partition: the epoch with which it began, and the last that it has announced. */
  readonly first: readonly number[];
  last: readonly number[];
}

export class LeaderInvariants {
  readonly #reigns: Reign[] = [];

  /** A server leads: this is what it knows. */
  begins(leader: Place, term: number, view: View): void {
    const epochs = epochsOf(view);
    for (const before of this.#reigns) {
      invariant(before.term !== term, () => `${before.leader} and ${leader} both lead under term ${term}`);
      if (before.term < term) checkKnown(before, { leader, term, first: epochs, last: epochs });
    }
    this.#reigns.push({ leader, term, first: epochs, last: epochs });
  }

  /** What it announces under this term. */
  announces(term: number, view: View): void {
    const reign = this.#reigns.find((one) => one.term === term);
    invariant(reign, () => `something is announced under term ${term}, and nobody has led under it`);
    const epochs = epochsOf(view);
    epochs.forEach((epoch, partition) => {
      const before = reign.last[partition] ?? 0;
      invariant(epoch >= before, () => `partition ${partition} went back from epoch ${before} to ${epoch}`);
    });
    reign.last = epochs;
    for (const later of this.#reigns) if (later.term > term) checkKnown(reign, later);
  }
}

const epochsOf = (view: View): readonly number[] => view.configurations.map(({ epoch }) => epoch);

function checkKnown(before: Reign, { leader, term, first }: Reign): void {
  before.last.forEach((epoch, partition) => {
    const known = first[partition] ?? 0;
    invariant(
      known >= epoch,
      () =>
        `${leader} leads under term ${term} and knows partition ${partition} under epoch ${known}: ` +
        `${before.leader} has announced ${epoch} under term ${before.term}`,
    );
  });
}
