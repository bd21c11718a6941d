import { expect } from 'chai';

import { decodeCollection } from '../../../src/redis/datatypes/collection.ts';
import { valueIn } from '../../../src/redis/dumps/payload.ts';
import { DumpReader } from '../../../src/redis/dumps/reader.ts';
import { bytesOf, lengthOf, type Part, recordsIn, sealed } from './dump-bytes.ts';

const [REDIS, VALKEY] = ['REDIS0014', 'VALKEY080'];

const fileOf = (opening: string, ...parts: readonly Part[]): Buffer =>
  sealed(Buffer.from(opening), ...parts, 255);

const typesIn = (dump: Buffer): readonly string[] =>
  recordsIn(dump, 3).map(({ key, type }) => `${key.toString()}: ${type}`);

function readerAfter(dump: Buffer): { readonly reader: DumpReader; readonly keys: readonly string[] } {
  const reader = new DumpReader({ bytesMax: 1_000 });
  const keys = Array.from(reader.push(dump), ({ key }) => key.toString());
  reader.end();
  return { reader, keys };
}

/** A string with a listpack of these items, each of which has its length behind it already. */
function listpackOf(...items: readonly Buffer[]): Buffer {
  const bytes = bytesOf(Buffer.alloc(6), ...items, 255);
  bytes.writeUInt16LE(items.length, bytes.writeUInt32LE(bytes.length));
  return bytesOf(lengthOf(bytes.length), bytes);
}

const letter = (text: string): Buffer => bytesOf(0x81, Buffer.from(text), 2);
const small = (integer: number): Buffer => bytesOf(integer, 1);

const textsIn = (dump: Buffer): readonly string[] | undefined => {
  const [record] = recordsIn(dump, dump.length, 4 << 20);
  return decodeCollection(record?.value ?? Buffer.of())?.texts.map(String);
};

const time = Buffer.alloc(8, 1);
const metadata = [243, 2, Buffer.from('abcd'), 2, 5, 0, Buffer.from('efgh'), 5, 'text', 0];

const lacking: readonly (readonly [string, number, string, readonly Part[]])[] = [
  [REDIS, 28, 'array', [4, 1, 3, 0, 0, 'text', 1, 1, time, 2, 2, time, lengthOf(500), 3, 'x']],
  [REDIS, 28, 'array', [1, 0, 7, 3, 'x']],
]; // prettier-ignore

