/** JSON documents in dumps and in the payloads of DUMP. */
import { expect } from 'chai';

import { OK, type Reply } from '../../../../src/common/reply.ts';
import { payloadOf } from '../../../../src/redis/dumps/payload.ts';
import { DumpReader, type ReaderLimits } from '../../../../src/redis/dumps/reader.ts';
import { DumpWriter } from '../../../../src/redis/dumps/writer.ts';
import { bytesOf, dumpOf, type Part, recordsIn, sealed } from '../../rdb/dump-bytes.ts';
import { Model, textOf } from '../model.ts';
import { DELICATE, documentParts, documentRecord, textOfSize } from './document-records.ts';

/** The id of `ReJSON-RL` in this encoding. */
const id = (encoding: number): Buffer => Buffer.from(`8145e25238df912c0${encoding}`, 'hex');

const asText = (text: string): readonly Part[] => [id(3), 5, Buffer.from(text).toString('latin1'), 0];

const nested = (depth: number): string => '['.repeat(depth) + ']'.repeat(depth);

/** The record of the value, or else its type. The key behind it must be read, too. */
function found(
  value: readonly Part[],
  limits: ReaderLimits = { bytesMax: 1_000 },
): Buffer | string | undefined {
  const reader = new DumpReader(limits);
  const [first, ...others] = reader.push(dumpOf(7, 'doc', ...value, 0, 'after', 'it'));
  reader.end();
  expect(others.map(({ key }) => key.toString())).to.deep.equal(['after']);
  return first?.value ?? first?.type;
}

describe('a JSON document in a dump', () => {
  it('is read in the encodings 2, 3 and 4', () => {
    const values: readonly (readonly Part[])[] = [
      [id(2), 5, '{"a":1.0}', 2, 0, 0],
      [id(2), 5, '{"a":1.0}', 2, 1, 5, 'key', 5, 'index', 0],
      asText('{ "a": 1.00 }'),
      [id(4), 5, '\xa1\x61a\xf9\x3c\x00', 0],
    ];
    for (const value of values) expect(found(value)).to.deep.equal(documentRecord('{"a":1.0}'));
    expect(found([id(3), 5, 0xc0, 42, 0])).to.deep.equal(documentRecord('42'));
  });

  it('is read from the tree of RedisJSON 1', () => {
    const values = [
      [2, 1],
      [2, 2, 5, '\xc3\xa9"'],
      [2, 4, 4, Buffer.from('000000000000f03f', 'hex')],
      [2, 8, 2, Buffer.from('818000000000000001', 'hex')],
      [2, 16, 5, 0xc0, 1],
      [2, 16, 5, '0'],
      [2, 32, 2, 0],
    ];
    const member = [2, 0x40, 128, 5, 'a', 2, 0x40, 64, 2, values.length, ...values.flat()];
    expect(found([id(0), 2, 32, 2, 1, ...member, 0])).to.deep.equal(
      documentRecord('{"a":[null,"é\\"",1.0,-9223372036854775807,true,false,{}]}'),
    );
  });

  it('is named if Piazza cannot hold it', () => {
    const deep = 'JSON document of more than 128 levels';
    expect(found(asText(nested(127)))).to.deep.equal(documentRecord(nested(127)));
    expect(found(asText(nested(128)))).to.equal(deep);
    expect(found([id(4), 5, `${'\x81'.repeat(127)}\x80`, 0])).to.equal(deep);
    expect(found(asText('{"a":'))).to.equal('invalid JSON document');
    expect(found([id(4), 5, '\x82\x01', 0])).to.equal('invalid JSON document');
    expect(
      found([id(0), ...Array.from({ length: 128 }, () => [2, 0x40, 64, 2, 1]).flat(), 2, 1, 0]),
    ).to.equal(deep);
    expect(found([id(0), 2, 3, 2, 1, 0])).to.equal('invalid JSON document');
    expect(found([id(0), 2, 2, 5, '\xff', 0])).to.equal('invalid JSON document');
    expect(found([id(1), 2, 1, 0])).to.equal('module value');
    expect(found([id(5), 5, '1', 0])).to.equal('module value');
    expect(() => found([id(3), 2, 1, 0])).to.throw('makes no sense');
  });

  it('has no value if its text is too long, also if only the parser makes it so', () => {
    expect(found(asText(textOfSize(2_000)))).to.equal('ReJSON-RL');
    expect(found(asText(`[${'1e15,'.repeat(100)}0]`))).to.equal('ReJSON-RL');
    expect(found([id(4), 5, `\x98\xff${'\xf4'.repeat(255)}`, 0])).to.equal('ReJSON-RL');
  });

  it('is only measured by a reader that skims', () => {
    const limits = { bytesMax: 100, textBytesMax: 3_000, skims: true };
    expect(found(asText(textOfSize(2_000)), limits)).to.have.length(0);
    expect(found(asText(textOfSize(4_000)), limits)).to.equal('ReJSON-RL');
  });

  it('is written from parts, and read as one record however small parts are', () => {
    const text = textOfSize(300_000);
    const parts = documentParts(text, 7);
    const record = {
      key: Buffer.from('doc'),
      value: documentRecord(text),
      isCollection: true,
      expiresAtMs: undefined,
    };
    const dump = new DumpWriter();
    const writer = dump.partsWriterOf(record);
    for (const part of parts) writer.measure(part);
    const start = [dump.begin({}), dump.beginValue(record, writer.head())];
    const rest = [...parts.flatMap((part) => [...writer.elementsOf(part)]), writer.tail()];
    const bytes = Buffer.concat([...start, ...rest.map((piece) => dump.more(piece)), dump.end()]);
    expect(bytes.includes(bytesOf(7, 'doc', ...asText(text)))).to.equal(true);
    const reader = new DumpReader({ bytesMax: 1_000, textsMax: 4, textBytesMax: 1 << 20 });
    expect([...reader.push(bytes)].map(({ value }) => value?.equals(record.value))).to.deep.equal([true]);
  });

  it('is read from bytes that come one by one', () => {
    const [record] = recordsIn(dumpOf(7, 'doc', ...asText(DELICATE)), 1);
    expect(record?.value).to.deep.equal(documentRecord(DELICATE));
  });
});

