/**
 * A built program that runs as a real process: its lines as they come, and its end.
 *
 * The programs are taken from dist (TEST_DIST names another place). Whatever a test leaves running is killed
 * when the test process ends.
 */
import { type ChildProcess, spawn } from 'node:child_process';
import { join } from 'node:path';

import packageJson from '../../../package.json' with { type: 'json' };
import { LineSplitter } from '../../../src/coordination/children/io/output.ts';
import { checkDescriptors } from './descriptors.ts';
import { guardGroup } from './session.ts';
import { programEnvironment } from './environment.ts';
import { withPatience } from './patient.ts';

export type ProgramName = keyof typeof packageJson.bin;

export interface ProgramEnd {
  readonly status: number | undefined;
  readonly signal: string | undefined;
}

/** For people. */
export const endOf = ({ status, signal }: ProgramEnd): string =>
  signal === undefined ? `it has ended with status ${status}` : `${signal} has ended it`;

/** Ends a wait for what never comes. It is no deadline: no machine should take so long for what does come. */
export const PATIENCE_MS = 120_000;

/** A failure message shows so many of the last lines of standard error. */
const TAIL_LINES = 40;

const alive = new Set<Program>();
process.once('exit', () => {
  for (const program of alive) program.signal('SIGKILL');
});

/** For a test that hangs: what still runs, the latest first, and what each said last. */
export const runningPrograms = (): readonly string[] =>
  [...alive].reverse().flatMap(({ title, errors }) => [`$ ${title}`, ...errors.slice(-2)]);

export const programFile = (name: ProgramName): string =>
  join(process.env['TEST_DIST'] ?? 'dist', packageJson.bin[name].replace(/^dist\//, ''));

export class Program {
  readonly process: ChildProcess;
  readonly lines: string[] = [];
  readonly errors: string[] = [];
  readonly ended: Promise<ProgramEnd>;
  readonly title: string;
  readonly #waiting = new Set<() => void>();
  #end: ProgramEnd | undefined;

  /** `detached`: in a session of its own, as from another terminal. `prefix`: the arguments of a command that runs it. */
  constructor(
    name: ProgramName,
    args: readonly string[],
    env: NodeJS.ProcessEnv = process.env,
    { detached = false, prefix = [] }: { detached?: boolean; prefix?: readonly string[] } = {},
  ) {
    const words = withPatience(name, args);
    this.title = [name, ...words].join(' ');
    const [command = '', ...argv] = [...prefix, process.execPath, programFile(name), ...words];
    const child = spawn(command, argv, {
      stdio: ['ignore', 'pipe', 'pipe'],
      env: programEnvironment(env),
      detached,
    });
    if (detached) guardGroup(child);
    this.process = child;
    alive.add(this);
    checkDescriptors(this.pid);
    collect(child.stdout, this.lines, () => this.#wake());
    collect(child.stderr, this.errors, () => this.#wake());
    this.ended = new Promise((resolve) => {
      child.once('close', (status, signal) => {
        alive.delete(this);
        this.#end = { status: status ?? undefined, signal: signal ?? undefined };
        this.#wake();
        resolve(this.#end);
      });
    });
  }

  get pid(): number {
    return this.process.pid ?? 0;
  }

  get isOver(): boolean {
    return this.#end !== undefined;
  }

  /** Its command line, the last lines of its standard error, and how it ended. */
  get tail(): string {
    const state = this.#end === undefined ? 'it is running' : endOf(this.#end);
    return [`$ ${this.title}`, ...this.errors.slice(-TAIL_LINES), `(${state})`].join('\n    ');
  }

  /** The first line on standard output, from the given one on, that begins so. Fails when the program ends first. */
  async line(start: string, from = 0): Promise<string> {
    const deadline = performance.now() + PATIENCE_MS;
    for (;;) {
      const found = this.lines.slice(from).find((line) => line.startsWith(start));
      // The line may tell of a server that a prefix or the program itself has started.
      if (found !== undefined && !this.isOver) checkDescriptors(this.pid);
      if (found !== undefined) return found;
      const leftMs = deadline - performance.now();
      if (this.isOver || leftMs <= 0) throw new Error(`no line "${start}" came from\n${this.tail}`);
      await this.#nextNews(leftMs);
    }
  }

  signal(signal: NodeJS.Signals): void {
    if (!this.isOver) checkDescriptors(this.pid);
    this.process.kill(signal);
  }

  /** Ends it at once, also while it is paused, and waits for the end. */
  async kill(): Promise<void> {
    if (!this.isOver) this.signal('SIGKILL');
    await this.ended;
  }

  #nextNews(withinMs: number): Promise<void> {
    return new Promise((resolve) => {
      const timer = setTimeout(resolve, withinMs);
      this.#waiting.add(() => {
        clearTimeout(timer);
        resolve();
      });
    });
  }

  #wake(): void {
    for (const wake of this.#waiting) wake();
    this.#waiting.clear();
  }
}

function collect(stream: NodeJS.ReadableStream | null, lines: string[], news: () => void): void {
  const splitter = new LineSplitter((line) => {
    lines.push(line);
    news();
  });
  stream?.setEncoding('utf8');
  stream?.on('data', (text: string) => splitter.push(text));
}

interface Waiting {
  readonly withinMs?: number;
  /** The pause between two polls. */
  readonly pollMs?: number;
  /** Says how things are when patience ends. */
  readonly now?: () => string;
}

/** Waits until it holds; what it throws meanwhile counts as no. */
export async function until(
  what: string,
  holds: () => boolean | Promise<boolean>,
  { withinMs = PATIENCE_MS, pollMs = POLL_MS, now = () => '' }: Waiting = {},
): Promise<void> {
  const deadline = performance.now() + withinMs;
  while (
    !(await Promise.resolve()
      .then(holds)
      .catch(() => false))
  ) {
    if (performance.now() > deadline) throw new Error(`not ${what} within ${withinMs} ms; ${now()}`);
    await pause(pollMs);
  }
}

const POLL_MS = 20;

/** For a state that lasts, if each poll takes processor time from the servers, as a whole status does. */
export const STATUS_POLL_MS = 100;

export const pause = (ms: number): Promise<void> => new Promise((resolve) => setTimeout(resolve, ms));
