/**
 * Runs tests from one queue, prints the progress and what failed, and closes with the line `N passed, N failed`.
 *
 *     npm test                               the set `usual`; `selection.ts` has the others, such as `gate`
 *     npm test -- test/redis FILE            these folders and files; `test` is all of them
 *     npm test -- FILE --grep TITLE          only the tests whose titles match
 *     npm test -- FILE --verbose             also prints the output of files that pass
 *     npm test -- --jobs 1                   so many processes of tests at a time
 *     npm test -- gate --record              writes the time of each file that passes to `durations.json` (Linux)
 *     npm run test:deep                      the set `deep`, without the files that have passed (`deep.sh`)
 *     npm run test:deep -- FILE              these folders and files, even if they have passed
 *
 * With PIAZZA_CI=1 a skipped test is a failure: whoever sets it has installed every foreign tool.
 */
import { availableParallelism } from 'node:os';
import { parseArgs } from 'node:util';

import { closingLine, failureOf, noCounts, sumOf, withSkipsAsFailures } from './counts.ts';
import { budgetComplaint, converted, type Durations, record, secondsOf } from './durations.ts';
import { execute } from './execution.ts';
import { allFiles, gateFiles } from './files.ts';
import { type Job, jobsOf } from './jobs.ts';
import { digestsOf, notePass, passesIn } from './passes.ts';
import { runQueue } from './queue.ts';
import { filesFor } from './selection.ts';

/** Jobs wait for a third of their time. Each may take two of the 18 ranges of ports in `free-port.ts`. */
const JOBS = Math.min(8, Math.ceil(1.5 * availableParallelism()));

/** A test hangs when it has taken ten times as long as its whole job should, and five minutes more. */
const timeoutMsOf = ({ seconds }: Job): number => Math.ceil(10 * seconds + 300) * 1_000;

const { values, positionals } = parseArgs({
  allowPositionals: true,
  options: {
    grep: { type: 'string', short: 'g' },
    jobs: { type: 'string', default: `${JOBS}` },
    passes: { type: 'string' },
    record: { type: 'boolean', default: false },
    verbose: { type: 'boolean', default: false },
  },
});
if (!/^[1-9]\d*$/.test(values.jobs)) throw new Error(`--jobs takes a positive number, not "${values.jobs}"`);

const { passes } = values;
const chosen = filesFor(positionals.length > 0 ? positionals : [passes ? 'deep' : 'usual']);
const digests = passes ? digestsOf(chosen) : undefined;
const passed = passes && positionals.length === 0 ? passesIn(passes) : {};
const files = chosen.filter((file) => !passes || passed[file] !== digests.get(file));
const jobs = jobsOf(files);
const running = new Set<Job>();
const measured: Durations[] = [];
let total = noCounts;
let done = 0;

const secondsSince = (began: number): string => `${((performance.now() - began) / 1_000).toFixed(0)} s`;

function fail(what: string): void {
  total = sumOf(total, failureOf(what));
}

async function run(job: Job): Promise<void> {
  const began = performance.now();
  running.add(job);
  const result = await execute(job, { timeoutMs: timeoutMsOf(job), grep: values.grep });
  running.delete(job);
  const counts = process.env['PIAZZA_CI'] === '1' ? withSkipsAsFailures(result.counts) : result.counts;
  const hasFailed = counts.failed > 0;
  if (values.grep === undefined && counts.failed + counts.skipped.length === 0) {
    if (passes) for (const file of job.files) notePass(passes, file, digests.get(file));
    if (result.took !== undefined) measured.push(result.took);
  }
  total = sumOf(
    total,
    hasFailed ? { ...counts, complaints: [`${job.name}:`, ...counts.complaints] } : counts,
  );
  done += 1;
  const progress = `[${done}/${jobs.length}] ${hasFailed ? '✗' : '✓'}`;
  console.log(`${progress} ${job.name} (${closingLine(counts)}; ${secondsSince(began)})`);
  if (hasFailed || values.verbose) console.log(result.output.replace(/^(?=.)/gm, '    '));
}

function judgeDurations(): void {
  const durations = converted(measured);
  if (durations === undefined) return values.record ? fail('--record needs more files') : undefined;
  if (values.record) record(durations);
  if (!files.some((file) => gateFiles.includes(file))) return;
  console.log(`\nThe whole gate takes ${secondsOf(gateFiles, durations).toFixed(0)} s of its budget.`);
  const complaint = budgetComplaint(durations);
  if (complaint !== undefined) fail(complaint);
}

function close(): void {
  if (jobs.length > 0 && total.passed + total.failed + total.skipped.length === 0) fail('no test was run');
  console.log(`\nThe tests took ${secondsSince(0)}.`);
  if (positionals.length === 0 && passes === undefined)
    console.log('For the whole gate, run: npm test -- gate. For all other tests: npm run test:deep');
  if (total.skipped.length > 0)
    console.log(`\nSkipped for lack of a tool or a privilege:\n  ${total.skipped.join('\n  ')}`);
  if (total.failed > 0) console.log(`\nWhat failed:\n\n${total.complaints.join('\n\n')}`);
  console.log(`\n${closingLine(total)}`);
}

// The jobs end with this process: see `guardGroup`.
for (const signal of ['SIGINT', 'SIGTERM'] as const) {
  process.once(signal, () => {
    for (const { name } of running) fail(`${name} was interrupted`);
    close();
    process.exit(130);
  });
}

console.log(`Running ${files.length} of ${allFiles.length} test files.`);
if (files.length < chosen.length)
  console.log(`${chosen.length - files.length} more have passed already, with the same source.`);
await runQueue(jobs, Number(values.jobs), run);
judgeDurations();
close();
process.exitCode = total.failed === 0 ? 0 : 1;
