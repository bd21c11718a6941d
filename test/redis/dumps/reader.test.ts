import { expect } from 'chai';
import fc from 'fast-check';

import { DumpError } from '../../../src/redis/rdb/dump-error.ts';
import { DumpReader } from '../../../src/redis/dumps/reader.ts';
import { bytesOf, dumpOf, lengthOf, type Part, recordsIn } from '../rdb/dump-bytes.ts';

const number = (bytes: number, value: number): Buffer => {
  const room = Buffer.alloc(bytes);
  room.writeIntLE(value, 0, bytes);
  return room;
};

const long = (value: bigint): Buffer => {
  const room = Buffer.alloc(8);
  room.writeBigInt64LE(value);
  return room;
};

/** Each key with its value. */
const pairsIn = (dump: Buffer, pieceBytes?: number): readonly string[] =>
  recordsIn(dump, pieceBytes).map(({ key, value }) => `${key.toString()}=${value?.toString() ?? '?'}`);

const errorOf = (dump: Buffer): string => {
  try {
    recordsIn(dump);
  } catch (error) {
    if (error instanceof DumpError) return error.message;
    throw error;
  }
  return 'none';
};

/** Every note that may stand between keys, and strings in every encoding. */
const full = dumpOf(
  250,
  'redis-ver',
  '5.0.14',
  250,
  'redis-bits',
  0xc0,
  64,
  247,
  0x81,
  long(77n),
  2,
  1,
  5,
  'of a module',
  3,
  number(4, 1),
  4,
  long(1n),
  1,
  9,
  0,
  254,
  0,
  251,
  lengthOf(9),
  2,
  0,
  'short',
  'a',
  0,
  'middle',
  'b'.repeat(100),
  0,
  '32 bits',
  0x80,
  Buffer.from([0, 0, 0, 2]),
  Buffer.from('cc'),
  0,
  '64 bits',
  0x81,
  Buffer.from([0, 0, 0, 0, 0, 0, 0, 2]),
  Buffer.from('dd'),
  0,
  'byte',
  0xc0,
  number(1, -7),
  0,
  'word',
  0xc1,
  number(2, -700),
  0,
  'long',
  0xc2,
  number(4, 70_000),
  0,
  'packed',
  0xc3,
  5,
  20,
  Buffer.from([0, 0x65, 0xe0, 10, 0]),
  248,
  lengthOf(500),
  0,
  0xc0,
  5,
  'idle',
  249,
  200,
  0,
  '',
  '',
);

const fullPairs = [
  'short=a',
  `middle=${'b'.repeat(100)}`,
  '32 bits=cc',
  '64 bits=dd',
  'byte=-7',
  'word=-700',
  'long=70000',
  `packed=${'e'.repeat(20)}`,
  '5=idle',
  '=',
];

