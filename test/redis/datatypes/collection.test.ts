/** Hashes, lists, sets and sorted sets as records. */
import { expect } from 'chai';
import fc from 'fast-check';

import {
  type Collection,
  decodeCollection,
  encodeCollection,
  typeOfCollection,
} from '../../../src/redis/datatypes/collection.ts';
import { valueOfField } from '../../../src/redis/datatypes/hash/hash.ts';

const text = fc.uint8Array({ maxLength: 200 }).map((bytes) => Buffer.from(bytes));

const collection = fc
  .record({
    type: fc.constantFrom('hash', 'list', 'set', 'zset'),
    isOutgrown: fc.boolean(),
    texts: fc.array(text, { maxLength: 20 }),
    score: fc.double({ noNaN: true }),
  })
  .map(({ type, isOutgrown, texts, score }): Collection => ({
    type,
    isOutgrown,
    texts: type === 'hash' ? texts.slice(texts.length % 2) : texts,
    scores: type === 'zset' ? texts.map(() => score) : [],
  }));

const hash = (...texts: readonly Buffer[]): Collection => ({
  type: 'hash',
  isOutgrown: false,
  texts,
  scores: [],
});

describe('a collection as a record', () => {
  it('is the same when it is read again', () => {
    fc.assert(
      fc.property(collection, (one) => {
        const bytes = encodeCollection(one);
        expect(typeOfCollection(bytes)).to.equal(one.type);
        expect(decodeCollection(bytes)).to.deep.equal(one);
      }),
    );
  });

  it('can be counted and searched without being read as a whole', () => {
    fc.assert(
      fc.property(collection, text, (one, other) => {
        const bytes = encodeCollection(one);
        if (one.type !== 'hash') return;
        for (const field of [other, ...one.texts]) {
          const at = one.texts.findIndex((found, index) => index % 2 === 0 && found.equals(field));
          expect(valueOfField(bytes, field)).to.deep.equal(at === -1 ? undefined : one.texts[at + 1]);
        }
      }),
    );
  });

  it('takes a byte for the length of a short text, and two, three or four for longer ones', () => {
    const sizes = [0x7f, 0x80, 0x3fff, 0x4000, 0x1f_ffff, 0x20_0000].map((length) => {
      const one = hash(Buffer.alloc(length), Buffer.alloc(0));
      const bytes = encodeCollection(one);
      expect(decodeCollection(bytes)?.texts[0]?.length).to.equal(length);
      return bytes.length - length - 3;
    });
    expect(sizes).to.deep.equal([1, 2, 2, 3, 3, 4]);
  });

  it('is nothing if bytes are missing, and never more than it is', () => {
    fc.assert(
      fc.property(collection, fc.nat(), (one, cut) => {
        const bytes = encodeCollection(one);
        const left = bytes.subarray(0, cut % bytes.length);
        expect(decodeCollection(left)?.texts.length ?? 0).to.be.at.most(one.texts.length);
      }),
    );
  });

  it('is nothing if it has a form or a type that is not known here', () => {
    for (const [at, byte] of [
      [0, 0],
      [0, 99],
      [1, 1],
      [1, 16],
    ] as const) {
      const bytes = encodeCollection(hash());
      bytes[at] = byte;
      expect(decodeCollection(bytes)).to.equal(undefined);
    }
  });

  it('is read or refused, whatever the bytes', () => {
    fc.assert(fc.property(fc.uint8Array(), (bytes) => void decodeCollection(Buffer.from(bytes))));
  });
});
