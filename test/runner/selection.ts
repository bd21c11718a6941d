/** What an argument on the runner's command line selects: a named set of tests, a folder or a file. */
import { relative } from 'node:path';

import { SIMULATING_NODE } from '../support/v8-options.ts';
import { chanceOf, currentCommit } from './commit.ts';
import { durationOf } from './durations.ts';
import { allFiles, isUnit } from './files.ts';
import { commandJob, type Job, jobsOf } from './jobs.ts';
import { isUsual } from './usual.ts';

/** `npm run quick` runs the unit files that take at most so long. */
const QUICK_SECONDS_MAX = 1;

/** For each kind of simulation, `npm run test:long` tries so many seeds that no earlier commit has tried. */
const FRESH_SEEDS = [
  '--count 3',
  '--sick --count 1',
  '--store --count 100',
  '--elections --count 20',
  '--reverts --count 2',
  '--waits --count 2',
  '--search --count 2',
  '--ring-search --count 2',
  '--transactions --count 12',
  '--users --count 3',
];

interface Selection {
  readonly has: (file: string) => boolean;
  /** Checks that are not test files. */
  readonly commands?: () => readonly Job[];
}

const types = (): Job => commandJob('types', 'npm run --silent check && echo 1 passed, 0 failed');

/** Each job has a bundle of its own, since `npm run sim` would rewrite the file that another job is loading. */
function freshSeeds(options: string, index = 0): Job {
  const words = `--seed ${chanceOf(currentCommit(), 'simulation') % 1_000_000_000} ${options}`;
  const file = `dist/.simulation/fresh-${index}.js`;
  const format = '--bundle --platform=node --format=esm --packages=external --log-level=warning';
  const bundle = `node_modules/.bin/esbuild test/simulation/run.ts ${format} --outfile=${file}`;
  const node = SIMULATING_NODE.map((word) => `'${word}'`).join(' ');
  return commandJob(`npm run sim -- ${words}`, `${bundle} && ${node} ${file} ${words}`);
}

const SETS: Readonly<Record<string, Selection>> = {
  usual: { has: isUsual },
  long: {
    has: (file) => !isUsual(file),
    commands: () => FRESH_SEEDS.map((options, at) => ({ ...freshSeeds(options, at), mayYield: true })),
  },
  unit: { has: isUnit },
  quick: {
    has: (file) => isUnit(file) && durationOf(file).seconds <= QUICK_SECONDS_MAX,
    commands: () => [types(), freshSeeds('--troubled 10000')],
  },
};

function selectionOf(word: string): Selection {
  if (Object.hasOwn(SETS, word)) return SETS[word];
  const path = relative('', word);
  const has = (file: string): boolean => file === path || file.startsWith(`${path}/`);
  if (allFiles.some(has)) return { has };
  throw new Error(
    `"${word}" is no test file, no folder of tests, and none of: ${Object.keys(SETS).join(', ')}`,
  );
}

export function jobsFor(words: readonly string[]): readonly Job[] {
  const selections = (words.length === 0 ? ['usual'] : words).map(selectionOf);
  const files = allFiles.filter((file) => selections.some(({ has }) => has(file)));
  return [...selections.flatMap(({ commands }) => commands?.() ?? []), ...jobsOf(files)];
}
