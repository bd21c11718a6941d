/** The parts of a large value, while a backup waits for the last one. */
import { existsSync, readdirSync, readFileSync, readlinkSync } from 'node:fs';
import { tmpdir } from 'node:os';

import { expect } from 'chai';

import { BufferedParts } from '../../../src/transfer/files/buffered-parts.ts';

const TEXTS = ['in memory', 'a secret', 'another secret'];

/** What comes back, what was said, and what the temporary files had meanwhile. */
async function keep(): Promise<{ texts: string[]; said: string[]; files: string[] }> {
  const found = { texts: [] as string[], said: [] as string[], files: [] as string[] };
  const parts = new BufferedParts((line) => found.said.push(line), 10);
  for (const text of TEXTS) await parts.add(Buffer.from(text));
  for await (const part of parts.read()) found.texts.push(part.toString());
  found.files = temporaryFiles().map((path) => readFileSync(path, 'latin1'));
  await parts.close();
  return found;
}

function temporaryFiles(): readonly string[] {
  const paths = readdirSync('/proc/self/fd').map((name) => `/proc/self/fd/${name}`);
  return paths.filter((path) => existsSync(path) && /piazza-client-.*\(deleted\)$/.test(readlinkSync(path)));
}

describe('the kept parts of a value', () => {
  it('go to an encrypted file without a name', async () => {
    const { texts, said, files } = await keep();
    expect([texts, said, files.map(({ length }) => length), temporaryFiles()]).to.deep.equal([
      TEXTS,
      [],
      [22],
      [],
    ]);
    expect(files.join()).not.to.contain('secret');
  });

  it('stay in memory if there can be no file, and say so', async () => {
    const before = tmpdir();
    process.env['TMPDIR'] = '/no/such/folder';
    const { texts, said } = await keep().finally(() => (process.env['TMPDIR'] = before));
    expect([texts, said.length]).to.deep.equal([TEXTS, 1]);
    expect(said.join()).to.match(/^a large value is held in memory: .*ENOENT/);
  });
});
