/**
 * Seeds that come from the source tree: each change of `src` tries something new, and nothing else draws a failure away.
 *
 * A seed that fails is added to `test/failed-seeds.json`, and is tried in every later run. TEST_SEED=7 tries only that one.
 */
import { createHash } from 'node:crypto';
import { readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';

import failedSeeds from '../failed-seeds.json' with { type: 'json' };
import { digestOf } from './source-tree.ts';

/** The deep tier runs in a copy, and names the checkout in which a seed must be kept. */
const KEPT = join(process.env['TEST_CHECKOUT'] ?? '.', 'test/failed-seeds.json');

let source: string | undefined;

/** A number below a billion, for one purpose. */
export function seedFor(purpose: string): number {
  source ??= digestOf(['src']);
  return createHash('sha256').update(`${source} ${purpose}`).digest().readUInt32BE() % 1e9;
}

function keep(purpose: string, seed: number): void {
  const kept: Record<string, readonly number[]> = JSON.parse(readFileSync(KEPT, 'utf8'));
  kept[purpose] = [...new Set([...(kept[purpose] ?? []), seed])];
  const rows = Object.entries(kept).map(
    ([name, seeds]) => `  ${JSON.stringify(name)}: [${seeds.join(', ')}]`,
  );
  writeFileSync(KEPT, `{\n${rows.join(',\n')}\n}\n`);
  console.log(`Seed ${seed} is now kept in ${KEPT}. Commit that with the mend.`);
}

/** Declares `tests` for the source's seed, and for each one that has failed. `purpose` is their key in the list. */
export function withSeeds(purpose: string, tests: (seed: number) => void): void {
  const asked = process.env['TEST_SEED'];
  if (asked !== undefined && !/^\d{1,10}$/.test(asked)) throw new Error(`TEST_SEED is no seed: "${asked}"`);
  const seeds = asked === undefined ? [seedFor(purpose), ...(failedSeeds[purpose] ?? [])] : [Number(asked)];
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
