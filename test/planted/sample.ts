/**
 * The mutations that CI tries for one commit, and what their outcomes mean there.
 *
 * Any change of the product gives a seed another story, so a short search may miss a mutation that a long one finds. A
 * mutation that is undecided when its time is over therefore neither passes nor fails.
 */
import { chanceOf } from '../runner/commit.ts';
import { closingLine, failureOf, noCounts, sumOf } from '../runner/counts.ts';
import type { Bug } from './bug.ts';

const BY_TEST = 10;
const BY_SEEDS = 4;

/** The time for the whole sample, and for one search through seeds. */
export const SAMPLE_MS = 240_000;
export const SAMPLE_SEARCH_MS = 60_000;

export type Outcome = 'found' | 'not found' | 'undecided';

/** The mutations that name a test come first, since most are decided within seconds. */
export function sampleOf(bugs: readonly Bug[], commit: string): readonly Bug[] {
  const shuffled = bugs.toSorted((a, b) => chanceOf(commit, a.name) - chanceOf(commit, b.name));
  return [
    ...shuffled.filter(({ test }) => test !== undefined).slice(0, BY_TEST),
    ...shuffled.filter(({ test }) => test === undefined).slice(0, BY_SEEDS),
  ];
}

/** `outcomes` are by the name of the mutation. */
export function summaryOf(outcomes: ReadonlyMap<string, Outcome>): {
  lines: readonly string[];
  hasFailed: boolean;
} {
  const namesOf = (outcome: Outcome): readonly string[] =>
    [...outcomes.keys()].filter((name) => outcomes.get(name) === outcome);
  const passed = namesOf('found').length;
  const troubles = namesOf('not found').map((name) => `not found: npm run planted -- --only ${name}`);
  if (passed + troubles.length === 0) troubles.push('no mutation was decided');
  const counts = troubles.map(failureOf).reduce(sumOf, { ...noCounts, passed });
  const hasFailed = counts.failed > 0;
  const undecided = namesOf('undecided').map((name) => `Undecided, and not counted: ${name}`);
  const complaints = hasFailed ? ['What failed:', ...counts.complaints] : [];
  return { lines: [...undecided, ...complaints, closingLine(counts)], hasFailed };
}
