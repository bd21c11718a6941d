/** Collections in a dump, in every form in which a Redis has written them. */
import { expect } from 'chai';
import fc from 'fast-check';

import { type Collection, decodeCollection } from '../../../src/redis/datatypes/collection.ts';
import type { CollectionType } from '../../../src/redis/datatypes/table.ts';
import { DumpError } from '../../../src/redis/rdb/dump-error.ts';
import { hash32 } from '../../../src/common/util/hash.ts';
import { bytesOf, dumpOf, lengthOf, type Part, recordsIn } from '../rdb/dump-bytes.ts';
import { intsetOf, listpackOf, ziplistOf, zipmapOf } from '../rdb/packed-bytes.ts';

const string = (bytes: Buffer): Buffer => bytesOf(lengthOf(bytes.length), bytes);

const f64 = (value: number): Buffer => {
  const bytes = Buffer.alloc(8);
  bytes.writeDoubleLE(value);
  return bytes;
};

/** As a text with its length in one byte. */
const scoreText = (score: number): Buffer => {
  if (!Number.isFinite(score)) return Buffer.from([score > 0 ? 254 : 255]);
  return Buffer.from(`${String.fromCharCode(String(score).length)}${score}`, 'latin1');
};

const argOf = (score: number): string =>
  Number.isFinite(score) ? String(score) : score > 0 ? 'inf' : '-inf';

type Form = readonly [number, (items: readonly string[], scores: readonly number[]) => readonly Part[]];

const pairsOf = <Other>(items: readonly string[], others: readonly Other[]): readonly (string | Other)[] =>
  items.flatMap((item, index) => [item, others[index] as Other]);

/** For each type, all numbers that stand for it, and how the items follow. */
const forms: Readonly<Record<CollectionType, readonly Form[]>> = {
  list: [
    [1, (items) => [lengthOf(items.length), ...items]],
    [10, (items) => [string(ziplistOf(items))]],
    [14, (items) => [2, string(ziplistOf(items.slice(0, 2))), string(ziplistOf(items.slice(2)))]],
    [18, ([first = '', ...items]) => [2, 1, first, 2, string(listpackOf(items))]],
  ],
  set: [
    [2, (items) => [lengthOf(items.length), ...items]],
    [20, (items) => [string(listpackOf(items))]],
  ],
  hash: [
    [4, (items) => [lengthOf(items.length / 2), ...items]],
    [9, (items) => [string(zipmapOf(items))]],
    [13, (items) => [string(ziplistOf(items))]],
    [16, (items) => [string(listpackOf(items))]],
  ],
  zset: [
    [3, (items, scores) => [lengthOf(items.length), ...pairsOf(items, scores.map(scoreText))]],
    [5, (items, scores) => [lengthOf(items.length), ...pairsOf(items, scores.map(f64))]],
    [12, (items, scores) => [string(ziplistOf(pairsOf(items, scores.map(argOf))))]],
    [17, (items, scores) => [string(listpackOf(pairsOf(items, scores.map(argOf))))]],
  ],
};

const collectionIn = (dump: Buffer, pieceBytes?: number, bytesMax?: number): Collection | undefined => {
  const [record] = recordsIn(dump, pieceBytes, bytesMax);
  expect(record?.isCollection).to.equal(true);
  return decodeCollection(record?.value ?? Buffer.of());
};

const told = (found: Collection | undefined): unknown =>
  found && { ...found, texts: found.texts.map((text) => text.toString('latin1')) };

/** Around every limit at which a form changes. */
const texts = [
  '',
  'a',
  'é',
  '007',
  '-0',
  '1.5',
  'x'.repeat(63),
  'x'.repeat(64),
  'x'.repeat(252),
  'x'.repeat(254),
  'y'.repeat(4_095),
  'y'.repeat(4_096),
  'z'.repeat(16_383),
  'z'.repeat(16_384),
  'z'.repeat(70_000),
];
const integers = [0n, 12n, 13n, 127n, 128n, 4_095n, 4_096n, 2n ** 15n, 2n ** 23n, 2n ** 31n, 2n ** 53n]
  .flatMap((value) => [value - 1n, value, value + 1n])
  .flatMap((value) => [`${value}`, `${-value}`]);
