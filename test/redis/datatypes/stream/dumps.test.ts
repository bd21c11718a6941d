/** Streams in payloads, dumps and lines of export. Real servers take part in `system/oracles/stream-oracle.test.ts`. */
import { expect } from 'chai';

import { parseRecord, recordText } from '../../../../src/transfer/files/ndjson.ts';
import { Failure } from '../../../../src/common/reply.ts';
import { stamp } from '../../../../src/common/time.ts';
import { Crc64 } from '../../../../src/redis/rdb/crc64.ts';
import { payloadOf } from '../../../../src/redis/dumps/payload.ts';
import { DumpReader } from '../../../../src/redis/dumps/reader.ts';
import { DumpWriter } from '../../../../src/redis/dumps/writer.ts';
import { type Collection, decodeCollection } from '../../../../src/redis/datatypes/collection.ts';
import { streamType } from '../../../../src/redis/datatypes/stream/type.ts';
import { argsOf, expectTalk, Model, textOf } from '../model.ts';
import { filled, recordIn } from './streams.ts';

/** With two groups, and pending ids whose entries are gone. */
function busy(count: number): Model {
  const model = Object.assign(filled(count), { now: stamp(9_000) });
  for (const line of [
    'XGROUP CREATE s g 0',
    'XGROUP CREATE s \\x00\\xff $',
    'XREADGROUP GROUP g ann COUNT 2 STREAMS s >',
    'XREADGROUP GROUP g bob STREAMS s >',
    `XDEL s 2 ${count}`,
  ])
    model.answer(argsOf(line));
  return model;
}

const stateOf = (model: Model): string => textOf(model.answer(argsOf('XINFO STREAM s FULL COUNT 0')));
const restore = (model: Model, payload: Buffer): unknown => model.answer([...argsOf('RESTORE s 0'), payload]);

function sealed(...parts: readonly (number | Buffer)[]): Buffer {
  const content = Buffer.concat(parts.map((part) => (typeof part === 'number' ? Buffer.of(part) : part)));
  return Buffer.concat([content, new Crc64().update(content).bytes]);
}

/** Goes through all rows, by all ways. */
function use(model: Model): void {
  for (const line of [
    'XINFO STREAM s FULL COUNT 0',
    'XAUTOCLAIM s g cid 0 0',
    'XGROUP DELCONSUMER s g cid',
    'DUMP s',
  ])
    model.answer(argsOf(line));
}

describe('a payload with a stream', () => {
  it('has the times of the wall clock, in format 10', () => {
    const [from, to] = [
      Object.assign(busy(5), { aheadMs: 2_000 }),
      Object.assign(new Model(), { aheadMs: 500 }),
    ];
    const payload = from.answer(argsOf('DUMP s')) as Buffer;
    restore(to, payload);
    expect(stateOf(to)).to.equal(stateOf(from)).and.to.contain('seen-time:7000');
    expect([payload[0], payload.at(-10)]).to.deep.equal([19, 10]);
  });

  it('is taken back though its count of entries has passed the highest integer', () => {
    const from = expectTalk(
      'XSETID s 9 ENTRIESADDED 9223372036854775807 → OK\nXADD s 10 f v → "10-0"',
      filled(1),
    );
    const to = new Model();
    restore(to, from.answer(argsOf('DUMP s')) as Buffer);
    expect(stateOf(to)).to.equal(stateOf(from).replace(`added:${-(2n ** 63n)}`, `added:${2n ** 63n - 1n}`));
  });

  it('is refused, or makes a sound stream, whichever byte is damaged', () => {
    const content = (busy(5).answer(argsOf('DUMP s')) as Buffer).subarray(0, -8);
    let refused = 0;
    for (let at = 1; at < content.length - 2; at += 1) {
      for (const bit of [1, 0x80]) {
        const damaged = Buffer.from(content);
        damaged.writeUInt8(damaged.readUInt8(at) ^ bit, at);
        const model = new Model(scripts);
        if (restore(model, sealed(damaged)) instanceof Failure) refused += 1;
        else use(model);
      }
    }
    expect(refused).to.be.above(content.length);
  });

  const { scripts } = new Model();
  const [time, id] = [Buffer.alloc(8), Buffer.alloc(16, 1)];
  const [name, other] = [Buffer.from('\x01g'), Buffer.from('\x01h')];
  const [head, pending] = [[0, 0, 5, 0], [1, id, time, 3]]; // prettier-ignore
  const group = [...head, 0, 0, 0, 0, 9, 1, name, 5, 0, 7, ...pending];
  const producers = [60, 60, 1, name, 1, other, 5, 0, 2, 0];

  for (const [type, parts, consumer] of [
    [15, [...head, 1, name, 5, 0, ...pending, 1, other, time, 1, id], 'h'],
    [21, [...group, 1, other, time, time, 1, id], 'h'],
    [26, [...group, 1, other, time, time, 1, id, ...producers], 'h'],
    [27, [...group, 1, other, time, time, 0, 1, id, ...producers], ''],
  ] as const)
    it(`is read as type ${type}`, () => {
      const model = new Model(scripts);
      restore(model, sealed(type, ...parts, 14, 0));
      const idleMs = consumer === '' ? -1 : 0;
      expectTalk(
        `XPENDING s g - + 9 → [["72340172838076673-72340172838076673" "${consumer}" ${idleMs} 3]]`,
        model,
      );
    });

  for (const [flaw, consumers] of [
    ['a pending id without a consumer', [1, other, time, 0]],
    ['an id that two consumers have', [2, name, time, 1, id, other, time, 1, id]],
    ['the same consumer twice', [2, other, time, 1, id, other, time, 0]],
  ] as const)
    it(`is refused with ${flaw}`, () => {
      expect(restore(new Model(scripts), sealed(19, ...group, ...consumers, 10, 0))).to.include({
        text: 'ERR Bad data format',
      });
    });
});

