import { expect } from 'chai';

import { ArchiveError } from '../../../src/archive/error.ts';
import { keyOf, seal, unseal } from '../../../src/archive/io/envelope.ts';
import { partShape } from '../../../src/archive/objects.ts';

const OBJECT = { head: { cluster: 'one', level: 1 }, payload: [Buffer.from('a secret value')] };
const [KEY, OTHER] = [keyOf('a'.repeat(32)), keyOf('b'.repeat(32))];

const refusalOf = (name: string, bytes: Buffer, key: typeof KEY | undefined): Promise<string> =>
  unseal(name, bytes, partShape, key).then(
    () => 'none',
    (error) => (error instanceof ArchiveError ? error.message : 'a bug'),
  );

describe('an object of an archive', () => {
  for (const key of [undefined, KEY])
    it(`opens as it was, and not with any byte changed, cut short, or under another name: ${key ? 'encrypted' : 'plain'}`, async () => {
      const bytes = await seal('x', OBJECT, key);
      expect(await unseal('x', bytes, partShape, key)).to.deep.equal({
        ...OBJECT,
        payload: OBJECT.payload[0],
      });
      for (const at of bytes.keys())
        for (const changed of [Buffer.from(bytes).fill(bytes[at] ^ 1, at, at + 1), bytes.subarray(0, at)])
          expect(await refusalOf('x', changed, key)).to.match(/^x was altered/);
      expect(await refusalOf('y', bytes, key)).to.match(/^y was altered/);
    });

  it('opens only with its key, and a plain one does not pass for encrypted', async () => {
    const bytes = await seal('x', OBJECT, KEY);
    expect(bytes.includes('secret')).to.equal(false);
    expect(await refusalOf('x', bytes, OTHER)).to.include('another key');
    expect(await refusalOf('x', bytes, undefined)).to.include('give --key-file');
    expect(await refusalOf('x', await seal('x', OBJECT, undefined), KEY)).to.include('is not encrypted');
  });

  it('is refused if servers of a later version have written its entries', async () => {
    const later = await seal('x', { ...OBJECT, head: { cluster: 'one', level: 999 } }, undefined);
    expect(await refusalOf('x', later, undefined)).to.include('later version');
  });
});
