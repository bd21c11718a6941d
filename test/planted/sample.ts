/**
 * The mutations that the gate and the deep tier try for one source, and what their outcomes mean there.
 *
 * Any change of the product gives a seed another story, so a short search may miss a mutation that a long one finds. A
 * mutation that is undecided after its few seeds therefore neither passes nor fails.
 */
import { closingLine, failureOf, noCounts, sumOf } from '../runner/counts.ts';
import { seedFor } from '../support/seeds.ts';
import type { Bug } from './bug.ts';

const BY_TEST = 10;
const BY_SEEDS = 4;

/** A search of the sample tries so many seeds. */
export const SAMPLE_SEEDS = 20;

export type Outcome = 'found' | 'not found' | 'undecided';

/** Mutations that name a test, or those that name none. */
export function sampleOf(bugs: readonly Bug[], isBySeeds: boolean): readonly Bug[] {
  return bugs
    .filter(({ test }) => (test === undefined) === isBySeeds)
    .toSorted((a, b) => seedFor(a.name) - seedFor(b.name))
    .slice(0, isBySeeds ? BY_SEEDS : BY_TEST);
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