describe('a large stream', () => {
  it('is restored from the parts of a dump, with pending ids whose entries are gone', () => {
    const from = busy(300);
    const writer = new DumpWriter();
    const record = {
      key: Buffer.from('s'),
      value: recordIn(from),
      isCollection: true,
      expiresAtMs: undefined,
    };
    const dump = Buffer.concat([writer.begin({}), writer.records([record]), writer.end()]);
    const parts = [...new DumpReader({ bytesMax: 1 << 20, textsMax: 70 }).push(dump)];
    const to = new Model();
    let count = 0;
    for (const { value } of parts)
      for (const { args, added } of streamType.restore.commands(
        record.key,
        decodeCollection(value as Buffer) as Collection,
      )) {
        expect(textOf(to.answer(args.map((arg) => Buffer.from(arg))))).to.equal('OK');
        count += added;
      }
    expect([parts.length > 20, count, stateOf(to)]).to.deep.equal([true, 298, stateOf(from)]);
  });

  it('takes no rows that commands could not have made', () => {
    const zeros = (count: number): string => '\\x00'.repeat(count);
    const id = `${zeros(15)}\\x09`;
    for (const row of [
      `\\x05${id} \\x01f`,
      `\\x05${zeros(16)} \\x01f\\x01v`,
      `\\x05${id}x \\x01f\\x01v`,
      `\\x00 ${zeros(39)}`,
      `\\x01g ${zeros(24)}`,
      `\\x02none${zeros(2)}c${zeros(2)} ${zeros(16)}`,
      `\\x03g${zeros(2)}${id} ${zeros(16)}nobody`,
      `\\x04g${zeros(2)}ann${zeros(2)}${id} ''`,
      `'' ''`,
    ])
      expectTalk(`XRESTORE s \\x05${id} \\x01f\\x01v ${row} → ERR Bad data format`, busy(3));
  });
});

describe('a line of export with a stream', () => {
  function imported(line: string): Model | string {
    const parsed = parseRecord(line);
    if (parsed.kind !== 'records') return `${parsed.text}`;
    const model = new Model();
    for (const record of parsed.records) restore(model, payloadOf(record));
    return model;
  }

  it('is imported as it was', () => {
    const from = busy(5);
    const collection = decodeCollection(recordIn(from)) as Collection;
    const line = recordText({ key: Buffer.from('s'), collection, expiresAtMs: undefined });
    expect(stateOf(imported(line) as Model)).to.equal(stateOf(from));
  });

  const lineOf = (value: unknown): string => JSON.stringify({ key: 's', type: 'stream', value });

  it('needs only entries', () => {
    expectTalk(
      'XRANGE s - + → [["7-0" ["f" "v"]]]',
      imported(lineOf({ entries: [['7', 'f', 'v']] })) as Model,
    );
  });

  for (const [value, complaint] of [
    [['f', 'v'], 'a list that is missing'],
    [
      {
        entries: [
          ['2', 'f', 'v'],
          ['1', 'f', 'v'],
        ],
      },
      'ids that are not in ascending order',
    ],
    [{ entries: [['1', 'f']] }, 'a field without a value'],
    [{ entries: [['2', 'f', 'v']], lastId: '1' }, 'an entry above its last id'],
    [{ entries: [], groups: [{ name: 'g', lastId: '$' }] }, 'an id that is missing or not valid'],
  ] as const)
    it(`is refused with ${complaint}`, () => {
      expect(imported(lineOf(value))).to.contain(complaint);
    });
});

describe('the count of added entries', () => {
  it('is refused in a payload if it would wrap', () => {
    const payload = Buffer.from('13000000000000000081ffffffffffffffff000a00a35573b2f2953dce', 'hex');
    expect(restore(new Model(), payload)).to.be.instanceOf(Failure);
  });
});
