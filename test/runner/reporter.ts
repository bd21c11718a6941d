/**
 * Tells how a suite went: every failure readably at the end, every skip by name, and the counts for whoever asked.
 *
 * With `--reporter-option verbose=true` each test is named as it ends (the system tests take seconds each).
 * With TEST_REPORT=FILE a report is left in FILE as JSON, and the runner says the closing line;
 * without it the closing line is said here. A run whose process does not end by itself has left something
 * open (a socket, a timer, a child): that is said, and is a failure.
 */
import { writeFileSync, writeSync } from 'node:fs';
import { inspect } from 'node:util';

import Mocha, { type MochaOptions, type Runner, type Test } from 'mocha';

import { codeOf } from '../../src/common/util/thrown.ts';
import { closingLine, type Counts } from './counts.ts';
import { runningPrograms } from '../support/processes/program.ts';

/** A healthy run ends within milliseconds of its last test. */
const ENDING_PATIENCE_MS = 10_000;

const SIDE_LENGTH_MAX = 600;
const REASON_LINES_MAX = 25;

export interface Report {
  readonly counts: Counts;
  /** The time of each file in which a test passed, failed or was skipped. */
  readonly msByFile: Readonly<Record<string, number>>;
}

export default class Reporter {
  readonly #failures: Test[] = [];
  readonly #complaints: string[] = [];
  readonly #skipped: string[] = [];
  readonly #msByFile: Record<string, number> = {};
  readonly #verbose: boolean;
  #passes = 0;
  #lastAt = performance.now();

  constructor(runner: Runner, options: MochaOptions) {
    const asked = (options.reporterOptions ?? {}) as Readonly<Record<string, unknown>>;
    this.#verbose = asked['verbose'] === 'true' || asked['verbose'] === true;
    runner.on('pass', (test) => this.#passed(test));
    runner.on('fail', (test, error: unknown) => this.#failed(test, error));
    runner.on('pending', (test) => this.#skip(test));
    for (const event of ['pass', 'fail', 'pending']) runner.on(event, (test: Test) => this.#charge(test));
    runner.once('end', () => this.#end());
  }

  #charge({ file = '' }: Test): void {
    const now = performance.now();
    this.#msByFile[file] = (this.#msByFile[file] ?? 0) + now - this.#lastAt;
    this.#lastAt = now;
  }

  #passed(test: Test): void {
    const ms = test.duration ?? 0;
    this.#passes += 1;
    if (this.#verbose) say(`  ✓ ${titleOf(test)} (${ms} ms)`);
  }

  #failed(test: Test, error: unknown): void {
    // Mocha's own list wants the error on the test; a test can fail twice (its body, then a late throw).
    if (test.err === undefined && error instanceof Error) test.err = error;
    if (!this.#failures.includes(test)) this.#failures.push(test);
    this.#complaints.push(complaintOf(test, error));
    // Here too, and not only at the end: a run that is stopped has none.
    say(this.#verbose ? complaintOf(test, error) : `  ✗ ${titleOf(test)}`);
  }

  #skip(test: Test): void {
    this.#skipped.push(titleOf(test));
    if (this.#verbose) say(`  – ${titleOf(test)} (skipped)`);
  }

  #end(): void {
    if (this.#failures.length > 0) Mocha.reporters.Base.list(this.#failures);
    for (const title of this.#skipped) say(`  skipped: ${title}`);
    this.#leaveCounts({
      passed: this.#passes,
      failed: this.#failures.length,
      skipped: this.#skipped,
      complaints: this.#complaints,
    });
    setTimeout(endByForce, ENDING_PATIENCE_MS).unref();
  }

  #leaveCounts(counts: Counts): void {
    const file = process.env['TEST_REPORT'];
    if (file === undefined) say(`\n${closingLine(counts)}`);
    else writeFileSync(file, JSON.stringify({ counts, msByFile: this.#msByFile } satisfies Report));
  }
}

function endByForce(): void {
  writeSync(
    2,
    'The tests are over, but something still holds the process open (a socket, a timer, a child).\n',
  );
  // Mocha sets the status to the number of failures while the process exits; this handler is the later one.
  process.once('exit', () => {
    process.exitCode = 1;
  });
  process.exit();
}

/** Its title and the first lines of the reason. Some reasons tell the story of a whole cluster. */
function complaintOf(test: Test, error: unknown): string {
  const reason = error instanceof Error ? error.message : String(error);
  const running = codeOf(error) === 'ERR_MOCHA_TIMEOUT' ? runningPrograms() : [];
  const lines = [...reason.split('\n'), ...sidesOf(error), ...running].slice(0, REASON_LINES_MAX);
  return [`  ✗ ${titleOf(test)}`, ...lines.map((line) => `    ${line}`)].join('\n');
}

/** The message of a failed comparison abbreviates both sides, often to `[ Array(1) ]`. */
function sidesOf(error: unknown): readonly string[] {
  const { showDiff, actual, expected } = Object(error) as Record<string, unknown>;
  const textOf = (side: unknown): string =>
    inspect(side, { depth: 4, breakLength: Infinity, compact: true }).slice(0, SIDE_LENGTH_MAX);
  return showDiff === true && typeof actual === 'object'
    ? [`actual:   ${textOf(actual)}`, `expected: ${textOf(expected)}`]
    : [];
}

const titleOf = (test: Test): string => test.titlePath().join(' › ');

function say(line: string): void {
  process.stdout.write(`${line}\n`);
}
