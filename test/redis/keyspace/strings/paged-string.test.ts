/** Long strings that are changed in part, and so lie on pages. */
import { expect } from 'chai';

import { isHidden, key } from '../../../../src/common/ids.ts';
import { below, prng } from '../../../../src/common/util/prng.ts';
import { WriteSet } from '../../../../src/redis/keyspace/write-set.ts';
import { rootsAt } from '../../../../src/redis/keyspace/pages/large.ts';
import { argsOf, expectTalk, Model } from '../../datatypes/model.ts';

const withoutPages = (): Model => Object.assign(new Model(), { recordBytes: Infinity });

const writtenBytesOf = ({ effects }: Model): number =>
  effects.reduce(
    (sum, effect) => sum + effect.key.length + (effect.kind === 'put' ? effect.value.length : 0),
    0,
  );

function bitmapOf(bytes: number): Model {
  const model = new Model();
  model.answer([...argsOf('SET a'), Buffer.alloc(bytes, 0x55)]);
  return expectTalk('SETBIT a 0 1 → 0', model);
}

/** Offsets are next to the borders between pieces. */
function randomLines(seed: number, count: number): readonly string[] {
  const random = prng(seed);
  const pick = (...choices: readonly string[]): string => choices[below(random, choices.length)] ?? '';
  const byte = (): number => Math.max(0, 4_000 * below(random, 8) + below(random, 20) - 10);
  const bit = (): number => 8 * byte() + below(random, 8);
  const text = (): string => pick('\0', '\xff', '\xff', 'x').repeat(Number(pick('1', '9', '4000', '9000')));
  const range = (): string => pick('', `${byte()}`, `${byte()} ${-byte()}`, `${bit()} ${bit()} BIT`);
  const makers: readonly ((name: string) => string)[] = [
    (name) => `SETBIT ${name} ${bit()} ${pick('0', '1')}`,
    (name) => `SETRANGE ${name} ${byte()} ${text()}`,
    (name) => `BITFIELD ${name} INCRBY i64 ${bit()} ${-byte()} GET u13 ${bit()}`,
    (name) => `GETRANGE ${name} ${byte()} ${byte()}`,
    (name) => `BITCOUNT ${name} ${range()}`,
    (name) => `BITPOS ${name} 0 ${range()}`,
    (name) => `BITPOS ${name} 1 ${range()}`,
    (name) => pick(`GETBIT ${name} ${bit()}`, `STRLEN ${name}`, `GET ${name}`, `DUMP ${name}`, 'MGET a b'),
    (name) => pick(`APPEND ${name} ${text()}`, `GETDEL ${name}`, 'COPY a b REPLACE', `BITOP XOR ${name} a b`),
  ];
  return Array.from({ length: count }, () => makers[below(random, makers.length)]?.(pick('a', 'b')) ?? '');
}

describe('a string on pages', () => {
  it('answers as it does in one record', () => {
    const [paged, plain] = [new Model(), withoutPages()];
    for (const line of randomLines(1, 2_000))
      expect(paged.answer(argsOf(line)), line.slice(0, 60)).to.deep.equal(plain.answer(argsOf(line)));
    expect([...paged.entries.keys()].some(isHidden)).to.equal(true);
    expect([...plain.entries.keys()].some(isHidden)).to.equal(false);
  });

  it('costs a page for a small change, however long it is', () => {
    const model = bitmapOf(12_500_000);
    for (const line of [
      'SETBIT a 50000000 1',
      'APPEND a x',
      'SETRANGE a 7 x',
      'BITFIELD a INCRBY u8 #99 1',
      'GETEX a EX 9',
    ]) {
      model.answer(argsOf(line));
      expect(writtenBytesOf(model), line).to.be.within(1, 10_000);
    }
    expectTalk('SETBIT a 50000000 1 → 1', model);
    expect(model.effects).to.deep.equal([]);
  });

  it('is a string to all commands', () => {
    const model = new Model();
    model.recordBytes = 0;
    expectTalk(
      `
      APPEND a 12                     → 2
      EXPIRE a 100                    → 1
      APPEND a 3                      → 3
      TTL a                           → 100
      TYPE a                          → string
      OBJECT ENCODING a               → "raw"
      LCS a a                         → "123"
      SADD s a                        → 1
      SORT s BY * GET *               → ["123"]
      HGET a f                        → WRONGTYPE Operation against a key holding the wrong kind of value
      SETBIT s 0 1                    → WRONGTYPE Operation against a key holding the wrong kind of value
      COPY a b                        → 1
      INCR a                          → 124
      SET b 5 IFEQ 123 GET            → "123"
    `,
      model,
    );
  });

  it('reaches 512 MiB', () => {
    expectTalk(`
      SETBIT a 4294967295 1       → 0
      STRLEN a                    → 536870912
      BITCOUNT a                  → 1
      BITPOS a 1                  → 4294967295
      GETRANGE a -2 -1            → "\\u0000\\u0001"
      APPEND a x                  → ERR string exceeds maximum allowed size (proto-max-bulk-len)
      SETBIT a 4294967296 1       → ERR bit offset is not an integer or out of range
    `);
  });

  it('tells where its new pages begin, so that they are removed if its script overwrites it', () => {
    const model = new Model();
    const args = [...argsOf('EVAL'), Buffer.from("redis.call('SETBIT', 'a', 1e6, 1)"), ...argsOf('0')];
    const writeSet = new WriteSet(model);
    model.evaluate({ kind: 'write', write: (argv, on) => on.script(argv) }, args, writeSet);
    expect(writeSet.planted)
      .to.have.length(1)
      .and.deep.equal(rootsAt(model.find(key(Buffer.from('a')))));
  });
});
