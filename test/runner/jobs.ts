/**
 * A job is what one process runs: a test file, or several.
 *
 * Small unit files run in batches, since a process takes longer to start than their tests take. The files that share a
 * cluster run in one process, which starts the cluster once.
 */
import { secondsOf } from './durations.ts';
import { demandingFiles, isDeepSimulation, isUnit, sharesCluster } from './files.ts';

/** Long enough to pay for a process, and short enough to keep all processors busy until the end. */
const BATCH_SECONDS_MAX = 40;

export interface Job {
  readonly name: string;
  readonly files: readonly string[];
  readonly seconds: number;
  readonly isAlone: boolean;
}

const jobOf = (files: readonly string[]): Job => ({
  name: files.length === 1 ? files[0] : `${files[0]} and ${files.length - 1} more`,
  files,
  seconds: secondsOf(files),
  isAlone: demandingFiles.includes(files[0]),
});

/** Neighbours stay together, because they load the same sources. */
function batchesOf(files: readonly string[]): readonly (readonly string[])[] {
  const batches: string[][] = [];
  for (const file of files) {
    const last = batches.at(-1);
    if (last !== undefined && secondsOf([...last, file]) <= BATCH_SECONDS_MAX) last.push(file);
    else batches.push([file]);
  }
  return batches;
}

export function jobsOf(files: readonly string[]): readonly Job[] {
  const singles = files.filter((file) => !isUnit(file) && !sharesCluster(file)).map((file) => [file]);
  const units = files.filter((file) => isUnit(file) && !isDeepSimulation(file));
  const batches = [units, files.filter(isDeepSimulation)].flatMap(batchesOf);
  const groups = [...batches, files.filter(sharesCluster), ...singles];
  return groups.filter((group) => group.length > 0).map(jobOf);
}
