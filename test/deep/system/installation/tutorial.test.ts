/** Types the commands of the tutorial, on another port and in another directory, and expects the output that the page shows. */
import { spawn } from 'node:child_process';
import { mkdtempSync, readFileSync, rmSync, symlinkSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join, resolve } from 'node:path';
import { setTimeout as pause } from 'node:timers/promises';

import { expect } from 'chai';
import { Redis } from 'ioredis';

import { untilArchived } from '../../../support/archive/programs.ts';
import { programEnvironment } from '../../../support/processes/environment.ts';
import { until } from '../../../support/processes/program.ts';
import { lives } from '../../../support/processes/spawned.ts';

/** This port and all that follow from it are below those that `free-port.ts` gives out. */
const PORT = 1_600;

/** Outside of the checkout, this function finds the programs as `npx` does inside. */
const NPX = 'npx() { name=$(echo $1 | cut -d- -f2); shift; exec node "dist/$name/main.js" "$@"; }';

const page = readFileSync('docs/tutorial.md', 'utf8').replaceAll('6379', `${PORT}`);

const blocksOf = (language: string): readonly string[] =>
  page
    .split(`\`\`\`${language}\n`)
    .slice(1)
    .map((rest) => rest.split('```')[0]);

/** Each step is a command, or Ctrl-C, and the lines that it prints. */
const steps = blocksOf('console')
  .flatMap((block) => block.split(/^\$ /m))
  .filter((step) => step !== '')
  .map((step) => step.trim().split('\n'));

/** Numbers may differ from the page, and the client prints `(integer)` only to a terminal. */
const patternOf = (line: string): RegExp =>
  new RegExp(
    `^${line
      .replace('(integer) ', '')
      .replaceAll(/[1-9]\d*/g, '[1-9]\\d*')
      .replaceAll('…', '.*')}$`,
    'm',
  );

class Terminal {
  tail = '';
  readonly ended: Promise<unknown>;
  readonly #pid: number | undefined;

  constructor(command: string, cwd: string) {
    const child = spawn('bash', ['-c', `${NPX}\n${command}`], {
      cwd,
      detached: true,
      env: programEnvironment(process.env),
    });
    for (const stream of [child.stdout, child.stderr])
      stream.setEncoding('utf8').on('data', (text: string) => (this.tail += text));
    this.ended = new Promise((done) => child.once('close', done));
    this.#pid = child.pid;
  }

  async shows(lines: readonly string[]): Promise<void> {
    for (const line of lines)
      await until(line, () => patternOf(line).test(this.tail), { now: () => this.tail });
  }

  /** Signals the whole process group, as Ctrl-C does, and resolves with the exit status. */
  end(signal = 'SIGINT'): Promise<unknown> {
    if (this.#pid !== undefined && lives(this.#pid)) process.kill(-this.#pid, signal);
    return this.ended;
  }
}

describe('the tutorial', () => {
  const terminals: Terminal[] = [];
  const left = [...steps];
  let dir: string;

  before(() => {
    dir = mkdtempSync(join(tmpdir(), 'piazza-tutorial-'));
    for (const name of ['dist', 'node_modules']) symlinkSync(resolve(name), join(dir, name));
  });

  after(async () => {
    // SIGKILL would not wait for the machines, which have process groups of their own.
    await Promise.all(terminals.map((terminal) => terminal.end('SIGTERM')));
    rmSync(dir, { recursive: true, force: true, maxRetries: 5 });
  });

  const next = (): readonly string[] => left.shift() ?? expect.fail('the page has no further command');

  async function start([command, ...lines] = next()): Promise<Terminal> {
    const terminal = new Terminal(command, dir);
    terminals.push(terminal);
    await terminal.shows(lines);
    return terminal;
  }

  async function run(step = next()): Promise<string> {
    const terminal = await start(step);
    expect(await terminal.ended, terminal.tail).to.equal(0);
    return terminal.tail.trim();
  }

  const startCluster = ([command, ...lines]: readonly string[]): Promise<Terminal> =>
    start([`${command} --port ${PORT}`, ...lines]);

  /** A reader takes a few seconds between two steps, in which the archive catches up. */
  async function catchUp(archiver: Terminal): Promise<void> {
    const noted = Date.parse(readFileSync(join(dir, 'piazza-data/before.txt'), 'utf8').trim());
    const redis = new Redis(PORT, '127.0.0.1');
    await untilArchived(redis, archiver, noted).finally(() => redis.disconnect());
  }

  it('loses no job with the master, gets deleted data back, and keeps it through a stop', async () => {
    const cluster = await startCluster(next());
    writeFileSync(join(dir, 'piazza-data/shop.mjs'), blocksOf('js')[0]);
    const shop = await start();
    const greeting = cluster.tail;
    cluster.tail = '';
    await run();
    await cluster.shows(blocksOf('text')[0].trim().split('\n'));
    expect((await fetch(`http://127.0.0.1:${PORT + 80}/status`)).status).to.equal(200);
    await shop.end();
    await shop.shows(next().slice(1));
    const count = await run();
    expect(shop.tail).to.include(`\n${count} orders accepted, ${count} jobs completed`);

    const archiver = await start();
    // eslint-disable-next-line eslint-js/no-restricted-syntax -- The noted time is rounded down to a second, and must not be before the end of the base backup.
    await pause(2_000);
    while (!left[0][0].includes(' dump ')) await run();
    await catchUp(archiver);
    while (left.length > 1) await run();
    expect(await run()).to.equal(count);

    expect([await archiver.end(), await cluster.end()], cluster.tail).to.deep.equal([0, 0]);
    const pids = [...(greeting + cluster.tail).matchAll(/pid=(\d+)/g)].map(([, pid]) => Number(pid));
    expect(pids.map(lives)).to.deep.equal([false, false, false, false]);
    await startCluster(steps[0]);
    expect(await run(steps.at(-1))).to.equal(count);
  });
});
