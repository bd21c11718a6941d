/**
 * The suites of tests, and how one of them is run.
 *
 * A suite that dies, hangs or finds no test is a failure, never a silence. With PIAZZA_CI=1 a skipped test is one too:
 * who sets it has installed every foreign tool. Programs under test see no PIAZZA_ variable of the caller's: their
 * settings come from the tests alone.
 */
import { type ChildProcess, spawn } from 'node:child_process';
import { mkdtempSync, readFileSync, rmSync } from 'node:fs';
import { availableParallelism, loadavg, tmpdir } from 'node:os';
import { join } from 'node:path';

import { LineCutter } from '../../src/coordination/children/io/output.ts';
import { closingLine, type Counts, countsIn, noCounts, sumOf, withSkipsAsFailures } from './counts.ts';
import { notQuick, releaseTitles, slowFiles } from './slow-files.ts';

interface Suite {
  readonly command: readonly string[];
  /** After this the suite is stuck: it is ended, and has failed. On a busy machine the time counts by our share of it. */
  readonly boundMs: number;
  /** Beyond this it is too slow to be run before every commit, and says so. */
  readonly comfortMs: number;
}

const mocha = (config: string, ...spec: readonly string[]): Pick<Suite, 'command'> => ({
  command: [
    process.execPath,
    'node_modules/mocha/bin/mocha.js',
    '--config',
    `.mocharc.${config}.json`,
    '--forbid-only',
    ...spec,
  ],
});

/** Seeds that nobody has tried. What they find is printed with the seed, and told as short as it can be. */
function freshSeeds(seconds: number): readonly string[] {
  const seed = (Math.floor(Date.now() / 1_000) % 1_000_000) * 1_000;
  return `npm run --silent sim -- --seed ${seed} --seconds ${seconds} --shrink`.split(' ');
}

type Kind = keyof typeof slowFiles;

const quick = (kind: Kind, config: string, ...spec: readonly string[]): Pick<Suite, 'command'> =>
  mocha(config, ...slowFiles[kind].flatMap((file) => ['--ignore', file]), ...spec);

const LONG_FILES = 'test/system/long/*.test.ts';

const FOR_RELEASES = ['--grep', releaseTitles.join('|')];

/** With the configuration of the system tests, which names no files of its own. */
const slow = (...words: readonly string[]): Pick<Suite, 'command'> =>
  mocha('system', ...FOR_RELEASES, '--invert', ...words);

const suites = {
  unit: { ...quick('unit', 'unit'), boundMs: 420_000, comfortMs: 150_000 },
  simulation: { command: freshSeeds(30), boundMs: 360_000, comfortMs: 60_000 },
  parts: { ...quick('parts', 'system', 'test/system/parts/*.test.ts'), boundMs: 420_000, comfortMs: 120_000 },
  server: {
    ...quick('server', 'system', 'test/system/server/*.test.ts'),
    boundMs: 420_000,
    comfortMs: 100_000,
  },
  clients: {
    ...quick('clients', 'system', 'test/system/clients/*.test.ts'),
    boundMs: 420_000,
    comfortMs: 130_000,
  },
  system: { ...quick('system', 'system', 'test/system/*.test.ts'), boundMs: 420_000, comfortMs: 130_000 },
  browser: { ...quick('browser', 'browser'), boundMs: 240_000, comfortMs: 40_000 },
  alone: { ...quick('alone', 'system', 'test/system/alone/*.test.ts'), boundMs: 200_000, comfortMs: 30_000 },
  types: {
    command: ['sh', '-c', 'npm run --silent check && echo 1 passed, 0 failed || echo 0 passed, 1 failed'],
    boundMs: 300_000,
    comfortMs: 40_000,
  },
  'quick-unit': {
    // Property tests try a tenth of their cases.
    command: [
      'env',
      'FC_RUNS=10',
      ...quick('unit', 'unit', ...notQuick.flatMap((files) => ['--ignore', files])).command,
    ],
    boundMs: 300_000,
    comfortMs: 50_000,
  },
  'quick-simulation': { command: freshSeeds(5), boundMs: 360_000, comfortMs: 20_000 },
  'slow-unit': { ...slow('--timeout', '30000', ...slowFiles.unit), boundMs: 600_000, comfortMs: 120_000 },
  'slow-parts': { ...slow(...slowFiles.parts), boundMs: 900_000, comfortMs: 240_000 },
  'slow-server': { ...slow(...slowFiles.server), boundMs: 420_000, comfortMs: 120_000 },
  'slow-clients': { ...slow(...slowFiles.clients), boundMs: 600_000, comfortMs: 180_000 },
  'slow-system': { ...slow(...slowFiles.system), boundMs: 1_200_000, comfortMs: 600_000 },
  'slow-browser': { ...slow(...slowFiles.browser), boundMs: 240_000, comfortMs: 60_000 },
  long: { ...slow(LONG_FILES), boundMs: 900_000, comfortMs: 300_000 },
  release: {
    ...mocha('system', ...FOR_RELEASES, LONG_FILES, ...Object.values(slowFiles).flat()),
    boundMs: 2_400_000,
    comfortMs: 900_000,
  },
} as const satisfies Readonly<Record<string, Suite>>;

export type SuiteName = keyof typeof suites;

export const isSuite = (name: string): name is SuiteName => Object.hasOwn(suites, name);
export const suiteNames = Object.keys(suites);

