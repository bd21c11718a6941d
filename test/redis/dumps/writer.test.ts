import { expect } from 'chai';

import { encodeCollection } from '../../../src/redis/datatypes/collection.ts';
import type { CollectionType } from '../../../src/redis/datatypes/table.ts';
import { Crc64 } from '../../../src/redis/rdb/crc64.ts';
import { DumpWriter } from '../../../src/redis/dumps/writer.ts';
import type { KeyRecord } from '../../../src/common/key-record.ts';
import { recordsIn } from '../rdb/dump-bytes.ts';

const record = (key: string, value: string, expiresAtMs?: number): KeyRecord => ({
  key: Buffer.from(key, 'latin1'),
  value: Buffer.from(value, 'latin1'),
  expiresAtMs,
});

describe('the writer of a dump', () => {
  it('writes what the format says, byte for byte', () => {
    const writer = new DumpWriter();
    const parts = [
      writer.begin({ 'redis-ver': '7.0' }),
      writer.records([record('a', 'ochre'), record('', '\xff', 0x0102030405)]),
      writer.end(),
    ];
    const bytes = Buffer.concat(parts);
    const text = ['REDIS0009', '\xfa\x09redis-ver\x037.0', '\xfe\x00', '\x00\x01a\x05ochre'];
    const rest = ['\xfc\x05\x04\x03\x02\x01\x00\x00\x00', '\x00\x00\x01\xff', '\xff'];
    const before = Buffer.from([...text, ...rest].join(''), 'latin1');
    expect(bytes.subarray(0, -8)).to.deep.equal(before);
    expect(bytes.subarray(-8)).to.deep.equal(new Crc64().update(before).bytes);
  });

  it('writes functions before the first key, in the format that has them', () => {
    const bytes = new DumpWriter().begin({ a: 'b' }, [Buffer.from('#!lua name=c\n'), Buffer.from('d')]);
    expect(bytes.toString('latin1')).to.equal(
      'REDIS0010\xfa\x01a\x01b\xf5\x0d#!lua name=c\n\xf5\x01d\xfe\x00',
    );
  });

  it('names a later format only if fields expire, and then has the checksum for that', () => {
    const openingAfter = (family: 'redis' | 'valkey', scores: readonly number[]): string => {
      const texts = ['a', 'x'.repeat(70_000)].map((text) => Buffer.from(text));
      const value = encodeCollection({ type: 'hash', isOutgrown: true, texts, scores });
      const writer = new DumpWriter(family);
      const parts = [writer.begin({}), writer.records([{ ...record('h', ''), value, isCollection: true }])];
      const opening = writer.reopen();
      const bytes = Buffer.concat([...parts, writer.end()]);
      opening?.copy(bytes);
      expect(recordsIn(bytes, bytes.length, 1 << 20)[0]?.value).to.deep.equal(value);
      return bytes.toString('latin1', 0, 9);
    };
    expect([openingAfter('redis', []), openingAfter('valkey', [])]).to.eql(['REDIS0009', 'REDIS0009']);
    expect([openingAfter('redis', [5]), openingAfter('valkey', [5])]).to.eql(['REDIS0012', 'VALKEY080']);
  });

  it('writes collections in the forms that every Redis loads', () => {
    const texts = ['a', '1'].map((text) => Buffer.from(text));
    const written = (type: CollectionType, scores: readonly number[] = []): string =>
      new DumpWriter()
        .records([
          {
            key: Buffer.of(),
            value: encodeCollection({ type, isOutgrown: false, texts, scores }),
            isCollection: true,
            expiresAtMs: undefined,
          },
        ])
        .toString('hex');
    expect([written('list'), written('set'), written('hash'), written('zset', [1, 2])]).to.deep.equal([
      '0100' + '8000000002' + '0161' + '0131',
      '0200' + '8000000002' + '0161' + '0131',
      '0400' + '8000000001' + '0161' + '0131',
      '0500' + '8000000002' + '0161' + '000000000000f03f' + '0131' + '0000000000000040',
    ]);
  });

  it('writes lengths in one, two or five bytes', () => {
    const headOf = (length: number): string =>
      new DumpWriter()
        .records([record('', 'x'.repeat(length))])
        .subarray(2, -length)
        .toString('hex');
    expect([63, 64, 16_383, 16_384, 70_000].map(headOf)).to.deep.equal([
      '3f',
      '4040',
      '7fff',
      '8000004000',
      '8000011170',
    ]);
  });
});
