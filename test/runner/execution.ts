/** Runs one job, and judges it. A file that cannot be loaded, dies, hangs or has no test is a failure, never a silence. */
import { existsSync, mkdtempSync, readFileSync, realpathSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';

import { COMPUTING_OPTIONS, SERVING_ENV, SERVING_OPTIONS, SIMULATING_NODE } from '../support/v8-options.ts';
import { bundle, bundlePathOf } from './bundle.ts';
import { type End, runChild } from './child.ts';
import { type Counts, failureOf, noCounts, sumOf } from './counts.ts';
import type { Durations } from './durations.ts';
import { countsCosts, isDeepSimulation, isUnit, usesRegistry } from './files.ts';
import type { Job } from './jobs.ts';
import type { Report } from './reporter.ts';

const PRELOADS = [
  'test/support/cloud-guard.ts',
  'test/runner/preload.ts',
  'test/support/law-settings.ts',
  'test/support/processes/descriptors.ts',
];
const REPORTER = 'test/runner/reporter.ts';

/** Spares large buffers most of their page faults. Servers under test keep the allocator that users have. */
const HUGE_PAGES = { GLIBC_TUNABLES: 'glibc.malloc.hugetlb=1' };

export interface Options {
  /** For each test. The whole job may take twice as long. */
  readonly timeoutMs: number;
  /** Only the tests whose titles match are run. */
  readonly grep?: string | undefined;
}

export interface Result {
  readonly counts: Counts;
  readonly output: string;
  /** The job's processor time, divided among its files by the time that their tests took. Only Linux tells it. */
  readonly took?: Durations;
}

export async function execute(job: Job, options: Options): Promise<Result> {
  const folder = realpathSync(mkdtempSync(join(tmpdir(), 'piazza-tests-')));
  const remove = (): void => rmSync(folder, { recursive: true, force: true });
  process.once('exit', remove);
  try {
    await bundle([...PRELOADS, REPORTER, ...job.files], folder);
    return await runBundles(job, folder, options);
  } catch (error) {
    return { counts: failureOf(`${job.name} could not be run: ${String(error)}`), output: '' };
  } finally {
    process.off('exit', remove);
    remove();
  }
}

async function runBundles(job: Job, folder: string, options: Options): Promise<Result> {
  const path = join(folder, 'report.json');
  // The machine's certificates slow down each start of Node.
  const certificates = job.files.some(usesRegistry) ? {} : { NODE_EXTRA_CA_CERTS: undefined };
  const env = { TEST_REPORT: path, ...certificates, ...tuningOf(job).env };
  const end = await runChild(mochaCommand(job, folder, options), { boundMs: 2 * options.timeoutMs, env });
  if (!existsSync(path)) return { counts: judge(job, end, undefined), output: end.output };
  const report = JSON.parse(readFileSync(path, 'utf8')) as Report; // Written by our own reporter.
  const msByFile = new Map(job.files.map((file) => [file, report.msByFile[bundlePathOf(file, folder)] ?? 0]));
  const empty = options.grep === undefined ? job.files.filter((file) => msByFile.get(file) === 0) : [];
  const counts = empty
    .map((file) => failureOf(`${file} ran no test`))
    .reduce(sumOf, judge(job, end, report.counts));
  const { processorSeconds, output } = end;
  if (processorSeconds === undefined) return { counts, output };
  const totalMs = [...msByFile.values()].reduce((sum, ms) => sum + ms);
  const shares = [...msByFile].map(([file, ms]) => [file, (processorSeconds * ms) / totalMs]);
  return { counts, output, took: Object.fromEntries(shares) };
}

/** The Node.js, with its options, and the environment that save a job processor time. */
function tuningOf({ files }: Job): { readonly node: readonly string[]; readonly env: NodeJS.ProcessEnv } {
  if (files.every(isDeepSimulation)) return { node: SIMULATING_NODE, env: HUGE_PAGES };
  if (files.every(isUnit)) return { node: [process.execPath, ...COMPUTING_OPTIONS], env: HUGE_PAGES };
  if (files.some(countsCosts)) return { node: [process.execPath], env: {} };
  return { node: [process.execPath, ...SERVING_OPTIONS], env: SERVING_ENV };
}

function mochaCommand(job: Job, folder: string, { grep, timeoutMs }: Options): readonly string[] {
  const { files } = job;
  return [
    ...tuningOf(job).node,
    'node_modules/mocha/bin/mocha.js',
    '--no-config',
    '--forbid-only',
    `--timeout=${timeoutMs}`,
    `--reporter=${bundlePathOf(REPORTER, folder)}`,
    `--reporter-option=verbose=${!files.every(isUnit)}`,
    ...PRELOADS.map((file) => `--require=${bundlePathOf(file, folder)}`),
    ...(grep === undefined ? [] : [`--grep=${grep}`]),
    ...files.map((file) => bundlePathOf(file, folder)),
  ];
}

/** Adds what went wrong with the process itself to what it told of its tests. */
function judge({ name }: Job, { status, isStuck }: End, told: Counts | undefined): Counts {
  const failing = (trouble: string): Counts => sumOf(told ?? noCounts, failureOf(`${name} ${trouble}`));
  if (isStuck) return failing('did not end in time and was stopped');
  if (told === undefined) return failing(`died before its end (status ${status})`);
  if (status !== 0 && told.failed === 0) return failing(`ended with status ${status}, though no test failed`);
  return told;
}
