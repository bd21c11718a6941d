/**
 * How long each test file takes, as `npm test -- --record test` has measured it.
 *
 * The table in `durations.json` decides which unit files `npm test` runs, the order of the queue, and what runs at the
 * same time.
 */
import { readFileSync, writeFileSync } from 'node:fs';

import { allFiles, isUnit } from './files.ts';

export interface Duration {
  readonly seconds: number;
  /** Includes the processes that the tests start. */
  readonly processorSeconds: number;
}

const TABLE = 'test/runner/durations.json';

/** Most unit files take about so long. The table has only those that take more than `SMALL_SECONDS_MAX`. */
const SMALL: Duration = { seconds: 0.1, processorSeconds: 0.1 };
const SMALL_SECONDS_MAX = 0.5;

/** Anything else that was never measured starts early, and gets a whole processor. */
export const UNKNOWN: Duration = { seconds: 60, processorSeconds: 60 };

type Table = Record<string, readonly [seconds: number, processorSeconds: number] | undefined>;

const readTable = (): Table => JSON.parse(readFileSync(TABLE, 'utf8')) as Table; // Written below.

const table = readTable();

const isLikelySmall = (file: string): boolean => isUnit(file) && !file.includes('/long/');

export function durationOf(file: string): Duration {
  const row = table[file];
  if (row === undefined) return isLikelySmall(file) ? SMALL : UNKNOWN;
  return { seconds: row[0], processorSeconds: row[1] };
}

const rounded = (seconds: number): number => Math.ceil(seconds * 10) / 10;

/** Divides what a process took among its files, by the time that their tests took. */
export function record(took: Duration, msByFile: ReadonlyMap<string, number>): void {
  const rows = readTable();
  const totalMs = [...msByFile.values()].reduce((sum, ms) => sum + ms, 0);
  for (const [file, ms] of msByFile) {
    const processorSeconds = rounded((took.processorSeconds * ms) / totalMs);
    // A unit test never waits, so a busy machine need not spoil its figure.
    const seconds = isUnit(file) ? processorSeconds : rounded((took.seconds * ms) / totalMs);
    rows[file] =
      isLikelySmall(file) && seconds <= SMALL_SECONDS_MAX ? undefined : [seconds, processorSeconds];
  }
  const lines = allFiles.flatMap((file) => (rows[file] ? [`  "${file}": [${rows[file].join(', ')}]`] : []));
  writeFileSync(TABLE, `{\n${lines.join(',\n')}\n}\n`);
}
