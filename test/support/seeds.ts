/**
 * Seeds that come from the source tree: each change of `src` tries something new, and nothing else draws a failure away.
 *
 * A seed that fails is added to `test/failed-seeds.txt`, and is tried in every later run. TEST_SEED=7 tries only that one.
 */
import { createHash } from 'node:crypto';
import { appendFileSync, readFileSync } from 'node:fs';
import { join } from 'node:path';

import { digestOf } from './source-tree.ts';

/** The deep tier runs in a copy, and names the checkout in which a seed must be kept. */
const KEPT = join(process.env['TEST_CHECKOUT'] ?? '.', 'test/failed-seeds.txt');

let source: string | undefined;

/** A number below a billion, for one purpose. */
export function seedFor(purpose: string): number {
  source ??= digestOf(['src']);
  return createHash('sha256').update(`${source} ${purpose}`).digest().readUInt32BE() % 1e9;
}

const keptFor = (purpose: string): readonly number[] =>
  [...readFileSync(KEPT, 'utf8').matchAll(/^(\d+) (.+)$/gm)]
    .filter((line) => line[2] === purpose)
    .map(([, seed]) => Number(seed));

function keep(purpose: string, seed: number): void {
  if (keptFor(purpose).includes(seed)) return;
  // Several processes may fail at once, and appended lines do not overwrite each other.
  appendFileSync(KEPT, `${seed} ${purpose}\n`);
  console.log(`Seed ${seed} is now kept in ${KEPT}. Commit that with the mend.`);
}

/** Declares `tests` for the source's seed, and for each one that has failed. `purpose` is their key in the list. */
export function withSeeds(purpose: string, tests: (seed: number) => void): void {
  const asked = process.env['TEST_SEED'];
  if (asked !== undefined && !/^\d{1,10}$/.test(asked)) throw new Error(`TEST_SEED is no seed: "${asked}"`);
  const seeds = asked === undefined ? [seedFor(purpose), ...keptFor(purpose)] : [Number(asked)];
  for (const seed of new Set<number>(seeds))
    describe(`with seed ${seed} for "${purpose}"`, () => {
      afterEach(function () {
        if (this.currentTest.state === 'failed') keep(purpose, seed);
      });
      tests(seed);
    });
}

/** One in `parts` of the cases of a long table, by a seed of `withSeeds`. With TEST_EVERY_CASE=1, as for a release, all. */
export const inTurn = <Case>(seed: number, cases: readonly Case[], parts: number): readonly Case[] =>
  cases.filter((_, at) => process.env['TEST_EVERY_CASE'] === '1' || (seed + at) % parts === 0);
