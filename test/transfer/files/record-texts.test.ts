import { Readable } from 'node:stream';

import { expect } from 'chai';
import fc from 'fast-check';

import { recordTextsOf } from '../../../src/transfer/files/record-texts.ts';

async function textsIn(content: Buffer, chunkBytes: number): Promise<readonly string[]> {
  const chunks: Buffer[] = [];
  for (let at = 0; at < content.length; at += chunkBytes) chunks.push(content.subarray(at, at + chunkBytes));
  const texts: string[] = [];
  for await (const { bytes } of recordTextsOf(Readable.from(chunks))) texts.push(bytes.toString());
  return texts;
}

describe('the records of a file', () => {
  const text = fc.string({ unit: fc.constantFrom(...'"\\{}[],\né') });
  const records = fc.array(fc.record({ key: text, value: fc.oneof(text, fc.array(text)) }));
  const layouts: Record<string, (all: readonly object[]) => string> = {
    'a compact array': (all) => JSON.stringify(all),
    'an indented array': (all) => `\n${JSON.stringify(all, undefined, 2)}\n`.replaceAll('\n', '\r\n'),
    'indented objects': (all) => all.map((one) => JSON.stringify(one, undefined, 2)).join('\n'),
    lines: (all) => all.map((one) => JSON.stringify(one)).join('\n'),
  };

  for (const [name, write] of Object.entries(layouts))
    it(`are found in ${name}, wherever its chunks end`, () =>
      fc.assert(
        fc.asyncProperty(records, fc.integer({ min: 1, max: 40 }), async (all, chunkBytes) => {
          const found = await textsIn(Buffer.from(write(all)), chunkBytes);
          expect(found.map((one) => JSON.parse(one))).to.deep.equal(all);
        }),
      ));

  it('keep the digits of their numbers, also in UTF-16', async () => {
    const record = '{"value":12345678901234567890.0}';
    expect(await textsIn(Buffer.from(`\ufeff[${record}]`, 'utf16le'), 3)).to.deep.equal([record]);
  });

  it('come before the rest of their array is read', async () => {
    const endless = async function* () {
      yield Buffer.from('[');
      for (;;) yield await Promise.resolve(Buffer.from('{},'));
    };
    for await (const { record } of recordTextsOf(endless())) if (record === 3) return;
    expect.fail('the array has no end');
  });
});