describe('a reader of dumps', () => {
  it('reads strings in every encoding, and passes over all notes', () => {
    expect(pairsIn(full)).to.deep.equal(fullPairs);
  });

  it('reads the same in pieces of any size', () => {
    for (const size of [1, 2, 3, 7, 50]) expect(pairsIn(full, size), `${size}`).to.deep.equal(fullPairs);
  });

  it('gives each key its database, and the time when it expires', () => {
    const dump = dumpOf(
      252,
      long(1_700_000_000_123n),
      0,
      'ms',
      '1',
      0,
      'never',
      '2',
      254,
      3,
      253,
      number(4, 1_700_000_000),
      248,
      1,
      0,
      's',
      '3',
      252,
      long(2n ** 62n),
      0,
      'late',
      '4',
    );
    expect(recordsIn(dump).map(({ database, expiresAtMs }) => [database, expiresAtMs])).to.deep.equal([
      [0, 1_700_000_000_123],
      [0, undefined],
      [3, 1_700_000_000_000],
      [3, Number.MAX_SAFE_INTEGER],
    ]);
  });

  it('skims: it gives every key, and says whether its value may be too large', () => {
    const [fitting, long] = ['x'.repeat(100), 'x'.repeat(101)];
    const lists = [1, 'list', 2, fitting, fitting, 1, 'long list', 2, long, 'a', 1, 'next', 1, 'a'];
    const dump = dumpOf(0, 'string', long, 0, 'long string', long + long, ...lists);
    const reader = new DumpReader({ bytesMax: 100, stringBytesMax: 150, skims: true });
    const found = [...reader.push(dump)].map(({ key, value }) => `${key.toString()}: ${value !== undefined}`);
    reader.end();
    expect(found).to.deep.equal([
      'string: true',
      'long string: false',
      'list: true',
      'long list: false',
      'next: true',
    ]);
  });

  it('passes over values of modules, and names them', () => {
    const time = long(5n);
    const values: readonly (readonly [string, number, readonly Part[]])[] = [
      ['module value', 7, [0x81, time, 2, 1, 5, 'x', 0]],
    ]; // prettier-ignore
    const dump = dumpOf(...values.flatMap(([name, type, parts]) => [type, name, ...parts, 0, 'after', 'it']));
    const named = recordsIn(dump, 5).map(({ key, type }) => [key.toString(), type]);
    expect(named).to.deep.equal(values.flatMap(([name]) => [[name, name], ['after', 'string']])); // prettier-ignore
  });

  it('gives libraries of functions their names', () => {
    const text = "#!lua name=mylib\nredis.register_function('f', f)";
    const [library] = recordsIn(dumpOf(245, text));
    expect([library?.type, library?.key.toString(), library?.value?.toString()]).to.deep.equal([
      'function library',
      'mylib',
      text,
    ]);
  });

  it('names what release candidates of Redis have written in a form of their own', () => {
    const source = "redis.register_function('f', f)";
    const libraries = recordsIn(
      dumpOf(246, 'plain', 'LUA', 0, source, 246, 'told', 'LUA', 1, 'what it does', source),
    );
    expect(libraries.map(({ type, key }) => `${type} ${key.toString()}`)).to.deep.equal([
      'function library plain',
      'function library told',
    ]);
    expect(errorOf(dumpOf(6, 'key', 0x81, long(77n)))).to.match(/^has values of modules .* Redis 4/);
  });

  it('passes over a string that is too long, and names it', () => {
    const dump = dumpOf(
      0,
      'long',
      'x'.repeat(1_001),
      0,
      'packed',
      0xc3,
      5,
      lengthOf(5_000),
      'abcd',
      0,
      'a',
      'b',
    );
    expect(pairsIn(dump, 100)).to.deep.equal(['long=?', 'packed=?', 'a=b']);
    const long = 'k'.repeat(3_000);
    const keys = dumpOf(0, long, 'v', 2, long, 2, 'a', 'b', 0, 'a', 'b');
    expect(pairsIn(keys, 100)).to.deep.equal(['(2.9 KiB)=?', '(2.9 KiB)=?', 'a=b']);
  });

  it('refuses a dump with something behind it', () => {
    expect(errorOf(Buffer.concat([full, Buffer.from('*1\r\n')]))).to.match(/^goes on after its end/);
  });

  it('says what a file is instead of a dump', () => {
    const told = (text: string): string => errorOf(Buffer.from(text, 'latin1'));
    expect(told('')).to.equal('is empty');
    expect(told('\x1f\x8b\x08\0\0\0\0\0\0\0')).to.equal('is compressed with gzip: unpack it first');
    expect(told('\x28\xb5\x2f\xfd\x04\x58\x01\0\0\0')).to.equal('is compressed with zstd: unpack it first');
    expect(told('{"key":"a","value":"1"}')).to.equal('is a text file, not a Redis dump');
    expect(told('hi')).to.equal('is a text file, not a Redis dump');
    expect(told('*2\r\n$6\r\nSELECT')).to.match(/^is a list of commands/);
    expect(told('\xff\xfeR\0E\0D\0I\0S\0')).to.match(/^was saved as text/);
    expect(told('\0\x01\x02\x03\0\0\0\0\0')).to.match(/^is not a Redis dump/);
  });

  it('refuses a dump that was cut or changed at any place', () => {
    for (let at = 0; at < full.length; at += 1) {
      expect(errorOf(full.subarray(0, at)), `cut at ${at}`).not.to.equal('none');
      for (const change of [1, 0x80, 0xff]) {
        const changed = Buffer.from(full);
        changed[at] = (changed[at] as number) ^ change;
        expect(errorOf(changed), `changed at ${at}`).not.to.equal('none');
      }
    }
  });

  it('either reads or refuses any bytes', () => {
    const part = fc.oneof(
      fc.uint8Array({ maxLength: 30 }).map((bytes) => Buffer.from(bytes)),
      fc.constantFrom<Part>('key', 0, 1, 5, 7, 15, 18, 21, 0x81, 0xc3, 245, 247, 250, 252, 254, 255),
    );
    fc.assert(
      fc.property(fc.array(part, { maxLength: 20 }), fc.integer({ min: 1, max: 40 }), (parts, size) => {
        for (const bytes of [dumpOf(...parts), bytesOf(...parts)]) {
          try {
            recordsIn(bytes, size);
          } catch (error) {
            expect(error).to.be.instanceOf(DumpError);
          }
        }
      }),
    );
  });
});
