/** How a program ends: signals, bugs, its own wish, and the death of its parent. */
import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { closeSync, existsSync, mkdtempSync, openSync, readdirSync, readFileSync, rmSync } from 'node:fs';
import { getPriority, setPriority, tmpdir } from 'node:os';
import { join } from 'node:path';

import { expect } from 'chai';

import { native } from '../../../src/common/io/native.ts';
import { PARENT_FD_VARIABLE } from '../../../src/common/io/process.ts';
import { bundledProgram } from '../../support/processes/bundled-program.ts';
import { pause, until } from '../../support/processes/program.ts';
import { lives, Spawned } from '../../support/processes/spawned.ts';
import { canTrace, hasTool } from '../../support/processes/tools.ts';

const fakeProgram = await bundledProgram('test/support/fakes/fake-program.ts');

describe('a program', function () {
  const programs: Spawned[] = [];

  afterEach(() => {
    for (const program of programs.splice(0)) program.kill('SIGKILL');
  });

  function run(behaviour: string, env: NodeJS.ProcessEnv = process.env): Spawned {
    const program = new Spawned(fakeProgram, [behaviour], env);
    programs.push(program);
    return program;
  }

  for (const signal of ['SIGTERM', 'SIGINT'] as const) {
    it(`stops in good order on ${signal}`, async () => {
      const program = run('live');
      await program.line('started');
      program.kill(signal);
      expect(await program.ended).to.deep.equal({ status: 0, signal: undefined });
      expect(program.lines).to.include(`stopped: ${signal}`);
    });
  }

  it('stops at once on a second signal after two seconds', async () => {
    for (const [signal, status] of [
      ['SIGTERM', 143],
      ['SIGINT', 130],
    ] as const) {
      const program = run('slow');
      await program.line('started');
      program.kill(signal);
      await program.line('stopped');
      // eslint-disable-next-line eslint-js/no-restricted-syntax -- It outlasts the time in which a second signal is ignored.
      await pause(2_100);
      program.kill(signal);
      expect(await program.ended).to.deep.equal({ status, signal: undefined });
    }
  });

  it('suspends the timeout of its stop for untimed work, and only for that', async () => {
    const program = run('saving');
    await program.line('started');
    program.kill('SIGTERM');
    expect(await program.ended).to.deep.equal({ status: 1, signal: undefined });
    expect(program.lines).to.include('saved');
    expect(program.errors.at(-1)).to.include('did not stop within 200 ms');
  });

  it('stops in good order if the same Ctrl-C arrives twice, as it does under `npm start`', async () => {
    const program = run('signalled twice');
    await program.line('started');
    program.kill('SIGINT');
    expect(await program.ended).to.deep.equal({ status: 0, signal: undefined });
  });

  it('goes on after the signals of a closed terminal and of logrotate, and opens no debugger', async () => {
    const program = run('live');
    await program.line('started');
    for (const signal of ['SIGHUP', 'SIGUSR1', 'SIGUSR2'] as const) {
      program.kill(signal);
      await program.error(`fake goes on after ${signal}`);
    }
    program.kill('SIGTERM');
    expect(await program.ended).to.deep.equal({ status: 0, signal: undefined });
    expect(program.errors).to.have.lengthOf(4);
  });

  it('goes on without its terminal, and stops in good order later', async function () {
    if (process.platform !== 'linux' || !hasTool('script')) this.skip();
    const dir = mkdtempSync(join(tmpdir(), 'piazza-terminal-'));
    const status = join(dir, 'status');
    // The shell outlives its terminal, too, and keeps the status.
    const line = `trap '' HUP; node ${fakeProgram} live & echo pid=$!; wait $!; echo $? > ${status}`;
    const terminal = spawn('script', ['--quiet', '--flush', '--command', line, '/dev/null']);
    try {
      let shown = '';
      for await (const text of terminal.stdout.setEncoding('utf8')) {
        shown += String(text);
        if (shown.includes('started')) break;
      }
      const pid = Number(/pid=(\d+)/.exec(shown)?.[1]);
      terminal.kill('SIGKILL');
      await once(terminal, 'exit');
      expect(lives(pid)).to.equal(true);
      process.kill(pid, 'SIGTERM');
      await until('stopped', () => existsSync(status) && readFileSync(status, 'utf8') !== '');
      expect(readFileSync(status, 'utf8')).to.equal('0\n');
    } finally {
      terminal.kill('SIGKILL');
      rmSync(dir, { recursive: true, force: true });
    }
  });

  it('ends with 1 at a bug, and says which', async () => {
    const program = run('bug');
    expect(await program.ended).to.deep.equal({ status: 1, signal: undefined });
    expect(program.errors[0]).to.match(
      / error fake crashed because of a bug in it: two and two are four .*stack=/,
    );
  });

  it('ends with 1 at a rejection that nobody handles', async () => {
    const program = run('rejection');
    expect(await program.ended).to.deep.equal({ status: 1, signal: undefined });
    expect(program.errors[0]).to.match(/an unexpected error: nobody looked/);
  });

  it('ends when it wants to, in good order', async () => {
    const program = run('end');
    expect(await program.ended).to.deep.equal({ status: 0, signal: undefined });
    expect(program.lines).to.deep.equal(['started', 'stopped: it was drained']);
  });

  it('ends although its output cannot be flushed to the disk', async function () {
    if (!canTrace()) this.skip();
    const folder = mkdtempSync(join(tmpdir(), 'piazza-output-'));
    const output = openSync(join(folder, 'log'), 'w');
    const rule = ['-f', '-qq', '-o', '/dev/null', '-e', 'trace=fsync', '-e', 'inject=fsync:error=EIO'];
    const traced = spawn('strace', [...rule, process.execPath, fakeProgram, 'end later'], {
      stdio: ['ignore', output, 'ignore'],
      detached: true,
    });
    try {
      await until('it has ended', () => traced.exitCode !== null);
      expect(traced.exitCode).to.equal(0);
    } finally {
      if (traced.exitCode === null && traced.pid !== undefined) process.kill(-traced.pid, 'SIGKILL');
      closeSync(output);
      rmSync(folder, { recursive: true });
    }
  });

  it('fails with one line that says what to do', async () => {
    const program = run('fail');
    expect(await program.ended).to.deep.equal({ status: 1, signal: undefined });
    expect(program.errors).to.have.lengthOf(1);
    expect(program.errors[0]).to.match(/ error the disk is full: make room$/);
  });

  it('fails with the message of the error with which its start failed', async () => {
    const program = run('no start');
    expect(await program.ended).to.deep.equal({ status: 1, signal: undefined });
    expect(program.errors).to.have.lengthOf(1);
    expect(program.errors[0]).to.match(/ error port 7000 is already in use: choose another$/);
  });

  it('ends when the pipe of its parent closes', async () => {
    const program = run('live', { ...process.env, [PARENT_FD_VARIABLE]: '3' });
    await program.line('started');
    program.process.stdio[3]?.destroy();
    expect(await program.ended).to.deep.equal({ status: 0, signal: undefined });
    expect(program.lines).to.include('stopped: the process that started it has exited');
  });

  (native() === undefined ? describe.skip : describe)('that starts again', () => {
    it('keeps its pid, its input and its parent', async () => {
      const program = run('restart', { ...process.env, [PARENT_FD_VARIABLE]: '3' });
      expect(await program.line('again')).to.equal(
        `again as ${program.process.pid}: its input, its variable`,
      );
      program.process.stdio[3]?.destroy();
      expect(await program.ended).to.deep.equal({ status: 0, signal: undefined });
    });

    it('exits with 1 after three times', async () => {
      const program = run('restart always');
      expect(await program.ended).to.deep.equal({ status: 1, signal: undefined });
      expect(program.lines).to.have.length(4);
      expect(program.errors.at(-1)).to.contain('3 times in ten minutes');
    });
  });

  it('takes a larger share of the processors, unless it was started with `nice`', async function () {
    // Only root may give itself more.
    if (process.getuid?.() !== 0) this.skip();
    const own = getPriority();
    for (const [startedWith, runsWith] of [
      [0, -10],
      [5, 5],
    ] as const) {
      setPriority(startedWith);
      const program = run('live');
      setPriority(own);
      await program.line('started');
      // On Linux each thread has a priority of its own, and those that write to the disk need it, too.
      const threads = process.platform === 'linux' ? readdirSync(`/proc/${program.process.pid}/task`) : [];
      for (const id of [program.process.pid, ...threads]) expect(getPriority(Number(id))).to.equal(runsWith);
    }
  });

  it('does not start with a pipe that is none', async () => {
    const program = run('live', { ...process.env, [PARENT_FD_VARIABLE]: '77' });
    expect(await program.ended).to.deep.equal({ status: 1, signal: undefined });
    expect(program.errors[0]).to.match(/PIAZZA_PARENT_FD=77 is not an open pipe/);
  });
});
