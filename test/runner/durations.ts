/**
 * The processor seconds of each test file, with the processes that it starts, and the gate's budget.
 *
 * `durations.json` counts in the seconds of a slow machine. What a run measures is converted by the median of its jobs,
 * which takes this machine's speed out of the table, and out of the verdict on the budget.
 */
import { readFileSync, writeFileSync } from 'node:fs';

import { allFiles, gateFiles, isUnit, tierOf } from './files.ts';

/** Two processors of the slow machine take 18 minutes for that. `.ci/run` also installs, checks and tries mutations. */
export const GATE_SECONDS_MAX = 2_200;

/** The table must keep the budget. A measurement is less exact, and may be so many times the budget. */
const TOLERANCE = 1.2;

const TABLE = 'test/runner/durations.json';

/** The table leaves out the unit files that take at most so long. */
const SMALL_SECONDS_MAX = 0.5;

/** A median of fewer jobs says little about the machine. */
const JOBS_MIN = 9;

/** Processor seconds by file. */
export type Durations = Readonly<Record<string, number>>;

const table: Durations = JSON.parse(readFileSync(TABLE, 'utf8'));

const guessFor = (file: string): number => (file.includes('/deep/') ? 60 : isUnit(file) ? 0.1 : 10);

export const secondsOf = (files: readonly string[], measured: Durations = {}): number =>
  files.reduce((sum, file) => sum + (measured[file] ?? table[file] ?? guessFor(file)), 0);

/** Converts what each job has taken here into the seconds of the table. Undefined if there are too few jobs to tell. */
export function converted(jobs: readonly Durations[]): Durations | undefined {
  const ratios = jobs
    .filter((job) => Object.keys(job).some((file) => table[file] >= 2))
    .map((job) => secondsOf(Object.keys(job)) / secondsOf(Object.keys(job), job))
    .filter(Number.isFinite)
    .sort((a, b) => a - b);
  if (ratios.length < JOBS_MIN) return undefined;
  const median = ratios[ratios.length >> 1];
  return Object.fromEntries(jobs.flatMap(Object.entries).map(([file, seconds]) => [file, median * seconds]));
}

/** Undefined if the gate is within its budget. Files that were not measured count as the table says. */
export function budgetComplaint(measured: Durations): string | undefined {
  const seconds = Math.round(secondsOf(gateFiles, measured));
  if (secondsOf(gateFiles) <= GATE_SECONDS_MAX && seconds <= TOLERANCE * GATE_SECONDS_MAX) return undefined;
  const growthOf = (file: string): number => Math.round(secondsOf([file], measured) - secondsOf([file]));
  const grown = gateFiles.toSorted((a, b) => growthOf(b) - growthOf(a)).slice(0, 3);
  return [
    `the gate is over its budget of ${GATE_SECONDS_MAX} processor seconds: shorten tests, or move them to test/deep`,
    `    it takes ${secondsOf(gateFiles).toFixed(0)} by the table, and ${seconds} by this run`,
    ...grown.map((file) => `    ${file} has grown by ${growthOf(file)} s`),
  ].join('\n');
}

export function record(measured: Durations): void {
  const rows = allFiles
    .map((file) => [file, Math.ceil(10 * secondsOf([file], measured)) / 10] as const)
    .filter(([file]) => file in measured || file in table)
    .filter(([file, seconds]) => seconds > SMALL_SECONDS_MAX || !isUnit(file) || tierOf(file) === 'deep');
  writeFileSync(TABLE, `${JSON.stringify(Object.fromEntries(rows), undefined, 2)}\n`);
}
