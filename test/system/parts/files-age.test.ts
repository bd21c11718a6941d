/** What the files of a Redis tell about their age. */
import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';

import { expect } from 'chai';

import { isBlank } from '../../../src/common/dump-load.ts';
import { ageOf } from '../../../src/server/loading/io/age.ts';
import { checkAppendOnly } from '../../../src/server/loading/io/append-only.ts';
import { encodeCommand } from '../../../src/redis/protocol/writer.ts';

describe('append-only files', () => {
  let dir: string;
  before(() => (dir = mkdtempSync(join(tmpdir(), 'piazza-age-'))));
  after(() => rmSync(dir, { recursive: true }));

  async function areBlank(rewrite: number): Promise<boolean> {
    const paths = ['base', 'incr'].map((kind) => join(dir, `appendonly.aof.${rewrite}.${kind}.aof`));
    for (const path of paths) writeFileSync(path, '');
    return isBlank((await ageOf(paths, true)).age);
  }

  it('without a byte are of an unused Redis only before their first rewrite, which may follow a FLUSHALL', async () => {
    expect([await areBlank(1), await areBlank(2)]).to.deep.equal([true, false]);
  });

  async function commandsIn(lines: readonly string[], cutBytes: number): Promise<number | undefined> {
    const path = join(dir, 'appendonly.aof');
    const bytes = Buffer.concat(lines.map((line) => encodeCommand(line.split(' '))));
    writeFileSync(path, bytes.subarray(0, bytes.length - cutBytes));
    const options = { databases: 16, mayBeCut: true, realNameOf: (name) => name };
    return (await checkAppendOnly(path, options)).history.commands?.tail.length;
  }

  it('do not count a transaction that is cut off among their commands', async () => {
    const lines = ['SET a 1', 'MULTI', 'SET b 1', 'EXEC', 'MULTI', 'SET c 1', 'SET d 1', 'EXEC'];
    expect([await commandsIn(lines, 0), await commandsIn(lines, 5)]).to.deep.equal([4, 2]);
  });
});
