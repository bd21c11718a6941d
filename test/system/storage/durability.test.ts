/**
 * Whether `done` means what it says: a disk made slow or broken by strace, and processes killed with no warning.
 *
 * strace changes what the kernel answers to the calls of the child process. Where it is missing, or not
 * allowed to trace, the tests that need it are skipped by name.
 */
import { type ChildProcess, spawn } from 'node:child_process';
import { once } from 'node:events';
import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { createInterface } from 'node:readline';

import { expect } from 'chai';

import { openDiskStore } from '../../../src/storage/io/disk-store.ts';
import { bundledProgram } from '../../support/processes/bundled-program.ts';
import { canTrace } from '../../support/processes/tools.ts';
import type { Durability } from '../../../src/storage/wal/group-commit.ts';

const child = await bundledProgram('test/system/storage/store-child.ts');
const DELAY_MS = 200;

/** The lines that a command has printed when it is over. With as many as `most`, it is killed. */
async function linesOf(command: ChildProcess, most = Infinity): Promise<readonly string[]> {
  const lines: string[] = [];
  if (command.stdout === null) return lines;
  createInterface(command.stdout).on('line', (line) => {
    if (lines.push(line) === most) command.kill('SIGKILL');
  });
  await once(command, 'close');
  return lines;
}

const node = (dir: string, ...args: readonly string[]): readonly string[] => [child, dir, ...args];

describe('what a store on disk calls done', () => {
  let dir: string;
  const children: ChildProcess[] = [];
  const start = (command: string, args: readonly string[], stderr: 'inherit' | 'ignore'): ChildProcess => {
    const started = spawn(command, args, { stdio: ['ignore', 'pipe', stderr] });
    children.push(started);
    return started;
  };

  /** Where: a file of the store; only calls on it are changed. strace counts `when` for each thread on its own. */
  const traced = (rule: string, where: string, ...args: readonly string[]): ChildProcess =>
    start(
      'strace',
      [
        '-f',
        '-qq',
        '-o',
        '/dev/null',
        '-P',
        join(dir, where),
        '-e',
        `inject=${rule}`,
        process.execPath,
        ...node(dir, ...args),
      ],
      // LMDB prints what goes wrong; here that is wanted to go wrong.
      'ignore',
    );

  const timesOf = async (
    durability: Durability,
    where: string,
    delayMs: number,
  ): Promise<readonly number[]> => {
    const [line = ''] = await linesOf(
      traced(`fdatasync:delay_enter=${delayMs * 1_000}`, where, durability, 'time'),
    );
    return line.split(' ').map(Number);
  };

  beforeEach(() => {
    dir = mkdtempSync(join(tmpdir(), 'piazza-durability-'));
  });

  afterEach(() => {
    // strace, killed, leaves what it traces running; the child ends itself when it has counted enough.
    for (const one of children.splice(0)) one.kill('SIGKILL');
    rmSync(dir, { recursive: true, force: true });
  });

  for (const durability of ['fsync', 'direct', 'os'] as const) {
    it(`is there after a kill -9, to the last number that was printed (${durability})`, async () => {
      for (const most of [50, 200]) {
        const running = start(process.execPath, node(dir, durability, 'count'), 'inherit');
        const { length } = await linesOf(running, most);
        expect(length).to.be.at.least(most);
        await expectAllThere(dir, durability === 'os' ? 'os' : 'fsync', length);
      }
    });
  }

  it('does not wait for fdatasync with os', async () => {
    expect(await linesOf(start(process.execPath, node(dir, 'os', 'hang'), 'inherit'))).to.deep.equal([
      'done',
    ]);
  });

  (canTrace() ? describe : describe.skip)('on a disk that strace makes slow or broken', () => {
    it('waits for fdatasync with fsync', async () => {
      const [shortest] = await timesOf('fsync', 'log.0', DELAY_MS);
      expect(shortest).to.be.above(DELAY_MS * 0.9);
    });

    it('is never said after a failed fdatasync, and the failure is told once', async () => {
      const failing = traced('fdatasync:error=EIO:when=5+', 'log.0', 'fsync', 'count');
      const lines = await linesOf(failing);
      const numbers = lines.filter((line) => /^\d+$/.test(line));
      expect(lines.slice(numbers.length)).to.deep.equal(['failed StoreFailure', 'read StoreFailure']);
      expect(failing.exitCode).to.equal(3);
      await expectAllThere(dir, 'fsync', numbers.length);
    });

    it('is never said after a failed direct write', async () => {
      const lines = await linesOf(traced('pwrite64:error=EIO:when=5+', 'log.0', 'direct', 'count'));
      expect(lines.slice(-2)).to.deep.equal(['failed StoreFailure', 'read StoreFailure']);
      await expectAllThere(dir, 'fsync', lines.length - 2);
    });

    it('ends too when the disk fails behind os', async () => {
      const failing = traced('fdatasync:error=EIO:when=5+', 'log.0', 'os', 'trickle');
      const lines = await linesOf(failing);
      expect(lines.slice(-2)).to.deep.equal(['failed StoreFailure', 'read StoreFailure']);
      expect(failing.exitCode).to.equal(3);
      await expectAllThere(dir, 'os', lines.length - 2);
    });
  });
});

/** Every number that was printed, and perhaps the one that was on its way. */
async function expectAllThere(dir: string, durability: Durability, count: number): Promise<void> {
  const store = openDiskStore({
    dir,
    durability,
    onFailure: (error) => {
      throw error;
    },
  });
  try {
    for (let number = 0; number < count; number += 1) {
      expect(store.get(Buffer.from(`n${number}`))?.length, `commit ${number}`).to.equal(3_000);
    }
    const last = Number(store.get(Buffer.from('last')) ?? -1);
    expect(last).to.be.at.least(count - 1);
  } finally {
    await store.close();
  }
}
