import { expect } from 'chai';

import { type Collection, encodeCollection } from '../../src/redis/datatypes/collection.ts';
import { scanPageOf } from '../../src/client/scan-page.ts';

describe('a page of a scan', () => {
  const bytes = (text: string): Buffer => Buffer.from(text);

  it('is read in threes', () => {
    const reply = [bytes('7'), [bytes('a'), bytes('1'), 0, bytes('b'), bytes('2'), bytes('99')]];
    expect(scanPageOf(reply)).to.deep.equal({
      cursor: '7',
      records: [
        { key: bytes('a'), value: bytes('1'), expiresAtMs: undefined },
        { key: bytes('b'), value: bytes('2'), expiresAtMs: 99 },
      ],
    });
  });

  it('has collections as such, and not as strings', () => {
    const hash: Collection = { type: 'hash', isOutgrown: false, texts: [bytes('f'), bytes('v')], scores: [] };
    const page = scanPageOf([bytes('0'), [bytes('h'), [encodeCollection(hash)], 0]]);
    expect(page?.records).to.deep.equal([{ key: bytes('h'), collection: hash, expiresAtMs: undefined }]);
    expect(scanPageOf([bytes('0'), [bytes('h'), [bytes('?')], 0]])).to.equal(undefined);
  });

  it('is nothing where the reply has another shape', () => {
    for (const reply of [
      undefined,
      7,
      [],
      [bytes('0')],
      [bytes('0'), [bytes('a')]],
      [bytes('0'), [bytes('a'), 1, 0]],
    ]) {
      expect(scanPageOf(reply)).to.equal(undefined);
    }
  });
});
