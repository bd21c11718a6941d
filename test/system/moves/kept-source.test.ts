/** Streams that are read more than once, with a real temporary file. */
import { mkdtempSync, readdirSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { Readable } from 'node:stream';

import { expect } from 'chai';

import { keepStream } from '../../../src/transfer/files/kept-source.ts';
import { UsageError } from '../../../src/client/errors.ts';

const name = 'standard input';

async function textOf(chunks: AsyncIterable<Buffer>, chunksMax = Infinity): Promise<string> {
  const taken: Buffer[] = [];
  for await (const chunk of chunks) if (taken.push(chunk) >= chunksMax) break;
  return Buffer.concat(taken).toString();
}

describe('a stream that is kept', () => {
  const before = process.env['TMPDIR'];
  let folder: string;

  beforeEach(() => {
    folder = mkdtempSync(join(tmpdir(), 'piazza-kept-'));
    process.env['TMPDIR'] = folder;
  });

  afterEach(() => {
    if (before === undefined) delete process.env['TMPDIR'];
    else process.env['TMPDIR'] = before;
    rmSync(folder, { recursive: true, force: true });
  });

  it('is read again from the start, however far it was read, and its file has no name', async () => {
    const source = await keepStream(
      name,
      Readable.from(['one ', 'two ', 'three'].map((arg) => Buffer.from(arg))),
    );
    expect(await textOf(source.read(), 1)).to.equal('one ');
    expect(readdirSync(folder)).to.deep.equal([]);
    expect(await textOf(source.read(), 2)).to.equal('one two ');
    for (let time = 0; time < 2; time += 1) expect(await textOf(source.read())).to.equal('one two three');
    await source.close();
  });

  it('says what fails: the stream, or the place for the file', async () => {
    const broken = new Readable({ read: () => broken.destroy(new Error('it is gone')) });
    const source = await keepStream(name, broken);
    const failure = await textOf(source.read()).catch((error: unknown) => error);
    expect(failure).to.be.instanceOf(UsageError).with.property('message', 'standard input: it is gone');
    await source.close();

    process.env['TMPDIR'] = join(folder, 'nowhere');
    const nowhere = await keepStream(name, Readable.from([])).catch((error: unknown) => error);
    expect(nowhere)
      .to.be.instanceOf(UsageError)
      .with.property('message')
      .that.contains('(TMPDIR says where): ENOENT');
  });
});