const NAME_CHARACTERS = Math.max(...suiteNames.map((name) => name.length)) + 2;

/** What a suite has printed is read to its end, unless something that it has left behind holds the pipe open. */
const LAST_WORDS_MS = 1_000;

const LOOK_MS = 1_000;

/** The suites that run, so that who stops this program stops them too. */
const running = new Set<ChildProcess>();

/** Everything that the suite prints appears at once, each line behind its name. */
export async function runSuite(name: SuiteName): Promise<Counts> {
  const suite: Suite = suites[name];
  const lines: string[] = [];
  const say = (line: string): void => {
    lines.push(line);
    process.stdout.write(`${name.padEnd(NAME_CHARACTERS)}${line}`.trimEnd() + '\n');
  };
  const room = mkdtempSync(join(tmpdir(), 'piazza-tests-'));
  const countsFile = join(room, 'counts.json');
  const started = performance.now();
  try {
    const end = await run(suite, countsFile, say);
    const told = readCounts(countsFile) ?? countsIn(lines);
    const counts = judge(name, end, told);
    const ms = performance.now() - started;
    if (ms > suite.comfortMs && counts.slowest.length > 0) sayWhatIsSlow(counts, say);
    say(`${closingLine(counts)} in ${(ms / 1_000).toFixed(1)} s`);
    return counts;
  } finally {
    rmSync(room, { recursive: true, force: true });
  }
}

export function stopSuites(signal: NodeJS.Signals): void {
  for (const child of running) signalGroup(child, signal);
}

/** How a suite ended: by itself with a status, by a signal, or by our patience. */
interface End {
  readonly status: number | undefined;
  readonly isStuck: boolean;
}

async function run(
  { command, boundMs }: Suite,
  countsFile: string,
  say: (line: string) => void,
): Promise<End> {
  const [program = '', ...args] = command;
  // A group of its own, so that the bound ends whatever the tests have started.
  const child = spawn(program, args, {
    stdio: ['ignore', 'pipe', 'pipe'],
    env: { ...withoutOurs(process.env), TEST_COUNTS: countsFile },
    detached: true,
  });
  running.add(child);
  const closed = Promise.all([child.stdout, child.stderr].map((stream) => read(stream, say)));
  let isStuck = false;
  let leftMs = boundMs;
  const bound = setInterval(() => {
    leftMs -= LOOK_MS * Math.min(1, availableParallelism() / (loadavg()[0] ?? 0));
    isStuck = leftMs <= 0;
    if (isStuck) signalGroup(child, 'SIGKILL');
  }, LOOK_MS);
  const status = await new Promise<number | undefined>((resolve, reject) => {
    child.once('error', reject);
    child.once('exit', (code) => resolve(code ?? undefined));
  });
  clearInterval(bound);
  running.delete(child);
  signalGroup(child, 'SIGKILL'); // Whatever a broken test has left behind.
  await Promise.race([closed, new Promise((resolve) => setTimeout(resolve, LAST_WORDS_MS).unref())]);
  return { status, isStuck };
}

function read(stream: NodeJS.ReadableStream, say: (line: string) => void): Promise<void> {
  const cutter = new LineCutter(say);
  stream.setEncoding('utf8');
  stream.on('data', (text: string) => cutter.push(text));
  return new Promise((resolve) => {
    stream.once('close', () => {
      cutter.end();
      resolve();
    });
  });
}

const withoutOurs = (environment: NodeJS.ProcessEnv): NodeJS.ProcessEnv =>
  Object.fromEntries(Object.entries(environment).filter(([name]) => !name.startsWith('PIAZZA_')));

function readCounts(file: string): Counts | undefined {
  try {
    return JSON.parse(readFileSync(file, 'utf8')) as Counts; // Written by our own reporter.
  } catch {
    return undefined; // The suite died before its end, or is none of mocha's.
  }
}

function judge(name: SuiteName, end: End, told: Counts | undefined): Counts {
  const counts =
    process.env['PIAZZA_CI'] === '1' ? withSkipsAsFailures(told ?? noCounts) : (told ?? noCounts);
  const trouble = troubleIn(end, told);
  return trouble === undefined
    ? counts
    : sumOf(counts, { ...noCounts, failed: 1, complaints: [`  ✗ ${name} ${trouble}`] });
}

/** What went wrong with the suite itself, beside its tests. */
function troubleIn({ status, isStuck }: End, told: Counts | undefined): string | undefined {
  if (isStuck) return 'did not end in time and was stopped';
  if (told === undefined) return `died before its end (status ${status ?? 'unknown'})`;
  if (told.passed + told.failed + told.skipped.length === 0) return 'found no test to run';
  if (status !== 0 && told.failed === 0)
    return `ended with status ${status ?? 'unknown'}, though no test failed`;
  return undefined;
}

function sayWhatIsSlow({ slowest }: Counts, say: (line: string) => void): void {
  say('This is slower than is comfortable. The slowest tests:');
  for (const { title, ms } of slowest) say(`${String(ms).padStart(7)} ms  ${title}`);
}

function signalGroup({ pid }: ChildProcess, signal: NodeJS.Signals): void {
  if (pid === undefined) return;
  try {
    process.kill(-pid, signal);
  } catch {
    // Nobody is left in the group.
  }
}