describe('DUMP, RESTORE and COPY of a JSON document', () => {
  const payloadWith = (value: readonly Part[]): Buffer => sealed(7, ...value, 9, 0);
  const talkTo =
    (model: Model) =>
    (...args: readonly (Buffer | string)[]): Reply =>
      model.answer(args.map((arg) => Buffer.from(arg)));

  for (const bytes of [0, 100_000, 1_000_000])
    it(`keep the text of ${bytes} bytes, whatever its history, and leave one that can be changed`, () => {
      const say = talkTo(new Model());
      const text = textOfSize(bytes);
      const changed = `${text.slice(0, -1)},2.0]`;
      const payload = payloadWith(asText(changed));
      say('JSON.SET', 'a', '$', text);
      say('JSON.ARRAPPEND', 'a', '$', '2.0');
      expect(say('DUMP', 'a')).to.deep.equal(payload);
      expect(payloadOf({ value: documentRecord(changed), isCollection: true })).to.deep.equal(payload);
      expect([say('RESTORE', 'b', '0', payload), say('COPY', 'a', 'c')]).to.deep.equal([OK, 1]);
      for (const name of ['b', 'c']) {
        say('JSON.ARRPOP', name);
        expect(say('JSON.GET', name)).to.deep.equal(Buffer.from(text));
      }
      expect(say('JSON.GET', 'a')).to.deep.equal(Buffer.from(changed));
    });

  it('say what is wrong with a document, and keep what was there', () => {
    const say = talkTo(new Model());
    const restore = (text: string): string =>
      textOf(say('RESTORE', 'a', '0', payloadWith(asText(text)), 'REPLACE'));
    expect(restore('1')).to.equal('OK');
    expect(restore('[1,')).to.equal('ERR this invalid JSON document cannot be restored');
    expect(restore(nested(128))).to.equal(
      'ERR this JSON document of more than 128 levels cannot be restored',
    );
    expect(say('JSON.GET', 'a')).to.deep.equal(Buffer.from('1'));
  });
});
