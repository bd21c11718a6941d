/** A program, ours as it is built or a test's own from its source: its lines as they come, and its end. */
import { type ChildProcess, spawn } from 'node:child_process';
import { readFileSync } from 'node:fs';
import { resolve as resolvePath } from 'node:path';

import { LineSplitter } from '../../../src/coordination/children/io/output.ts';
import { checkDescriptors } from './descriptors.ts';
import { withoutCertificates } from './environment.ts';
import { endOf, type ProgramEnd } from './program.ts';

export class Spawned {
  readonly process: ChildProcess;
  readonly lines: string[] = [];
  readonly errors: string[] = [];
  readonly ended: Promise<ProgramEnd>;
  readonly #waiting = new Set<() => void>();
  #end: ProgramEnd | undefined;

  /** `file`: from the root of the project, a source file or a bundle (`dist/slave/main.js`). */
  constructor(file: string, args: readonly string[] = [], env: NodeJS.ProcessEnv = process.env) {
    const isBuilt = !file.endsWith('.ts');
    const path = resolvePath(import.meta.dirname, '../../..', file);
    this.process = spawn(process.execPath, [...(isBuilt ? [] : ['--import', 'tsx']), path, ...args], {
      stdio: ['ignore', 'pipe', 'pipe', 'pipe'],
      env: withoutCertificates(env),
    });
    checkDescriptors(this.process.pid ?? 0);
    this.#collect(this.process.stdout ?? undefined, this.lines);
    this.#collect(this.process.stderr ?? undefined, this.errors);
    this.ended = new Promise((resolve) => {
      this.process.once('close', (status, signal) => {
        this.#end = { status: status ?? undefined, signal: signal ?? undefined };
        this.#wake();
        resolve(this.#end);
      });
    });
  }

  /** The first line on standard output that begins so. Waits for it as long as the program lives. */
  line(start: string): Promise<string> {
    return this.#find(start, this.lines, (line) => line.startsWith(start));
  }

  /** The first line on standard error that contains this. */
  error(part: string): Promise<string> {
    return this.#find(part, this.errors, (line) => line.includes(part));
  }

  async #find(what: string, lines: readonly string[], isWanted: (line: string) => boolean): Promise<string> {
    for (;;) {
      const found = lines.find(isWanted);
      if (found !== undefined) return found;
      if (this.#end !== undefined)
        throw new Error([`no line "${what}" came, and ${endOf(this.#end)}`, ...this.errors].join('\n'));
      await new Promise<void>((resolve) => this.#waiting.add(resolve));
    }
  }

  kill(signal: NodeJS.Signals): void {
    if (this.#end === undefined) checkDescriptors(this.process.pid ?? 0);
    this.process.kill(signal);
  }

  #wake(): void {
    for (const wake of this.#waiting) wake();
    this.#waiting.clear();
  }

  #collect(stream: NodeJS.ReadableStream | undefined, lines: string[]): void {
    const splitter = new LineSplitter((line) => {
      lines.push(line);
      this.#wake();
    });
    stream?.setEncoding('utf8');
    stream?.on('data', (text: string) => splitter.push(text));
  }
}

/** Whether a process of this id lives. One that has ended and that nobody has asked about yet does not. */
export function lives(pid: number): boolean {
  try {
    process.kill(pid, 0);
    return process.platform !== 'linux' || !/^\d+ \(.*\) Z/.test(readFileSync(`/proc/${pid}/stat`, 'utf8'));
  } catch {
    return false;
  }
}
