/** The code cache is used where it fits, and never changes what a program does. */
import { mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join, resolve } from 'node:path';

import { expect } from 'chai';

import { cachedScriptOf, writeCodeCache } from '../../../build/code-cache.ts';
import { bundledProgram } from '../../support/processes/bundled-program.ts';
import { toolOutput } from '../../support/processes/tools.ts';

describe('the code cache', () => {
  let dir: string;
  const at = (name: string): string => join(dir, name);
  const run = (...options: readonly string[]): Promise<string> =>
    toolOutput(process.execPath, [...options, at('main.js')]);

  beforeEach(() => {
    dir = mkdtempSync(join(tmpdir(), 'piazza-code-cache-'));
    writeFileSync(at('package.json'), '{"type":"module"}');
    writeFileSync(at('main.js'), readFileSync('dist/server/main.js'));
    writeFileSync(
      at('main.cjs'),
      `process.stdout.write(require('node:path').basename(__filename) + ' one');`,
    );
    writeCodeCache(at('main.cjs'));
  });
  afterEach(() => rmSync(dir, { recursive: true }));

  it('of the built server is accepted by V8', async () => {
    const module = JSON.stringify(await bundledProgram('build/code-cache.ts'));
    const bundle = JSON.stringify(resolve('dist/server/main.cjs'));
    const script = `import(${module}).then((one) => console.log(one.cachedScriptOf(${bundle}).cachedDataRejected))`;
    expect(await toolOutput(process.execPath, ['-e', script])).to.equal('false\n');
  });

  it('runs a program where Node may not require ES modules', async () => {
    const args = ['--no-experimental-require-module', 'dist/client/main.js', '--help'];
    expect(await toolOutput(process.execPath, args)).to.include('piazza-client');
  });

  it('runs its bundle, also under flags for which it was not made', async () => {
    expect([await run(), await run('--max-old-space-size=200')]).to.deep.equal([
      'main.cjs one',
      'main.cjs one',
    ]);
  });

  it('runs a shared chunk once, whichever of its importers have a cache', async () => {
    writeFileSync(at('shared.cjs'), 'module.exports = {};');
    writeFileSync(at('uncached.cjs'), `module.exports = require('./shared.cjs');`);
    writeFileSync(
      at('main.cjs'),
      `console.log(String(require('./shared.cjs') === require('./uncached.cjs')));`,
    );
    for (const name of ['shared.cjs', 'main.cjs']) writeCodeCache(at(name));
    expect([await run(), await run('--enable-source-maps')]).to.deep.equal(['true\n', 'true\n']);
  });

  it('is left aside after a change of the bundle that keeps its length', async () => {
    writeFileSync(at('main.cjs'), readFileSync(at('main.cjs'), 'utf8').replace('one', 'two'));
    expect(await run()).to.equal('main.cjs two');
  });

  it('is left aside if it is damaged, cut short or missing', async () => {
    const cache = readFileSync(at('main.cache'));
    const flipped = cache.map((byte, place) => (place === cache.length >> 1 ? byte ^ 1 : byte));
    for (const bytes of [flipped, cache.subarray(0, 100), cache.subarray(0, 2)]) {
      writeFileSync(at('main.cache'), bytes);
      expect(cachedScriptOf(at('main.cjs'))).to.equal(undefined);
    }
    rmSync(at('main.cache'));
    expect(await run()).to.equal('main.cjs one');
  });
});
