/** What the files of a Redis tell about their age. */
import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';

import { expect } from 'chai';

import { isBlank } from '../../../src/common/dump-load.ts';
import { ageOf } from '../../../src/server/loading/io/age.ts';

describe('append-only files without a byte', () => {
  let dir: string;
  before(() => (dir = mkdtempSync(join(tmpdir(), 'piazza-age-'))));
  after(() => rmSync(dir, { recursive: true }));

  async function areBlank(rewrite: number): Promise<boolean> {
    const paths = ['base', 'incr'].map((kind) => join(dir, `appendonly.aof.${rewrite}.${kind}.aof`));
    for (const path of paths) writeFileSync(path, '');
    return isBlank((await ageOf(paths, true)).age);
  }

  it('are of an unused Redis only before their first rewrite, which may follow a FLUSHALL', async () => {
    expect([await areBlank(1), await areBlank(2)]).to.deep.equal([true, false]);
  });
});