const items = [...new Set([...texts, ...integers])];
const scores = items.map((_, index) => [-Infinity, -1.5, 0, 3, 1e300, Infinity][index % 6] ?? 0);

describe('a reader of dumps, about collections,', () => {
  for (const [type, ways] of Object.entries(forms))
    for (const [number, write] of ways)
      it(`reads every item of a ${type} of type ${number}`, () => {
        const dump = dumpOf(number, 'key', ...write(items, type === 'zset' ? scores : []), 0, 'after', 'it');
        const found = collectionIn(dump, 1_000, 1 << 20);
        const pairs = (found?.texts ?? []).map((text, index) => [
          text.toString('latin1'),
          found?.scores[index],
        ]);
        const wanted = items.map((item, index) => [item, type === 'zset' ? scores[index] : undefined]);
        expect(found?.type).to.equal(type);
        if (type === 'zset') expect(pairs).to.have.deep.members(wanted);
        else expect(pairs).to.deep.equal(wanted);
      });

  it('reads sets of integers', () => {
    for (const members of [
      ['-5', '1', '300'],
      ['1', '70000'],
      ['-9007199254740993', '1'],
    ]) {
      const found = collectionIn(dumpOf(11, 'key', string(intsetOf(members))));
      expect(told(found)).to.deep.equal({ type: 'set', isOutgrown: false, texts: members, scores: [] });
    }
  });

  it('keeps sorted sets by score, and those with the same one by their bytes', () => {
    const members = pairsOf(['b', 'a', 'last', 'first'], [1, 1, Infinity, -Infinity].map(f64));
    const found = collectionIn(dumpOf(5, 'key', 4, ...members));
    expect(told(found)).to.deep.include({
      texts: ['first', 'a', 'b', 'last'],
      scores: [-Infinity, 1, 1, Infinity],
    });
  });

  it('tells which of them Redis would not pack any more', () => {
    const row = (count: number): readonly string[] => Array.from({ length: count }, (_, index) => `${index}`);
    const isOutgrown = (type: number, count: number, members: readonly Part[]): boolean | undefined =>
      collectionIn(dumpOf(type, 'key', lengthOf(count), ...members), 50_000, 100_000)?.isOutgrown;
    const scored = (members: readonly string[]): readonly Part[] => members.flatMap((one) => [one, f64(1)]);
    const long = 'x'.repeat(65);
    expect({
      hashes: [isOutgrown(4, 512, row(1_024)), isOutgrown(4, 513, row(1_026)), isOutgrown(4, 1, ['a', long])],
      sortedSets: [isOutgrown(5, 128, scored(row(128))), isOutgrown(5, 129, scored(row(129)))],
      sets: [isOutgrown(2, 512, row(512)), isOutgrown(2, 513, row(513)), isOutgrown(2, 1, ['a'])],
      numbers: ['9223372036854775807', '9223372036854775808', '01'].map((one) => isOutgrown(2, 1, [one])),
    }).to.deep.equal({
      hashes: [false, true, true],
      sortedSets: [false, true],
      sets: [false, true, true],
      numbers: [false, true, true],
    });
  });

  for (const [type, ways] of Object.entries(forms))
    for (const [number, write] of ways)
      it(`reads a ${type} of type ${number} in parts if it is larger than a record may be`, () => {
        const small = items.filter(({ length }) => length <= 254).slice(0, 40);
        const dump = dumpOf(number, 'key', ...write(small, type === 'zset' ? scores : []), 0, 'after', 'it');
        for (const [pieceBytes, bytesMax, textsMax] of [[dump.length, 600], [9, 600], [50, 9_000, 7]] as const) {
          const parts = recordsIn(dump, pieceBytes, bytesMax, textsMax).slice(0, -1);
          const found = parts.map(({ value = Buffer.of() }) => decodeCollection(value));
          const wanted = small.map((text, index) => [text, type === 'zset' ? scores[index] : undefined]);
          const pairs = found.flatMap((part) =>
            (part?.texts ?? []).map((text, index) => [text.toString('latin1'), part?.scores[index]]),
          );
          // Each part has the members of a sorted set in their order.
          if (type === 'zset') expect(pairs).to.have.deep.members(wanted);
          else expect(pairs).to.deep.equal(wanted);
          expect(parts.length).to.be.above(1);
          expect(Math.max(...parts.map(({ value }) => value?.length ?? Infinity))).to.be.at.most(bytesMax);
          expect(Math.max(...found.map((part) => part?.texts.length ?? 0))).to.be.at.most(textsMax ?? Infinity);
          expect(parts.map(({ goesOn = false }) => goesOn)).to.deep.equal(parts.map((_, at) => at < parts.length - 1));
          expect(parts.map(({ isRest = false }) => isRest)).to.deep.equal(parts.map((_, at) => at > 0));
        }
      }); // prettier-ignore

  it('passes over those with a text that is longer than one may be, and names them', () => {
    const dump = dumpOf(
      1,
      'long',
      3,
      'x'.repeat(700),
      'y'.repeat(1_001),
      'z',
      4,
      'fits',
      1,
      'f',
      'v'.repeat(1_000),
    );
    expect(recordsIn(dump, 100).map(({ key, value }) => [key.toString(), value !== undefined])).to.deep.equal([
      ['long', false], ['fits', true],
    ]); // prettier-ignore
  });

  it('passes over those without items, as Redis does', () => {
    expect(recordsIn(dumpOf(1, 'list', 0, 13, 'hash', string(ziplistOf([])), 0, 'a', 'b'))).to.have.length(1);
  });

  it('takes no two members for the same because of their checksum', () => {
    const alike = ['costarring', 'liquid'];
    expect(new Set(alike.map(hash32)).size, 'checksums of both').to.equal(1);
    expect(told(collectionIn(dumpOf(2, 'key', 2, ...alike)))).to.deep.include({ texts: alike });
  });

  it('says what no Redis has written', () => {
    const errorOf = (...parts: readonly Part[]): string => {
      try {
        recordsIn(dumpOf(...parts));
      } catch (error) {
        if (error instanceof DumpError) return error.message;
        throw error;
      }
      return 'none';
    };
    expect([
      errorOf(2, 'k', 2, 'a', 'a'),
      errorOf(4, 'k', 2, 'a', '1', 'a', '2'),
      errorOf(16, 'k', string(listpackOf(['a']))),
      errorOf(17, 'k', string(listpackOf(['a', '1', 'b']))),
      errorOf(17, 'k', string(listpackOf(['a', 'one']))),
      errorOf(16, 'k', 'listpack'),
      errorOf(18, 'k', 1, 3, 'a'),
    ]).to.deep.equal([
      'is damaged: the set that ends at byte 17 has the same item twice',
      'is damaged: the hash that ends at byte 21 has the same item twice',
      'is damaged: the hash that ends at byte 23 has a field without a value',
      'is damaged: the zset that ends at byte 28 has a member without a score',
      'is damaged: the zset that ends at byte 28 has a score that is not a number',
      'is damaged: the items that end at byte 21 are not packed as Redis does it',
      'is damaged: what is written at byte 14 makes no sense',
    ]);
  });

  it('either reads or refuses packed items of which bytes were cut or changed', () => {
    const some = ['a', '1', 'x'.repeat(70), '-70000', '12345678901', '5'];
    const intset = intsetOf(['1', '2', '70000']);
    const packed = fc.constantFrom<readonly [number, Buffer]>(
      ...[10, 12, 13].map((type) => [type, ziplistOf(some)] as const),
      ...[16, 17, 20].map((type) => [type, listpackOf(some)] as const),
      ...([[9, zipmapOf(some)], [11, intset]] as const),
    ); // prettier-ignore
    const damage = fc.array(fc.tuple(fc.nat(120), fc.nat(255)), { maxLength: 3 });
    fc.assert(
      fc.property(packed, damage, fc.nat(300), ([type, whole], changes, end) => {
        const bytes = Buffer.from(whole.subarray(0, end));
        for (const [at, value] of changes) if (at < bytes.length) bytes[at] = value;
        try {
          const [record] = recordsIn(dumpOf(type, 'key', string(bytes)));
          if (record !== undefined)
            expect(decodeCollection(record.value ?? Buffer.of())).not.to.equal(undefined);
        } catch (error) {
          expect(error).to.be.instanceOf(DumpError);
        }
      }),
    );
  });
});
