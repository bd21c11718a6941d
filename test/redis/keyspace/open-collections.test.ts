/** The commands of a transaction or a script share the collections that they have opened. Nobody can tell, but by the cost. */
import { expect } from 'chai';
import fc from 'fast-check';

import { isHidden, type Key } from '../../../src/common/ids.ts';
import type { KeyChange } from '../../../src/common/key-change.ts';
import { prng } from '../../../src/common/util/prng.ts';
import { WriteSet } from '../../../src/redis/keyspace/write-set.ts';
import { changesOf } from '../../../src/redis/commands/events.ts';
import { argsOf, expectTalk, Model, textOf } from '../datatypes/model.ts';
import { lineFrom, shown, together } from './random-lines.ts';

describe('the commands of a transaction', () => {
  it('answer, change and tell what they would one by one, also those that fail', () => {
    const { scripts } = new Model();
    fc.assert(
      fc.property(
        fc.integer({ min: 1, max: 1e9 }),
        fc.constantFrom(0, 4_096, Infinity),
        (seed, recordBytes) => {
          const random = prng(seed);
          const [one, other] = [new Model(scripts), new Model(scripts)];
          one.recordBytes = other.recordBytes = recordBytes;
          for (let round = 0; round < 3; round += 1) {
            const lines = Array.from({ length: 50 }, () => lineFrom(random));
            const changes: KeyChange[] = [];
            const alone = lines.map((line) => {
              const args = argsOf(line);
              const writeSet = new WriteSet(other);
              const reply = /^(EVAL|X|HP)/.test(line)
                ? together(other, [line], writeSet)
                : [other.answer(args)];
              changes.push(...(writeSet.changes ?? changesOf(args, other.effects)));
              return textOf(reply).slice(1, -1);
            });
            const writeSet = new WriteSet(one);
            expect(textOf(together(one, lines, writeSet))).to.equal(`[${alone.join(' ')}]`);
            expect(writeSet.changes).to.deep.equal(changes);
            expect(shown(one)).to.deep.equal(shown(other));
          }
        },
      ),
    );
  });

  it('read each page once', () => {
    const model = new Model();
    const numbers = Array.from({ length: 3_000 }, (_, number) => number);
    together(
      model,
      numbers.map((number) => `ZADD z ${number} job-${number}`),
    );
    const read: Key[] = [];
    const find = (name: Key): ReturnType<Model['find']> => {
      if (model.entries.has(name)) read.push(name);
      return model.entries.get(name);
    };
    Object.assign(model, { find });
    const moves = numbers
      .slice(1_000)
      .flatMap((number) => [`ZREM z job-${number}`, `RPUSH l job-${number}`, 'ZCARD z']);
    together(model, moves);
    expect(read.filter(isHidden).length).to.be.greaterThan(50);
    expect(new Set(read).size).to.equal(read.length);
    expectTalk('ZCARD z → 1000\nLLEN l → 2000', model);
  });

  it('may change more collections than are kept open', () => {
    const model = new Model();
    const lines = Array.from({ length: 1_500 }, (_, number) => `RPUSH l${number} x`);
    together(model, [...lines, ...lines]);
    expect(model.effects).to.have.length(1_500);
    expectTalk('LLEN l0 → 2\nLLEN l1499 → 2', model);
  });

  it('are undone together if a damaged page refuses one in the midst of its change, also in a script that catches errors', () => {
    const model = Object.assign(new Model(), { recordBytes: 0 });
    together(
      model,
      Array.from({ length: 500 }, (_, number) => `RPUSH l job-${number}`),
    );
    const [first] = [...model.entries].filter(([, { value }]) => value.includes('job-0'));
    if (first !== undefined) model.entries.set(first[0], { ...first[1], value: Buffer.of(0) });
    expect(textOf(together(model, ['SET a 1', 'LTRIM l 1 400']))).to.match(/^ERR this key is damaged/);
    const script = "EVAL pcall(redis.pcall,'ltrim',KEYS[1],1,400) 1 l";
    expect(textOf(model.answer(argsOf(script)))).to.match(/^ERR this key is damaged/);
    expectTalk('LLEN l → 500\nEXISTS a → 0', model);
  });

  it('are refused together if they write too much, and so is a script that ends with an error of its own', () => {
    const model = Object.assign(new Model(), { writtenBytesMax: 10_000 });
    const push = `RPUSH l ${'x'.repeat(3_000)}`;
    const script = "for i=1,4 do redis.call('rpush',KEYS[1],string.rep('x',3000))end return{err='ERR mine'}";
    expect(textOf(together(model, [push, push, push, push]))).to.match(/^LIMIT .* writes at most/);
    const args = ['EVAL', script, '1', 'l'].map((arg) => Buffer.from(arg));
    expect(textOf(model.answer(args))).to.match(/^LIMIT .* writes at most/);
    expect(model.entries.size).to.equal(0);
  });
});
