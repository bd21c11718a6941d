import { expect } from 'chai';
import fc from 'fast-check';

import { parseRecord, recordText } from '../../../src/transfer/files/ndjson.ts';
import { decodeCollection } from '../../../src/redis/datatypes/collection.ts';
import { type CollectionType, typeNamed } from '../../../src/redis/datatypes/table.ts';
import { ItemCollector } from '../../../src/redis/rdb/values/items.ts';

const bytes = fc.uint8Array({ maxLength: 40 }).map((array) => Buffer.from(array));

describe('a record', () => {
  it('gives back every key, value and expiry, to the bit', () => {
    fc.assert(
      fc.property(
        bytes,
        bytes,
        fc.option(fc.integer({ min: 1e12, max: 2 ** 53 - 1 }), { nil: undefined }),
        (key, value, expiresAtMs) => {
          const record = { key, value, expiresAtMs };
          expect(parseRecord(recordText(record))).to.deep.equal({ kind: 'records', records: [record] });
        },
      ),
    );
  });

  it('has the times of fields that expire, one for each', () => {
    const lineWith = (times: string): string =>
      `{"key":"h","type":"hash","value":["a","1","b","2"],"encoding":"utf8","fieldsExpireAt":${times}}`;
    const parsed = parseRecord(lineWith('[null,1893456000005]'));
    const [record] = parsed.kind === 'records' ? parsed.records : [];
    const collection = record && decodeCollection(record.value);
    const line = collection && recordText({ key: Buffer.from('h'), expiresAtMs: undefined, collection });
    expect(line).to.equal(lineWith('[null,1893456000005]'));
    for (const times of ['[1893456000005]', '[0,1893456000005]', '[5,1893456000005]', '1893456000005'])
      expect(parseRecord(lineWith(times)).kind).to.equal('complaint');
  });

  it('is readable where its bytes are text', () => {
    const record = { key: Buffer.from('ß'), value: Buffer.from('ochre'), expiresAtMs: undefined };
    expect(recordText(record)).to.equal('{"key":"ß","value":"ochre","encoding":"utf8"}');
  });

  it('of a collection has its texts, and its scores behind them', () => {
    const texts = [Buffer.from('a'), Buffer.from('b')];
    const collection = { type: 'zset', isOutgrown: false, texts, scores: [0.5, Infinity] } as const;
    expect(recordText({ key: Buffer.from('z'), collection, expiresAtMs: undefined })).to.equal(
      '{"key":"z","type":"zset","value":["a","0.5","b","inf"],"encoding":"utf8"}',
    );
  });

  it('gives back every collection, to the bit', () => {
    const score = fc.double({ noNaN: true });
    fc.assert(
      fc.property(
        fc.constantFrom<CollectionType>('hash', 'list', 'set', 'zset'),
        fc.uniqueArray(fc.tuple(bytes, bytes, score), {
          minLength: 1,
          selector: ([name]) => name.toString('hex'),
        }),
        (type, all) => {
          const items = new ItemCollector(typeNamed(type), 1 << 20);
          for (const [name, value, number] of all) {
            items.add(name);
            if (type === 'hash') items.add(value);
            if (type === 'zset') items.addScore(number);
          }
          const value = items.toRecord() as Buffer;
          const collection = decodeCollection(value);
          const found = { key: Buffer.from('k'), expiresAtMs: 1893456000005 };
          const record = { ...found, value, isCollection: true };
          if (collection === undefined) throw new Error('the record is whole');
          expect(parseRecord(recordText({ ...found, collection }))).to.deep.equal({
            kind: 'records',
            records: [record],
          });
        },
      ),
    );
  });

  it('of a collection may have numbers, and members of a sorted set in any order', () => {
    const parsed = parseRecord('{"key":"k","type":"zset","value":["b",2.50,12345678901234567890,1]}');
    const found = parsed.kind === 'records' ? decodeCollection(parsed.records[0]?.value) : undefined;
    expect(found?.texts.map(String)).to.deep.equal(['12345678901234567890', 'b']);
    expect(found?.scores).to.deep.equal([1, 2.5]);
  });

  it('of a collection that is too large for one write comes in parts, in order', () => {
    const value = Array.from({ length: 140_000 }, (_, index) => `${index}`);
    const parsed = parseRecord(JSON.stringify({ key: 'k', type: 'list', value }));
    const parts = parsed.kind === 'records' ? parsed.records : [];
    expect(parts.map(({ goesOn, isRest }) => [goesOn, isRest])).to.deep.equal([
      [true, undefined],
      [undefined, true],
    ]);
    const texts = parts.flatMap((part) => decodeCollection(part.value)?.texts ?? []);
    expect(texts.map(String)).to.deep.equal(value);
  });

  const numbers = ['42', '-1.50', '12345678901234567890', '1e400'];
  for (const number of numbers) {
    it(`has the digits of the number ${number} for its value`, () => {
      const parsed = parseRecord(`{"key":"k","value":${number}}`);
      expect(parsed.kind === 'records' && parsed.records[0]?.value.toString()).to.equal(number);
    });
  }

  it('may be an element of an array, or have a byte order mark before it', () => {
    const line = '{"key":"k","value":"v"}';
    for (const written of [`  ${line},`, `\ufeff${line}`, `${line}\r`])
      expect(parseRecord(written), written).to.deep.equal(parseRecord(line));
  });

  it('may have null for each field that it does not need', () => {
    const nulls = '"expiresAt":null,"type":null,"encoding":null,"db":null,"fieldsExpireAt":null';
    expect(parseRecord(`{"key":"k","value":"v",${nulls}}`)).to.deep.equal(
      parseRecord('{"key":"k","value":"v"}'),
    );
  });

  it('may have its times as texts', () => {
    const expiring = (time: string) =>
      parseRecord(
        `{"key":"h","type":"hash","value":["a","1"],"expiresAt":${time},"fieldsExpireAt":[${time}]}`,
      );
    expect(expiring('1893456000250').kind).to.equal('records');
    for (const time of [
      '1893456000250.0',
      '"1893456000250"',
      '"2030-01-01T00:00:00.250Z"',
      '"2030-01-01 01:00:00.250000+01:00"',
      '"2029-12-31T18:30:00.25-0530"',
    ])
      expect(expiring(time), time).to.deep.equal(expiring('1893456000250'));
  });

  const causes = {
    '{"key":"k","value":"v","expiresAt":"2030-01-01T00:00:00.000"}': 'has no time zone',
    '{"key":"k","value":"v","expiresAt":"2030-01-01"}': 'has no time zone',
    '{"key":"k","value":"v","expiresAt":"01/02/2030"}': '"01/02/2030" is not a time in ISO 8601',
    '{"key":"k","value":"v","expiresAt":"2030-02-30T00:00Z"}': 'is not a time in ISO 8601',
    '{"key":"k","value":"v","expiresAt":"20300101120000"}': 'could be a date or a number',
    '{"key":"k","value":"v","expiresAt":"1893456000000000"}': 'seems to be in a finer unit',
    '{"key":"k","value":"v","expiresAt":"3600"}': 'could be a duration',
    '{"key":"k","value":"v","expiresAt":3600}': 'could be a duration',
    '{"key":"k","value":"v","expiresAt":203001311200}': 'could be a duration or a date',
    '{"key":"k","value":"v","expiresAt":315360000000}': 'could be a duration',
    '{"key":"k","value":"v","expiresAt":"1893456000"}': 'seems to be in seconds',
    '{"key":"k","value":"v","expiresAt":1893456000.5}': 'seems to be in seconds',
    '{"key":"k","value":null}': 'has no valid "value"',
    '[{"key":"k","value":"v"}]': 'is a JSON array among lines with objects',
    '[{"key":"k","value":"v"},': 'is a JSON array',
    '{': 'has only the start of an object',
    '{"key":"k","value":"v",}': 'is not JSON: Expected double-quoted property name',
    '{"key":"k","value":"1","value":"2"}': 'has "value" twice',
    '{"key":"a\\ud800","value":"v"}': 'has no valid "key", which has half of a character',
    '{"key":"k","value":"\\udc00"}': 'has no valid "value", which has half of a character',
    '{"key":"k","value":true}': 'must be a string',
    '{"key":"k","value":["a"]}': 'must be a string',
    '{"key":"k","value":["a"],"type":"List"}': 'unless "type" is hash, list, set or zset',
    '{"key":"k","value":"a","type":"list"}': 'must be a list, with the texts of the list',
    '{"key":"k","value":["a",null],"type":"list"}': 'must be a string',
    '{"key":"k","value":[],"type":"set"}': 'is a set with nothing',
    '{"key":"k","value":["a","a"],"type":"set"}': 'is a set with the same item twice',
    '{"key":"k","value":["a"],"type":"hash"}': 'is a hash with a field without a value',
    '{"key":"k","value":["a"],"type":"zset"}': 'is a zset with a member without a score',
    '{"key":"k","value":["a","b"],"type":"zset"}': 'is a zset with a score that is not a number',
    '{"key":"k","value":1234,"encoding":"base64"}': 'must be a string',
    '{"key":"k","value":"%%","encoding":"base64"}': 'is not the base64',
    '{"key":"k","value":"v","encoding":"latin1"}': 'must be in the encoding utf8 or base64',
    '{"key":"k","value":"v","ttl":600}': 'has the unknown field "ttl": give the instant',
    '{"key":"k","value":"v","ttl":-2}': 'has the unknown field "ttl"',
    '{"key":"k","value":"v","ttl":600,"ttl":-1}': 'has "ttl" twice',
    '{"key":"k","value":"v","expiry":1893456000250}': 'has the unknown field "expiry"',
    '{"key":"k","value":"v","DB":1}': 'has the unknown field "DB": leave it out with --skip-field "DB"',
    '{"key":"k","value":"v","constructor":1}': 'has the unknown field "constructor"',
    '{"key":"k","value":"v","goesOn":true}': 'has the unknown field "goesOn"',
    '{"key":"k","value":"{}","type":"json"}': 'has the unknown "type" "json"',
    '{"library":"x","db":1}': 'has the unknown field "db"',
    '{"search":["FT.DICTADD","d","word"],"db":1}': 'has the unknown field "db"',
    '{"export":"begin","db":1}': 'has the unknown field "db"',
    '{"key":"k","type":"stream","value":{"entries":[],"last_id":"5-0"}}': 'unknown field "value.last_id"',
    '{"key":"k","type":"stream","value":{"entries":[],"groups":[{"name":"g","lastId":"0","pel":[]}]}}':
      'has the unknown field "value.groups.pel"',
    '{"key":"k","type":"trietype0","value":[["shirt","1","","more"]]}': 'is not a list of suggestions',
    '{\0"\0': 'has zero bytes, as in UTF-16',
  };
  for (const [line, cause] of Object.entries(causes)) {
    it(`is not made of ${JSON.stringify(line)}, and the cause has a name`, () => {
      const parsed = parseRecord(line);
      expect(parsed.kind === 'complaint' && parsed.text).to.contain(cause);
    });
  }

  it('may have a field twice if both say the same, and unknown ones that are skipped', () => {
    const line = '{"key":"k","value":"v","value":"v","note":1,"note":2,"more":{"key":"x"}}';
    expect(parseRecord(line, ['note', 'more'])).to.deep.equal(parseRecord('{"key":"k","value":"v"}'));
    expect(parseRecord(line, ['note']).kind).to.equal('complaint');
  });

  it('may have the fields of other tools that say nothing about the key', () => {
    const line = '{"key":"k","type":"string","value":"v","ttl":-1,"size":56,"expiry":null}';
    expect(parseRecord(line)).to.deep.equal(parseRecord('{"key":"k","value":"v"}'));
  });

  const bad = [
    '', '[]', 'null', '{', '{"key":"k"}', '{"value":"v"}', '{"key":1,"value":"v"}',
    '{"key":"k","value":"v","encoding":"latin1"}', '{"key":"k","value":"%%","encoding":"base64"}',
    '{"key":"k","value":"v","expiresAt":"soon"}', '{"key":"k","value":"v","expiresAt":-1}',
  ]; // prettier-ignore
  for (const line of bad) {
    it(`is not made of ${line || 'nothing'}`, () => {
      expect(parseRecord(line).kind).to.equal('complaint');
    });
  }
});
