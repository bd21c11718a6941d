/** What the files of a Redis tell about their age. */
import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';

import { expect } from 'chai';

import { ageOf, digestOf } from '../../../src/server/loading/io/age.ts';

describe('append-only files', () => {
  let dir: string;
  before(() => (dir = mkdtempSync(join(tmpdir(), 'piazza-age-'))));
  after(() => rmSync(dir, { recursive: true }));

  function written(...texts: readonly string[]): readonly string[] {
    return texts.map((text, at) => {
      const path = join(dir, `appendonly.aof.${at}.incr.aof`);
      writeFileSync(path, text);
      return path;
    });
  }

  it('without a byte are empty', async () => {
    expect((await ageOf(written('', ''), true)).age).to.include({ bytes: 0 });
  });

  it('have the same digest only if every byte is the same', async () => {
    const end = 'x'.repeat(100_000);
    const digestWith = (middle: string): Promise<string> => digestOf(written(end + middle + end, end));
    expect(await digestWith('a'))
      .to.equal(await digestWith('a'))
      .and.not.to.equal(await digestWith('b'));
  });
});
