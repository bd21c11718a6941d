import { expect } from 'chai';

import { type Collection, decodeCollection, encodeCollection } from '../../../src/redis/types/collection.ts';
import { wholeRecords } from '../../../src/transfer/snapshot/whole-records.ts';

const buffers = (words: string): readonly Buffer[] => words.split(' ').map((word) => Buffer.from(word));
const listOf = (words: string): Buffer =>
  encodeCollection({ type: 'list', isOutgrown: false, texts: buffers(words), scores: [] });

describe('the parts of a collection', () => {
  it('are put together, also if they come in several pages', async () => {
    const about = { expiresAtMs: undefined, isCollection: true };
    const [a, b, c] = buffers('a b c') as [Buffer, Buffer, Buffer];
    async function* pages() {
      yield [
        { key: a, value: listOf('1'), ...about },
        { key: b, value: listOf('2 3'), ...about, goesOn: true },
      ];
      yield [{ key: b, value: listOf('4'), ...about, goesOn: true }];
      yield [
        { key: b, value: listOf('5 6'), ...about },
        { key: c, value: Buffer.from('7'), expiresAtMs: 8 },
      ];
    }
    const told: string[] = [];
    for await (const records of wholeRecords(pages()))
      for (const { key, value, isCollection } of records) {
        const held = isCollection === true ? (decodeCollection(value) as Collection).texts : [value];
        told.push(`${key.toString()}: ${held.join(' ')}`);
      }
    expect(told).to.deep.equal(['a: 1', 'b: 2 3 4 5 6', 'c: 7']);
  });
});
