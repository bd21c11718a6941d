/** A private copy is tried in a process of its own, under a bound: by simulated worlds, or by a test. */
import { execFile, spawn } from 'node:child_process';
import { createRequire } from 'node:module';
import { createInterface } from 'node:readline';

import { COMPUTING_OPTIONS, SIMULATING_NODE } from '../support/v8-options.ts';
import type { Line, Order } from './seeds.ts';

/** One world takes some seconds, and so does a test; one that takes so long never ends. */
const TRY_MS_MAX = 300_000;

/** In MiB: a bug that fills the memory dies of it alone. */
const HEAP = '--max-old-space-size=1024';

const MOCHA = createRequire(import.meta.url).resolve('mocha/bin/mocha.js');

/** The time was over, or the process ended, before a judge or a test had spoken. */
export class Undecided extends Error {}

export interface Bounds {
  /** The search is given up after so long. Undefined: only its seeds bound it. */
  readonly ms: number | undefined;
  /** Ends it at once. */
  readonly signal: AbortSignal;
}

export interface Search {
  /** The last world that was begun. */
  readonly seed: number | undefined;
  /** Undefined: nobody has noticed anything. */
  readonly complaint: string | undefined;
}

/**
 * The seed at which the worlds complain, and of what.
 * @throws Undecided when the time is over, or a world does not end or ends its process: that is no judge's verdict.
 */
export function search(program: string, order: Order, { ms, signal }: Bounds): Promise<Search> {
  const [node, ...options] = SIMULATING_NODE;
  const child = spawn(node, [...options, HEAP, program, JSON.stringify(order)], {
    stdio: ['ignore', 'pipe', 'inherit'],
    signal,
    killSignal: 'SIGKILL',
  });
  let found: Search = { seed: undefined, complaint: undefined };
  let isGivenUp = false;
  const stuck = setTimeout(() => child.kill('SIGKILL'), TRY_MS_MAX);
  const bound = ms && setTimeout(() => (isGivenUp = child.kill('SIGKILL')), ms);
  createInterface({ input: child.stdout }).on('line', (text) => {
    found = { complaint: undefined, ...(JSON.parse(text) as Line) }; // Written by seeds.ts.
    stuck.refresh();
  });
  return new Promise((resolve, reject) => {
    child.once('error', reject);
    child.once('close', (status) => {
      clearTimeout(stuck);
      clearTimeout(bound);
      if (status === 0 || found.complaint !== undefined) resolve(found);
      else if (isGivenUp) reject(new Undecided(`the time was over at seed ${found.seed}`));
      else if (found.seed === undefined) reject(new Error('the simulator could not be loaded'));
      else reject(new Undecided(`the world of seed ${found.seed} came to no verdict`));
    });
  });
}

interface Report {
  readonly failures: readonly { readonly fullTitle: string; readonly err: { readonly stack?: string } }[];
}

const failureOf = ({ failures: [first] }: Report): string | undefined =>
  first && `${first.fullTitle}\n${first.err.stack ?? ''}`;

/**
 * The title of the first test that fails, and below it why. Undefined: all pass.
 * @throws Undecided when the tests do not end.
 * @throws Error when the tests cannot be loaded.
 */
export function failureIn(files: readonly string[], { signal }: Bounds): Promise<string | undefined> {
  const words = [
    ...COMPUTING_OPTIONS,
    MOCHA,
    '--no-config',
    '--bail',
    '--exit',
    `--timeout=${0.8 * TRY_MS_MAX}`,
    '--reporter=json',
    ...files,
  ];
  const options = { signal, timeout: TRY_MS_MAX, killSignal: 'SIGKILL', maxBuffer: 1 << 28 } as const;
  return new Promise((resolve, reject) => {
    execFile(process.execPath, words, options, (error, report, errors) => {
      if (report.startsWith('{')) resolve(failureOf(JSON.parse(report) as Report)); // By mocha.
      else if (error?.killed === true) reject(new Undecided('the tests did not end in time'));
      else reject(new Error(`the tests came to no verdict ${errors}`));
    });
  });
}
