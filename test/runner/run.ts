/**
 * Runs tests from one queue, prints the progress and what failed, and closes with the line `N passed, N failed`.
 *
 *     npm test                               the set `usual`; `selection.ts` has the others
 *     npm test -- test/redis FILE            these folders and files; `test` is all of them
 *     npm test -- FILE --grep TITLE          only the tests whose titles match
 *     npm test -- FILE --verbose             also prints the output of files that pass
 *     npm test -- --jobs 1                   at most so many processes of tests at a time
 *     npm test -- --record test              writes the time of each file that passes to `durations.json` (Linux)
 *
 * TEST_RECORD=1 does the same as `--record`, also for `.ci/run`.
 * With PIAZZA_CI=1 a skipped test is a failure: whoever sets it has installed every foreign tool.
 */
import { availableParallelism } from 'node:os';
import { parseArgs } from 'node:util';

import { closingLine, failureOf, noCounts, sumOf, withSkipsAsFailures } from './counts.ts';
import { execute } from './execution.ts';
import { allFiles } from './files.ts';
import type { Job } from './jobs.ts';
import { runQueue } from './queue.ts';
import { jobsFor } from './selection.ts';

/** A job may take two of the 18 ranges of ports in `free-port.ts`. */
const JOBS_MAX = 8;

/** A job is stuck when it has taken three times as long as usual, and ten minutes more. */
const boundMsOf = ({ seconds }: Job): number => (3 * seconds + 600) * 1_000;

const { values, positionals } = parseArgs({
  allowPositionals: true,
  options: {
    grep: { type: 'string', short: 'g' },
    jobs: { type: 'string', default: `${JOBS_MAX}` },
    record: { type: 'boolean', default: process.env['TEST_RECORD'] === '1' },
    verbose: { type: 'boolean', default: false },
  },
});
if (!/^[1-9]\d*$/.test(values.jobs)) throw new Error(`--jobs takes a positive number, not "${values.jobs}"`);
if (values.record && (values.grep !== undefined || process.platform !== 'linux'))
  throw new Error('--record measures whole files, and only on Linux');

const jobs = jobsFor(positionals);
const fileCount = jobs.flatMap(({ files }) => files).length;
const running = new Set<Job>();
let total = noCounts;
let done = 0;

const secondsSince = (began: number): string => `${((performance.now() - began) / 1_000).toFixed(0)} s`;

async function run(job: Job, isInBackground: boolean): Promise<number | undefined> {
  const began = performance.now();
  running.add(job);
  const result = await execute(job, {
    boundMs: boundMsOf(job),
    grep: values.grep,
    isRecorded: values.record,
    isInBackground,
  });
  running.delete(job);
  const counts = process.env['PIAZZA_CI'] === '1' ? withSkipsAsFailures(result.counts) : result.counts;
  const hasFailed = counts.failed > 0;
  total = sumOf(
    total,
    hasFailed ? { ...counts, complaints: [`${job.name}:`, ...counts.complaints] } : counts,
  );
  done += 1;
  const progress = `[${done}/${jobs.length}] ${hasFailed ? '✗' : '✓'}`;
  console.log(
    `${progress} ${job.name} (${closingLine(counts)}; ${secondsSince(began)}${isInBackground ? ' in the background' : ''})`,
  );
  if (hasFailed || values.verbose) console.log(result.output.replace(/^(?=.)/gm, '    '));
  return result.processorSeconds;
}

function close(): void {
  if (total.passed + total.failed + total.skipped.length === 0) total = failureOf('no test was run');
  console.log(`\nThe tests took ${secondsSince(0)}.`);
  if (positionals.length === 0) {
    const left = allFiles.length - fileCount;
    console.log(
      `Left out: ${left} files of system, browser and slow unit tests. Run them with: npm run test:long`,
    );
  }
  if (total.skipped.length > 0)
    console.log(`\nSkipped for lack of a tool or a privilege:\n  ${total.skipped.join('\n  ')}`);
  if (total.failed > 0) console.log(`\nWhat failed:\n\n${total.complaints.join('\n\n')}`);
  console.log(`\n${closingLine(total)}`);
}

// The jobs end with this process: see `guardGroup`.
for (const signal of ['SIGINT', 'SIGTERM'] as const) {
  process.once(signal, () => {
    for (const { name } of running) total = sumOf(total, failureOf(`${name} was interrupted`));
    close();
    process.exit(130);
  });
}

console.log(`Running ${fileCount} of ${allFiles.length} test files.`);
await runQueue(jobs, { processors: availableParallelism(), jobsMax: Number(values.jobs) }, run);
close();
process.exitCode = total.failed === 0 ? 0 : 1;
