/**
 * `npm run planted -- [--only NAME] [--seeds 300] [--first 1] [--minutes 4] [--children 2]`: is each planted bug found?
 *
 *     for each bug:   a private copy with the bug   ─► seeds 1, 2, 3 … until somebody complains, or its test
 *                     the same without the bug      ─► must pass: else it was not the bug that was found
 *
 * A bug that survives means that the world is too kind, a judge too blind, or the rule not needed.
 *
 * The seed that has found a bug is kept in `found.json`, and tried first the next time. After a change of the product it
 * tells another story, but with the same faults and clients.
 */
import { readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { parseArgs } from 'node:util';

import type { Bug } from './bug.ts';
import { bugs } from './bugs.ts';
import { failureIn, type Search, search } from './search.ts';
import { Workshop } from './workshop.ts';

const CHILDREN_MAX = 2;
const SEEDS = 'test/planted/seeds.ts';
const FOUND = join(import.meta.dirname, 'found.json');

const { values } = parseArgs({
  options: {
    only: { type: 'string', multiple: true },
    seeds: { type: 'string', default: '300' },
    first: { type: 'string', default: '1' },
    /** For each bug. */
    minutes: { type: 'string', default: '4' },
    children: { type: 'string', default: '1' },
    /** What was found is told in full, not by its first line. */
    story: { type: 'boolean', default: false },
  },
});

const interrupted = new AbortController();
for (const signal of ['SIGINT', 'SIGTERM'] as const) process.once(signal, () => interrupted.abort());
const bounds = { ms: Number(values.minutes) * 60_000, signal: interrupted.signal };

const workshop = new Workshop();

const lastSeeds = (): Record<string, number> =>
  JSON.parse(readFileSync(FOUND, 'utf8')) as Record<string, number>; // Written below.

function remember({ name }: Bug, seed: number): void {
  const seeds = { ...lastSeeds(), [name]: seed };
  const inOrder = Object.fromEntries(bugs.map((bug) => [bug.name, seeds[bug.name]]));
  writeFileSync(FOUND, `${JSON.stringify(inOrder, undefined, 2)}\n`);
}

function seedsFor({ name }: Bug): readonly number[] {
  const all = Array.from({ length: Number(values.seeds) }, (_, index) => Number(values.first) + index);
  const last = lastSeeds()[name];
  return last === undefined ? all : [...new Set([last, ...all])];
}

/** Nothing checks the types of a bug, and such an end would count as a find. */
function checkNames(complaint: string | undefined): void {
  if (complaint?.includes('ReferenceError') === true)
    throw new Error(`it names something that the code does not have: ${complaint}`);
}

/** By world: what is wrong with the product as it is. */
const sound = new Map<string, Promise<Search>>();

async function huntInWorlds(bug: Bug): Promise<Search> {
  const { worlds, isOfStore } = bug;
  const order = { ...(worlds && { worlds }), ...(isOfStore && { isOfStore }), seeds: seedsFor(bug) };
  const found = await search(await workshop.bundle(SEEDS, bug), order, bounds);
  if (found.seed === undefined || found.complaint === undefined) return found;
  checkNames(found.complaint);
  const world = { ...order, seeds: [found.seed] };
  const name = JSON.stringify(world);
  const without = sound.get(name) ?? workshop.sound(SEEDS).then((path) => search(path, world, bounds));
  sound.set(name, without);
  const { complaint } = await without;
  if (complaint !== undefined) throw new Error(`seed ${found.seed} fails without it, too: ${complaint}`);
  remember(bug, found.seed);
  return found;
}

async function huntByTest(bug: Bug, test: string): Promise<Search> {
  const without = await failureIn(await workshop.sound(test), bounds);
  if (without !== undefined) throw new Error(`"${without}" fails without it, too`);
  const complaint = await failureIn(await workshop.bundle(test, bug), bounds);
  checkNames(complaint);
  return { seed: undefined, complaint };
}

const cells = (name: string, rule: string, seed: string, ms: string): string =>
  `${name.padEnd(42)} ${rule.padEnd(9)} ${seed.padStart(6)} ${ms.padStart(8)}`;

/** The line that names the judge: a heading says less than what it heads. */
function lineOf(complaint: string): string {
  const [heading = '', first = heading] = complaint.split('\n');
  return values.story ? complaint : (heading.endsWith(':') ? first : heading).trim().slice(0, 120);
}

/** Returns whether it was found. */
async function hunt(bug: Bug): Promise<boolean> {
  const began = performance.now();
  const tell = (by: string, what: string): void =>
    console.log(`${cells(bug.name, bug.rule, by, (performance.now() - began).toFixed(0))}  ${what}`);
  try {
    const { seed, complaint } = await (bug.test === undefined
      ? huntInWorlds(bug)
      : huntByTest(bug, bug.test));
    tell(`${seed ?? 'test'}`, complaint === undefined ? 'NOT FOUND' : lineOf(complaint));
    return complaint !== undefined;
  } catch (error) {
    if (interrupted.signal.aborted) throw error;
    tell('-', `NOT FOUND: ${String(error)}`);
    return false;
  }
}

async function main(): Promise<number> {
  const { only } = values;
  const unknown = only?.filter((name) => !bugs.some((bug) => bug.name === name)) ?? [];
  if (unknown.length > 0) throw new Error(`no planted bug is called ${unknown.join(', ')}`);
  const wanted = bugs.filter(({ name }) => only?.includes(name) ?? true);
  const left = [...wanted];
  let found = 0;
  const huntOn = async (): Promise<void> => {
    for (let bug = left.shift(); bug !== undefined; bug = left.shift()) if (await hunt(bug)) found += 1;
  };
  console.log(`${cells('bug', 'rule', 'seed', 'ms')}  found by`);
  await Promise.all(Array.from({ length: Math.min(CHILDREN_MAX, Number(values.children)) }, huntOn));
  console.log(`${found} found, ${wanted.length - found} not found`);
  return found === wanted.length ? 0 : 1;
}

try {
  process.exitCode = await main();
} catch (error) {
  if (!interrupted.signal.aborted) throw error;
  process.exitCode = 130;
} finally {
  workshop.close();
}
