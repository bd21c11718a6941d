/** The commands of a transaction or a script share the collections that they have opened. Nobody can tell, but by the cost. */
import { expect } from 'chai';
import fc from 'fast-check';

import { isHidden, type Key } from '../../../src/common/ids.ts';
import type { KeyChange } from '../../../src/common/key-change.ts';
import { below, type Prng, prng } from '../../../src/common/util/prng.ts';
import { Failure, type Reply } from '../../../src/common/reply.ts';
import { checkCommand } from '../../../src/redis/commands/check.ts';
import { WriteSet } from '../../../src/redis/keyspace/write-set.ts';
import { changesOf } from '../../../src/redis/commands/events.ts';
import { runPart } from '../../../src/redis/commands/part.ts';
import { argsOf, expectTalk, Model, textOf } from '../datatypes/model.ts';

function together(model: Model, lines: readonly string[], writeSet = new WriteSet(model)): Reply {
  const runLine = (line: string): Reply => {
    const args = argsOf(line);
    const checked = checkCommand(args);
    return checked instanceof Failure ? checked : runPart(writeSet, { args, spec: checked.spec });
  };
  return model.evaluate({ kind: 'write', write: () => lines.map(runLine) }, [], writeSet);
}

/** K is any key, L that of a list, and so on. M is a member, and N a small number. No reply is left to chance. */
const LINES = `
  RPUSH L M M M, RPUSH L M M M M M M, LPUSH L M, LPOP L N, RPOP L, LMOVE L L LEFT RIGHT, LREM L 0 M, LTRIM L N -2, LRANGE L 0 -1
  ZADD Z N M N M N M, ZADD Z N M N M N M N M, ZREM Z M, ZPOPMIN Z N, ZREMRANGEBYRANK Z 1 -2, ZINCRBY Z N M, ZRANGE Z 0 -1 WITHSCORES
  ZUNIONSTORE Z 2 Z S, ZINTERSTORE K 2 Z Z, ZRANGESTORE Z Z 0 N REV, SORT S ALPHA STORE L, SORT S ALPHA
  SADD S M M M, SREM S M M, SMOVE S S M, SCARD S, SUNIONSTORE S S S, HSET H M M, HDEL H M M, HGET H M, HINCRBY H M 1, HLEN H
  DEL K, SET K M, RENAME K K, COPY K K REPLACE, EXPIRE K 100, TTL K, TYPE K, RPUSH K M, OBJECT ENCODING Z
  EVAL return(redis.call('rpush',KEYS[1],ARGV[1])+redis.call('lpush',KEYS[1],ARGV[1])) 1 L M
  EVAL redis.pcall('lpop',KEYS[1])redis.pcall('rpush',KEYS[1],'x')error('broken') 1 L
`
  .trim()
  .split(/,\s|\n\s*/);

function lineFrom(random: Prng): string {
  const pick = (args: readonly string[]): string => args[below(random, args.length)] ?? '';
  const argFor = (arg: string): string => {
    if (arg === 'N') return String(below(random, 4));
    if (arg === 'M') return 'm'.repeat(below(random, 3) * 300) + String(below(random, 9));
    if (arg === 'K') return argFor(pick(['L', 'Z', 'S', 'H']));
    return arg.toLowerCase() + String(below(random, 2));
  };
  return pick(LINES).replaceAll(/\b[KLZSHMN]\b/g, argFor);
}

const LOOKS = ['l0', 'l1', 'z0', 'z1', 's0', 's1', 'h0', 'h1'].flatMap((name) =>
  ['TTL #', 'LRANGE # 0 -1', 'ZRANGE # 0 -1 WITHSCORES', 'SORT # ALPHA', 'HLEN #'].map((look) =>
    look.replace('#', name),
  ),
);

const shown = (model: Model): readonly string[] => LOOKS.map((look) => textOf(model.answer(argsOf(look))));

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
              const reply = line.startsWith('EVAL')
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