describe('formats of dumps', () => {
  it('are read whatever their version', () => {
    for (const opening of ['REDIS0005', 'REDIS0012', REDIS, 'REDIS0020', VALKEY, 'VALKEY081'])
      expect(typesIn(fileOf(opening, 0, 'a', '1')), opening).to.deep.equal(['a: string']);
  });

  it('are read without a checksum, which the reader says', () => {
    const keys = bytesOf(0, 'a', '1', 255);
    const bare = [
      bytesOf(Buffer.from(REDIS), keys, Buffer.alloc(8)),
      bytesOf(Buffer.from('REDIS0003'), keys),
    ];
    for (const dump of bare) expect(readerAfter(dump).keys).to.deep.equal(['a']);
    const all = [...bare, fileOf(REDIS)];
    expect(all.map((dump) => readerAfter(dump).reader.hasChecksum)).to.deep.equal([false, false, true]);
  });

  for (const [opening, number, type, parts] of lacking) {
    it(`name type ${number} of ${opening} as ${type}, in a file and in a payload`, () => {
      const dump = fileOf(opening, number, 'key', ...parts, 0, 'after', 'it');
      expect(typesIn(dump)).to.deep.equal([`key: ${type}`, 'after: string']);
      const payload = sealed(number, ...parts, opening === REDIS ? 14 : 80, 0);
      expect(valueIn(payload, 1_000)).to.include({ type, value: undefined });
    });
  }

  it('give the times of fields, in the forms of Redis and of Valkey', () => {
    const timesIn = (dump: Buffer): unknown =>
      decodeCollection(recordsIn(dump)[0]?.value ?? Buffer.of())?.scores;
    expect(timesIn(fileOf(REDIS, 22, 'key', 2, 9, 'a', '1', 0, 'b', '2'))).to.deep.equal([9, 0]);
    const nine = Buffer.of(9, 0, 0, 0, 0, 0, 0, 0);
    const packed = listpackOf(letter('a'), small(1), small(9), letter('b'), small(2), small(0));
    for (const dump of [
      fileOf(REDIS, 24, 'key', nine, 2, 1, 'a', '1', 0, 'b', '2'),
      fileOf(REDIS, 25, 'key', nine, packed),
      fileOf(VALKEY, 22, 'key', 2, 'a', '1', nine, 'b', '2', Buffer.alloc(8, 255)),
    ])
      expect([textsIn(dump), timesIn(dump)]).to.deep.equal([
        ['a', '1', 'b', '2'],
        [9, 0],
      ]);
    expect(() => recordsIn(fileOf(VALKEY, 22, 'key', 1, 'a', '1', Buffer.alloc(8, 254)))).to.throw(
      'an invalid time',
    );
    expect(() => recordsIn(fileOf(REDIS, 24, 'key', nine, 2, 1, 'a', '1', 0, 'a', '2'))).to.throw('twice');
  });

  it('give a hash whose fields have no times any more', () => {
    const fields = listpackOf(letter('a'), small(0), small(0), letter('b'), small(2), small(0));
    expect(textsIn(fileOf(REDIS, 25, 'key', time, fields))).to.deep.equal(['a', '0', 'b', '2']);
  });

  it('pass over the sizes of slots, and over what modules have attached to a key', () => {
    const dump = fileOf(REDIS, 244, lengthOf(15_495), 1, 1, 252, time, ...metadata, 0, 'a', '1');
    expect(typesIn(dump)).to.deep.equal(['a: string']);
    expect(recordsIn(dump)[0]?.expiresAtMs).to.equal(Number.MAX_SAFE_INTEGER);
    expect(valueIn(sealed(...metadata, 0, 'x', 14, 0), 1_000)?.value?.toString()).to.equal('x');
  });

  it('say what a dump lacks that begins an append-only directory, or was saved while its node was importing slots', () => {
    const gapOf = (opening: string, ...parts: readonly Part[]): string | undefined =>
      readerAfter(fileOf(opening, ...parts, 0, 'a', '1')).reader.gap;
    expect(gapOf(REDIS, 250, 'aof-base', 0xc0, 0)).to.equal(undefined);
    expect(gapOf(REDIS, 250, 'aof-base', 0xc0, 1)).to.match(/append-only directory.*redis-cli --rdb/);
    expect(gapOf(VALKEY, 243, 'job', 2, 0, 5, 9, lengthOf(900))).to.match(
      /^was saved while that node was importing slots/,
    );
  });

  it('have the hashes of Redis 8.10, whose field names stand in templates', () => {
    const template = [242, 7, 2, 'f', 'g'];
    const values = listpackOf(small(7), letter('a'), small(1));
    const forms = [
      [30, 'h', values],
      [32, 'h', 7, 'a', '1'],
      [29, 'h', 0, listpackOf(letter('f'), letter('g')), values],
      [31, 'h', 1, 2, 'f', 'g', 'a', '1'],
    ];
    for (const form of forms) {
      const dump = fileOf('REDIS0015', ...template, ...form, 0, 'z', '2');
      expect(textsIn(dump), `${form[0]}`).to.deep.equal(['f', 'a', 'g', '1']);
      const skimmed = [...new DumpReader({ bytesMax: 1_000, skims: true }).push(dump)];
      expect(skimmed.map(({ type }) => type)).to.deep.equal(['hash', 'string']);
    }
    expect(valueIn(sealed(31, ...forms[3].slice(2), 15, 0), 1_000)?.type).to.equal('hash');
    expect(() => textsIn(fileOf('REDIS0015', ...forms[1]))).to.throw('the unknown template 7');
    expect(() => textsIn(fileOf('REDIS0015', 242, 7, 1, 'f', ...forms[0]))).to.throw(
      'does not fit its template',
    );
  });

  it('refuse a template of more fields than any Redis has, before they fill the memory', () => {
    const bytes = bytesOf(Buffer.alloc(4), 255, 255, Buffer.alloc(2 * 70_000, 1), 255);
    bytes.writeUInt32LE(bytes.length);
    const many = bytesOf(lengthOf(bytes.length), bytes);
    for (const form of [
      [29, 'h', 0, many],
      [30, 'h', many],
      [242, 1, lengthOf(70_000)],
    ])
      expect(() => textsIn(fileOf('REDIS0015', ...form))).to.throw('over 65536 fields');
  });

  it('name the setting by which Valkey 9.2 compresses a whole dump', () => {
    expect(() => readerAfter(Buffer.from('VCS\x01\x01\0\0\0\x04\x22'))).to.throw('rdbcompression yes');
  });

  it('are read up to a type that a later one has brought, and tell that from damage', () => {
    const parts = [0, 'a', '1', 40, 'new', 'whatever', 0, 'b', '2'];
    const { reader, keys } = readerAfter(fileOf('REDIS0015', ...parts));
    expect([keys, reader.hasChecksum]).to.deep.equal([['a'], true]);
    expect(reader.unknown).to.match(/^has the key "new" of type 40, which is new in format 15.*--by scan/);
    expect(() => readerAfter(fileOf('REDIS0015', ...parts).subarray(0, -1))).to.throw('is damaged, or has');
    expect(() => readerAfter(fileOf(REDIS, ...parts))).to.throw('makes no sense');
    expect(valueIn(sealed(40, 'whatever', 15, 0), 1_000)?.type).to.equal('value of a later format');
  });

  it('are read past a key that BLESS protects', () => {
    const { reader, keys } = readerAfter(fileOf('REDIS0016', 0, 'a', '1', 241, 0, 'b', '2', 0, 'c', '3'));
    expect([keys, reader.unknown, reader.blessedKeys]).to.deep.equal([['a', 'b', 'c'], undefined, 1]);
    expect(valueIn(sealed(241, 0, '2', 16, 0), 1_000)?.value).to.deep.equal(Buffer.from('2'));
    expect(() => readerAfter(fileOf(REDIS, 241, 0, 'b', '2'))).to.throw('makes no sense');
  });

  it('have listpacks with either form of the greatest lengths', () => {
    for (const [length, back] of [
      [16_383, [0x7f, 0xff]],
      [2_097_151, [0x7f, 0xff, 0xff]],
    ] as const) {
      const text = 'x'.repeat(length - 5);
      const head = Buffer.from([0xf0, 0, 0, 0, 0]);
      head.writeUInt32LE(text.length, 1);
      for (const form of [back, [0, ...back.map(() => 0xff)]]) {
        const long = bytesOf(head, Buffer.from(text), ...form);
        const dump = fileOf(VALKEY, 16, 'key', listpackOf(letter('a'), long, letter('b'), long));
        expect(textsIn(dump)).to.deep.equal(['a', text, 'b', text]);
      }
    }
  });
});
