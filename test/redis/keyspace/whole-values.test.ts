/** Values of more than 16 MiB, and strings that are longer than any value. */
import { expect } from 'chai';

import { limitMemoryTo } from '../../../src/common/memory/limits.ts';
import type { Reply } from '../../../src/common/reply.ts';
import { argsOf, expectTalk, Model, textOf } from '../datatypes/model.ts';

const MIB = 1 << 20;
const VALUE = Buffer.alloc(17 * MIB, 'a value');

/** `V` stands for the value. */
const answer = (model: Model, line: string, value = VALUE): Reply =>
  model.answer(argsOf(line).map((arg) => (arg.toString() === 'V' ? value : arg)));

const isValue = (reply: Reply): boolean => Buffer.isBuffer(reply) && reply.equals(VALUE);

const storedBytesOf = ({ effects }: Model): number =>
  effects.reduce((sum, effect) => sum + (effect.kind === 'put' ? effect.value.length : 0), 0);

function restore(model: Model, from: string, to: string): Buffer {
  const payload = answer(model, `DUMP ${from}`) as Buffer;
  expect(textOf(answer(model, `RESTORE ${to} 0 V REPLACE`, payload))).to.equal('OK');
  return payload;
}

describe('a large value', () => {
  const ways = [
    ['SET a V', 'GET b'],
    ['HSET a small 1 large V', 'HGET b large'],
    ['RPUSH a V small', 'LINDEX b 0'],
    ['SADD a V', 'SRANDMEMBER b'],
  ] as const;

  for (const [write, read] of ways)
    it(`is stored by ${write}, dumped and restored`, () => {
      const model = new Model();
      answer(model, write);
      restore(model, 'a', 'b');
      expect(isValue(answer(model, read))).to.equal(true);
    });

  it('is written once, whatever happens beside it', () => {
    const model = new Model();
    const lines = Array.from({ length: 200 }, (_, at) => [
      `HSET h f${at} ${'x'.repeat(300)}`,
      `${at % 2 ? 'L' : 'R'}PUSH l ${'x'.repeat(300)}`,
    ]).flat();
    for (const line of [
      'HSET h large V',
      'RPUSH l V',
      ...lines,
      'HSET h f7 V',
      'LSET l 50 V',
      'LINSERT l BEFORE V V',
      'LTRIM l 101 101',
    ]) {
      answer(model, line);
      expect(storedBytesOf(model), line.slice(0, 20)).to.be.below(
        (line.endsWith('V') ? VALUE.length : 0) + 20_000,
      );
    }
    expect(['HGET h large', 'HGET h f7', 'LPOP l'].map((line) => isValue(answer(model, line)))).to.deep.equal(
      [true, true, true],
    );
    for (let at = 8; at < 200; at += 1) expect(answer(model, `HSTRLEN h f${at}`)).to.equal(300);
    expectTalk('HLEN h → 201\nHDEL h large f7 → 2\nHLEN h → 199\nEXISTS l → 0', model);
  });

  it('is an entry of a stream', () => {
    const model = new Model();
    answer(model, 'XADD a 1-1 field V');
    restore(model, 'a', 'b');
    const [[, [, found]]] = answer(model, 'XRANGE b - +') as [[Buffer, [Buffer, Buffer]]];
    expect(isValue(found)).to.equal(true);
  });
});

describe('a long bitmap', () => {
  afterEach(() => limitMemoryTo(Infinity));

  it('keeps its gaps when it is combined, dumped and restored', () => {
    const model = expectTalk(`
      SETBIT a 4294967295 1     → 0
      SETBIT a 77 1             → 0
      SETBIT b 77 1             → 0
      SETBIT b 150000000 1      → 0
      BITOP XOR a a b           → 536870912
    `);
    expect(storedBytesOf(model)).to.be.below(20_000);
    expect(restore(model, 'a', 'c').length).to.be.below(7 * MIB);
    expect(storedBytesOf(model)).to.be.below(20_000);
    expectTalk(
      `
      BITCOUNT c                → 2
      BITPOS c 1                → 150000000
      BITPOS c 1 -1             → 4294967295
      BITOP AND d b b           → 18750001
      BITOP ONE e b d           → 18750001
      BITCOUNT e                → 0
      STRLEN e                  → 18750001
    `,
      model,
    );
  });

  it('is read as a whole, also when it is dense', () => {
    const model = expectTalk('SETRANGE a 17000000 abc → 17000003\nBITOP NOT b a → 17000003');
    answer(model, 'SETRANGE b 3990 V', VALUE.subarray(0, 9_000));
    restore(model, 'b', 'c');
    const expected = Buffer.alloc(17_000_003, 0xff).fill(VALUE, 3_990, 12_990);
    expected.set([0x9e, 0x9d, 0x9c], 17_000_000);
    expect(expected.equals(answer(model, 'GET c') as Buffer)).to.equal(true);
  });

  it('is not handled as a whole by a server with too little memory', () => {
    const model = expectTalk('SETRANGE a 40000000 x → 40000001');
    const payload = answer(model, 'DUMP a') as Buffer;
    limitMemoryTo(256 * MIB);
    for (const line of ['GET a', 'DUMP a', 'BITOP NOT b a', 'RESTORE b 0 V'])
      expect(textOf(answer(model, line, payload)), line).to.match(/^LIMIT this server has too little memory/);
    expectTalk('EXISTS b → 0\nBITOP OR b a a → 40000001', model);
  });

  it('does not grow beyond proto-max-bulk-len', () => {
    expectTalk(
      `
      SETBIT a 8388607 1              → 0
      SETBIT a 8388608 1              → ERR bit offset is not an integer or out of range
      BITFIELD a SET u8 #1048576 1    → ERR bit offset is not an integer or out of range
      APPEND a x                      → ERR string exceeds maximum allowed size (proto-max-bulk-len)
    `,
      Object.assign(new Model(), { stringBytesMax: MIB }),
    );
  });
});
