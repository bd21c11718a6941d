/**
 * A job is what one process runs: a test file, several files, or a command.
 *
 * Small unit files run in batches, since a process takes longer to start than their tests take. The files that share a
 * cluster run in one process, which starts the cluster once.
 */
import { type Duration, durationOf, UNKNOWN } from './durations.ts';
import { isUnit, runsAlone, sharesCluster } from './files.ts';
import { isLongSimulation, mayYield } from './usual.ts';

/** Long enough to pay for a process, and short enough to keep all processors busy until the end. */
const BATCH_SECONDS_MAX = 40;

export interface Job extends Duration {
  readonly name: string;
  readonly files: readonly string[];
  /** A line for the shell that runs instead of files, and prints `N passed, N failed`. */
  readonly command?: string;
  readonly isAlone: boolean;
  /** Whether it may run in the background, on the processor time that other jobs leave over. */
  readonly mayYield?: boolean;
}

export const commandJob = (name: string, command: string): Job => ({
  name,
  command,
  files: [],
  isAlone: false,
  ...UNKNOWN,
});

const totalOf = (files: readonly string[], field: keyof Duration): number =>
  files.reduce((sum, file) => sum + durationOf(file)[field], 0);

const jobOf = (files: readonly string[]): Job => ({
  name: files.length === 1 ? files[0] : `${files[0]} and ${files.length - 1} more`,
  files,
  isAlone: files.some(runsAlone),
  mayYield: files.every(mayYield),
  seconds: totalOf(files, 'seconds'),
  processorSeconds: totalOf(files, 'processorSeconds'),
});

/** Neighbours stay together, because they load the same sources. */
function batchesOf(files: readonly string[]): readonly (readonly string[])[] {
  const batches: string[][] = [];
  for (const file of files) {
    const last = batches.at(-1);
    if (last !== undefined && totalOf([...last, file], 'seconds') <= BATCH_SECONDS_MAX) last.push(file);
    else batches.push([file]);
  }
  return batches;
}

export function jobsOf(files: readonly string[]): readonly Job[] {
  const singles = files.filter((file) => !isUnit(file) && !sharesCluster(file)).map((file) => [file]);
  const units = files.filter((file) => isUnit(file) && !isLongSimulation(file));
  const batches = [units, files.filter(isLongSimulation)].flatMap(batchesOf);
  const groups = [...batches, files.filter(sharesCluster), ...singles];
  return groups.filter((group) => group.length > 0).map(jobOf);
}
