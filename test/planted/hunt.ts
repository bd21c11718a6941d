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
 *
 * `--sample` tries the few that the gate tries for this source (`sample.ts`), and `--sample --by-seeds` those of the deep tier.
 * A sample writes no file.
 */
import { readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { parseArgs } from 'node:util';

import type { Bug } from './bug.ts';
import { bugs } from './bugs.ts';
import { type Outcome, SAMPLE_SEEDS, sampleOf, summaryOf } from './sample.ts';
import { failureIn, type Search, search, Undecided } from './search.ts';
import { Workshop } from './workshop.ts';

const CHILDREN_MAX = 2;
const SEEDS = 'test/planted/seeds.ts';
const LAW_SETTINGS = 'test/support/law-settings.ts';
const FOUND = join(import.meta.dirname, 'found.json');

const { values } = parseArgs({
  options: {
    only: { type: 'string', multiple: true },
    seeds: { type: 'string', default: '300' },
    first: { type: 'string', default: '1' },
    /** For each bug. */
    minutes: { type: 'string', default: '4' },
    children: { type: 'string', default: '1' },
    /** Also those that name a test are hunted in simulations. */
    'by-seeds': { type: 'boolean', default: false },
    sample: { type: 'boolean', default: false },
    /** What was found is told in full, not by its first line. */
    story: { type: 'boolean', default: false },
  },
});

const interrupted = new AbortController();
for (const signal of ['SIGINT', 'SIGTERM'] as const) process.once(signal, () => interrupted.abort());

const bounds = {
  ms: values.sample ? undefined : Number(values.minutes) * 60_000,
  signal: interrupted.signal,
};

const workshop = new Workshop();

const lastSeeds = (): Record<string, number> =>
  JSON.parse(readFileSync(FOUND, 'utf8')) as Record<string, number>; // Written below.

function remember({ name }: Bug, seed: number): void {
  const seeds = { ...lastSeeds(), [name]: seed };
  const inOrder = Object.fromEntries(bugs.map((bug) => [bug.name, seeds[bug.name]]));
  writeFileSync(FOUND, `${JSON.stringify(inOrder, undefined, 2)}\n`);
}

function seedsFor({ name, isOfStore }: Bug): readonly number[] {
  // A seed of a store alone is short, and finds less.
  const length = (values.sample ? SAMPLE_SEEDS : Number(values.seeds)) * (isOfStore ? 10 : 1);
  const all = Array.from({ length }, (_, index) => Number(values.first) + index);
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
  const { worlds, isOfStore, isOfElections, isOfTransactions } = bug;
  const order = { worlds, isOfStore, isOfElections, isOfTransactions, seeds: seedsFor(bug) };
  const found = await search(await workshop.bundle(SEEDS, bug), order, bounds);
  if (values.sample && found.complaint === undefined) throw new Undecided('its few seeds have passed');
  if (found.seed === undefined || found.complaint === undefined) return found;
  checkNames(found.complaint);
  const world = { ...order, seeds: [found.seed] };
  const name = JSON.stringify(world);
  const without = sound.get(name) ?? workshop.sound(SEEDS).then((path) => search(path, world, bounds));
  sound.set(name, without);
  const { complaint } = await without;
  if (complaint !== undefined) throw new Error(`seed ${found.seed} fails without it, too: ${complaint}`);
  if (!values.sample) remember(bug, found.seed);
  return found;
}

/** By test file: what fails with the product as it is. */
const soundTests = new Map<string, Promise<string | undefined>>();

async function huntByTest(bug: Bug, test: string): Promise<Search> {
  // With the fixed seed of the property tests, the verdict is the same each time.
  const settings = await workshop.sound(LAW_SETTINGS);
  const run =
    soundTests.get(test) ?? workshop.sound(test).then((path) => failureIn([settings, path], bounds));
  soundTests.set(test, run);
  const without = await run;
  if (without !== undefined) throw new Error(`"${without}" fails without it, too`);
  const complaint = await failureIn([settings, await workshop.bundle(test, bug)], bounds);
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

async function hunt(bug: Bug): Promise<Outcome> {
  const began = performance.now();
  const tell = (by: string, what: string): void =>
    console.log(`${cells(bug.name, bug.rule, by, (performance.now() - began).toFixed(0))}  ${what}`);
  try {
    interrupted.signal.throwIfAborted();
    const { seed, complaint } = await (bug.test === undefined || values['by-seeds']
      ? huntInWorlds(bug)
      : huntByTest(bug, bug.test));
    tell(`${seed ?? 'test'}`, complaint === undefined ? 'NOT FOUND' : lineOf(complaint));
    return complaint === undefined ? 'not found' : 'found';
  } catch (error) {
    if (interrupted.signal.aborted) throw error;
    const outcome = error instanceof Undecided ? 'undecided' : 'not found';
    tell('-', `${outcome.toUpperCase()}: ${String(error)}`);
    return outcome;
  }
}

async function main(): Promise<number> {
  const { only } = values;
  const unknown = only?.filter((name) => !bugs.some((bug) => bug.name === name)) ?? [];
  if (unknown.length > 0) throw new Error(`no planted bug is called ${unknown.join(', ')}`);
  const named = bugs.filter(({ name }) => only?.includes(name) ?? true);
  const wanted = values.sample ? sampleOf(named, values['by-seeds']) : named;
  const left = [...wanted];
  const outcomes = new Map<string, Outcome>();
  const huntOn = async (): Promise<void> => {
    for (let bug = left.shift(); bug !== undefined; bug = left.shift())
      outcomes.set(bug.name, await hunt(bug));
  };
  console.log(`${cells('bug', 'rule', 'seed', 'ms')}  found by`);
  await Promise.all(Array.from({ length: Math.min(CHILDREN_MAX, Number(values.children)) }, huntOn));
  if (values.sample) {
    const { lines, hasFailed } = summaryOf(outcomes);
    console.log(lines.join('\n'));
    return hasFailed ? 1 : 0;
  }
  const found = [...outcomes.values()].filter((outcome) => outcome === 'found').length;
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
