/** The runner of the tests, with test files that go wrong in each way. */
import { mkdirSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';

import { expect } from 'chai';

import { execute, type Result } from '../../runner/execution.ts';
import { PATIENCE_MS } from '../../support/processes/program.ts';
import { seedFor } from '../../support/seeds.ts';

const PASSING = `it('passes', () => {});`;

describe('the runner of the tests', () => {
  let dir: string;

  before(() => void (dir = mkdtempSync('dist/.runner-')));
  after(() => rmSync(dir, { recursive: true }));

  /** Runs a file with this text in one batch with a file that passes. */
  function run(text: string, timeoutMs = PATIENCE_MS): Promise<Result> {
    const files = ['good.ts', 'bad.ts'].map((name) => join(dir, name));
    writeFileSync(files[0], PASSING);
    writeFileSync(files[1], text);
    return execute({ name: 'batch', files, isAlone: false, seconds: 1 }, { timeoutMs });
  }

  for (const [what, text, complaint] of [
    ['has no test', `describe('nothing', () => {});`, 'bad.ts ran no test'],
    ['cannot be bundled', `import './missing.ts';`, 'could not be run'],
    ['ends its process with status 0', `it('exits', () => process.exit(0));`, 'died before its end'],
    ['shuts out other tests', `it.only('is alone', () => {});`, 'died before its end'],
  ]) {
    it(`fails a file that ${what}`, async () => {
      const { counts } = await run(text);
      expect(counts.failed).to.equal(1);
      expect(counts.complaints.join()).to.include(complaint);
    });
  }

  for (const [what, mischief] of [
    ['closes its standard input', 'fs.closeSync(0)'],
    ['has another file as its standard input', 'fs.closeSync(0), fs.openSync(process.execPath)'],
  ])
    it(`fails a file with a server that ${what}`, async () => {
      const preload = `import fs from 'node:fs'; process.on('SIGUSR2', () => (${mischief}, console.log('done')));`;
      const { counts } = await run(`
        import { piazzaServers } from '../../test/support/processes/piazza-servers.ts';
        it('passes by itself', async () => {
          const [server] = piazzaServers(1);
          server.prefix = ['env', "NODE_OPTIONS=--import=data:text/javascript,${encodeURIComponent(preload).replaceAll("'", '%27')}"];
          await server.start();
          server.program.signal('SIGUSR2');
          await server.program.line('done');
          await server.remove();
        });`);
      expect(counts).to.include({ passed: 2, failed: 1 });
      expect(counts.complaints.join()).to.include('descriptors 0 to 2 of process');
    });

  for (const [what, first, timeout] of [
    ['patient timings', '', '3000'],
    ['its default timings, if the file asks for them', 'keepDefaultTimings();', undefined],
  ])
    it(`starts a server with ${what}`, async () => {
      const { output } = await run(`
        import { keepDefaultTimings } from '../../test/support/processes/patient.ts';
        import { Program } from '../../test/support/processes/program.ts';
        ${first}
        it('starts one', async () => {
          const program = new Program('piazza-server', ['--help']);
          console.log(program.process.spawnargs.join(' '));
          await program.kill();
        });`);
      expect(output).to.include('--help');
      expect(/--failure-timeout (\d+)/.exec(output)?.[1]).to.equal(timeout);
    });

  it('keeps a seed that has failed, and tries it from then on', async () => {
    mkdirSync(join(dir, 'test'));
    const kept = join(dir, 'test/failed-seeds.txt');
    writeFileSync(kept, '7 ours\n8 theirs\n');
    const { counts } = await run(`
      process.env.TEST_CHECKOUT = '${dir}';
      delete process.env.TEST_SEED;
      const { withSeeds } = await import("../../test/support/seeds.ts");
      withSeeds('ours', () => it('fails', () => { throw new Error('no'); }));`);
    expect(counts.failed).to.equal(2);
    expect(readFileSync(kept, 'utf8')).to.equal(`7 ours\n8 theirs\n${seedFor('ours')} ours\n`);
  });

  it('stops and fails a file that hangs', async () => {
    const { counts } = await run(`it('spins', () => { for (;;); });`, 500);
    expect(counts.complaints.join()).to.include('did not end in time');
  });

  it('names the source line of a failure, and the title of a skipped test', async () => {
    const { counts, output } = await run(
      `it.skip('later');\n\nit('fails', () => { throw new Error('no'); });`,
    );
    expect(counts).to.deep.include({ passed: 1, failed: 1, skipped: ['later'] });
    expect(output).to.include(`${dir}/bad.ts:3:`);
  });
});
