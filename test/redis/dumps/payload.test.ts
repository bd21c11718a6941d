import { expect } from 'chai';
import fc from 'fast-check';

import {
  type Collection,
  decodeCollection,
  encodeCollection,
} from '../../../src/redis/datatypes/collection.ts';
import { Crc64 } from '../../../src/redis/rdb/crc64.ts';
import { isIntact, payloadOf, valueIn } from '../../../src/redis/dumps/payload.ts';

const BYTES_MAX = 10_000;

const texts = fc.uniqueArray(fc.string({ unit: 'binary', maxLength: 80 }), { maxLength: 30, minLength: 1 });

/** Of any type, and as commands would have left it. */
const collection = fc
  .record({ type: fc.constantFrom('hash', 'list', 'set', 'zset'), names: texts })
  .map(({ type, names }): Collection => {
    const members = names.map((name) => Buffer.from(name)).sort(Buffer.compare);
    const isZset = type === 'zset';
    return {
      type: type as Collection['type'],
      isOutgrown: isZset || type === 'hash' ? members.some(({ length }) => length > 64) : false,
      texts: type === 'hash' ? members.flatMap((name) => [name, name]) : members,
      scores: isZset ? members.map((_, index) => Math.floor(index / 3)) : [],
    };
  });

describe('a payload of DUMP', () => {
  it('is the string that Redis 7.0 has for it, but for the version', () => {
    const hello = payloadOf({ value: Buffer.from('hello') });
    expect(hello.subarray(0, -8).toString('hex')).to.equal('000568656c6c6f0900');
    expect(valueIn(hello, BYTES_MAX)).to.deep.equal({
      type: 'string',
      value: Buffer.from('hello'),
      isCollection: false,
    });
  });

  it('gives back every collection', () => {
    fc.assert(
      fc.property(collection, (wanted) => {
        const payload = payloadOf({ value: encodeCollection(wanted), isCollection: true });
        expect(isIntact(payload)).to.equal(true);
        const found = valueIn(payload, BYTES_MAX);
        const { texts: items, scores } = decodeCollection(found?.value ?? Buffer.of()) ?? {
          texts: [],
          scores: [],
        };
        expect([found?.type, items, scores]).to.deep.equal([wanted.type, wanted.texts, wanted.scores]);
      }),
    );
  });

  it('is refused if anything in it was changed, but not for its version', () => {
    const payload = payloadOf({ value: Buffer.from('hello') });
    for (const [at, byte] of payload.entries()) {
      const changed = Buffer.from(payload);
      changed[at] = byte ^ 1;
      expect(isIntact(changed), `byte ${at}`).to.equal(false);
    }
    const sealed = (version: number): Buffer => {
      const bytes = Buffer.from([0, 1, 0x61, version, 0]);
      return Buffer.concat([bytes, new Crc64().update(bytes).bytes]);
    };
    expect([10, 14, 80].map((version) => isIntact(sealed(version)))).to.deep.equal([true, true, true]);
    expect(isIntact(payload.subarray(0, 9))).to.equal(false);
  });

  it('has no value if it ends too early, or is of no type', () => {
    const footer = Buffer.alloc(10);
    for (const bytes of [[0, 5, 0x61], [1, 2, 1], [99, 1, 1], []])
      expect(valueIn(Buffer.concat([Buffer.from(bytes), footer]), BYTES_MAX)).to.equal(undefined);
  });
});
