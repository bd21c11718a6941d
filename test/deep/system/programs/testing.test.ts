/** `piazza/testing` as it is built, in processes that end in every way. `installing.test.ts` uses it from the packed file. */
import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { mkdtempSync, readdirSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join, resolve } from 'node:path';
import { text } from 'node:stream/consumers';

import { expect } from 'chai';

import { until } from '../../../support/processes/program.ts';
import { guardGroup } from '../../../support/processes/session.ts';
import { runTool } from '../../../support/processes/tools.ts';

const IMPORT = `import { startPiazza } from ${JSON.stringify(resolve('dist/testing/io/start.js'))};`;

/** The process of a test, with a directory for temporary files that is named in the arguments of all that it starts. */
class TestProcess {
  readonly dir = mkdtempSync(join(tmpdir(), 'piazza-user-'));
  readonly child;
  readonly ended;

  constructor(script: string) {
    this.child = spawn(process.execPath, ['--input-type=module', '-e', `${IMPORT} ${script}`], {
      env: { ...process.env, TMPDIR: this.dir, PIAZZA_DATABASES: 'none' },
      stdio: ['pipe', 'pipe', 'inherit'],
      detached: true,
    });
    guardGroup(this.child);
    this.ended = once(this.child, 'exit');
  }

  async pidsOf(program = ''): Promise<readonly number[]> {
    const { out } = await runTool('pgrep', ['-f', `${program}.*${this.dir}`]);
    return out.split('\n').filter(Boolean).map(Number);
  }

  async expectNothingLeft(): Promise<void> {
    await this.ended;
    await until('all processes gone', async () => (await this.pidsOf()).length === 0);
    expect(readdirSync(this.dir)).to.deep.equal([]);
    rmSync(this.dir, { recursive: true });
  }
}

/** It stops when its input ends, and says how that went. */
async function running(): Promise<TestProcess> {
  const test = new TestProcess(`
    const piazza = await startPiazza();
    console.log();
    for await (const _ of process.stdin);
    console.log(await piazza.stop().then(() => 'stopped', String));`);
  await once(test.child.stdout, 'readable');
  expect(await test.pidsOf()).to.have.length(2);
  return test;
}

async function stopAfterKilling(program: string): Promise<string> {
  const test = await running();
  const [pid] = await test.pidsOf(program);
  process.kill(pid, 'SIGKILL');
  await until('noticed', async () => (await test.pidsOf()).length === 0);
  test.child.stdin.end();
  const said = await text(test.child.stdout);
  await test.expectNothingLeft();
  return said;
}

async function outputOf(script: string): Promise<string> {
  const test = new TestProcess(script);
  const said = await text(test.child.stdout);
  await test.expectNothingLeft();
  return said;
}

const cases: Readonly<Record<string, () => Promise<void>>> = {
  'is not waited for if stop() is forgotten': async () => {
    expect(await outputOf('console.log((await startPiazza()).url)')).to.match(/^redis:\/\/127.0.0.1:\d+\n$/);
  },
  'ends if the test is killed': async () => {
    const test = await running();
    test.child.kill('SIGKILL');
    await test.expectNothingLeft();
  },
  'ends if the process group is interrupted while three machines start': async () => {
    const test = new TestProcess('await startPiazza({ machines: 3 }); process.stdin.resume()');
    await until('started', async () => (await test.pidsOf()).length === 4);
    process.kill(-(test.child.pid ?? 0), 'SIGINT');
    await test.expectNothingLeft();
  },
  'ends if its supervisor is killed, and stop() says so': async () => {
    expect(await stopAfterKilling('testing/main')).to.include('was ended by SIGKILL');
  },
  'tells of its crash in stop()': async () => {
    expect(await stopAfterKilling('server/main')).to.include('piazza-server has crashed (SIGKILL)');
  },
  'tells why it cannot start': async () => {
    const start = (options: string): string => `console.log(await startPiazza(${options}).catch(String));`;
    const said = await outputOf(start('{ machines: 2 }') + start("{ args: ['--databases', 'x'] }"));
    expect(said)
      .to.include('machines must be 1 or 3, not 2')
      .and.include('--databases x: must be a whole number');
  },
};

describe('a server of piazza/testing, which leaves no process and no file,', () => {
  // They mostly wait, so they run at the same time.
  let results: ReadonlyMap<string, Promise<unknown>>;

  before(() => {
    results = new Map(Object.entries(cases).map(([name, run]) => [name, run().catch((error) => error)]));
  });

  for (const name of Object.keys(cases))
    it(name, async () => {
      const error = await results.get(name);
      if (error !== undefined) throw error;
    });
});
