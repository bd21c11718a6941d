import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';

import { expect } from 'chai';

import { Progress } from '../../deploy/guest/progress.ts';

const STAGES = ['product', 'units', 'image', 'import', 'chart'];

describe('a stage of npm run guest', () => {
  let dir: string;
  const progressOf = (source: string, options = ''): Progress =>
    new Progress(join(dir, 'p'), source, (stage) => (stage === 'chart' ? options : ''));
  const left = (progress: Progress): string => STAGES.filter((stage) => !progress.hasPassed(stage)).join(' ');

  async function pass(source: string, stages: readonly string[]): Promise<void> {
    for (const stage of stages) await progressOf(source).run(stage, () => Promise.resolve(true));
  }

  beforeEach(() => {
    dir = mkdtempSync(join(tmpdir(), 'piazza-progress-'));
    return pass('a', STAGES);
  });
  afterEach(() => rmSync(dir, { recursive: true }));

  it('has passed only for the same source, and for the same checks of its own', () => {
    expect(left(progressOf('a'))).to.equal('');
    expect(left(progressOf('a', '--tls'))).to.equal('chart');
    expect(left(progressOf('b'))).to.equal(STAGES.join(' '));
  });

  it('has not passed while it runs again, or when it has failed', async () => {
    let meanwhile;
    await progressOf('a').run('image', () => {
      meanwhile = left(progressOf('a'));
      return Promise.resolve(false);
    });
    expect([meanwhile, left(progressOf('a'))]).to.deep.equal(['image', 'image']);
  });

  it('has not passed on the disk of an earlier source', async () => {
    await pass('b', ['product', 'units', 'import', 'chart']);
    expect(left(progressOf('b'))).to.equal('image import chart');
  });
});
