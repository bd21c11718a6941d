/** Seeded SORTs, for the comparison with Redis: only those whose replies it does not leave to chance. */
import type { Args, Draw, Makers } from './random-commands.ts';
import { listKeys } from './random-lists.ts';
import { setKeys } from './random-sets.ts';
import { sortedSetKeys } from './random-sorted-sets.ts';

const args = (text: string): readonly Buffer[] => text.split(' ').map((arg) => Buffer.from(arg));

/** Elements are names of general keys, which hold strings and hashes. */
const patterns = args('* * a* *->f1 *->f2 *->10 none* none* * *-> #* *x*');
const limits = args('0 0 1 2 3 -1 -5 100 x 9223372036854775807 9223372036854775808');

/** `anyKey`: one that may hold anything. */
export function sortingMakers({ pick, chance, some }: Draw, anyKey: () => Buffer): Makers {
  const arg = (text: string): Buffer => Buffer.from(text);
  const by = (pattern = pick(patterns)): Args => [pick(args('BY by')), pattern];
  const text = args('ALPHA');
  const limit = (): Args => some(() => [pick(args('LIMIT limit')), pick(limits), pick(limits)], 1);
  const direction = (): Args => some(() => [pick(args('ASC DESC desc foo'))], 1);
  const got = (most: number): Args => some(() => [arg('GET'), pick([...patterns, arg('#')])], most);
  const numeric = (): Args => [...some(by, 1), ...limit()];
  const unsorted = (): Args => [...by(arg('nosort')), ...limit()];
  const ofList = (): Args => [pick(listKeys), ...pick([numeric, unsorted])()];
  const ofSortedSet = (): Args => [pick(sortedSetKeys), ...pick([numeric, unsorted, () => text])()];
  const ofAny = (): Args => [chance(50) ? pick(setKeys) : anyKey(), ...numeric()];
  const answered = (): Args => [...pick([ofList, ofSortedSet, ofAny])(), ...got(3), ...direction()];
  // Only then does Redis compare all bytes of a text, and sort sets without being told how. It keeps the order of equal
  // elements if it sorts a whole list.
  const stored = (): Args => [
    ...pick([
      () => [pick(listKeys), ...by(), ...text],
      () => [anyKey(), ...text, ...limit()],
      () => [pick(setKeys), ...unsorted()],
      ofAny,
    ])(),
    ...got(1),
    ...direction(),
    arg('STORE'),
    chance(80) ? pick(listKeys) : anyKey(),
  ];
  return { sort: () => pick([answered, stored])(), sort_ro: () => (chance(95) ? answered() : stored()) };
}
