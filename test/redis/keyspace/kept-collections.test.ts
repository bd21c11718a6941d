/** Large collections stay decoded between writes. Nobody can tell, but by the cost. */
import { expect } from 'chai';
import fc from 'fast-check';

import { isHidden, type Key, key } from '../../../src/common/ids.ts';
import { Failure, type Reply } from '../../../src/common/reply.ts';
import { stamp } from '../../../src/common/time.ts';
import { below, prng } from '../../../src/common/util/prng.ts';
import { runOn } from '../../../src/redis/commands/run.ts';
import { Hash } from '../../../src/redis/datatypes/hash/hash.ts';
import { KeptCollections } from '../../../src/redis/keyspace/kept-collections.ts';
import { keptBytesMax } from '../../../src/redis/keyspace/open-collection.ts';
import { type Scripts, WriteSet } from '../../../src/redis/keyspace/write-set.ts';
import { argsOf, expectTalk, Model, textOf } from '../datatypes/model.ts';
import { lineFrom, runLine, shown, together } from './random-lines.ts';

/** A model whose writes keep their collections, all of which are on pages. */
function ownerOf(scripts?: Scripts) {
  const model = new Model(scripts);
  const kept = new KeptCollections();
  const keeper = kept.newKeeper();
  const owner = Object.assign(model, {
    kept,
    recordBytes: 0,
    pagesRead: 0,

    find(name: Key): ReturnType<Model['find']> {
      const found = model.entries.get(name);
      if (found !== undefined && isHidden(name)) owner.pagesRead += 1;
      return found;
    },

    writeSet(): WriteSet {
      const writeSet = new WriteSet(model);
      writeSet.resumeFrom(keeper);
      return writeSet;
    },

    write(...lines: readonly string[]): string {
      const writeSet = owner.writeSet();
      const reply = together(model, lines, writeSet);
      writeSet.keepCollections();
      return textOf(reply);
    },

    /** Evaluates a write that is then refused, or has to wait. */
    drop(...lines: readonly string[]): void {
      const writeSet = owner.writeSet();
      runOn(writeSet, { kind: 'write', write: () => lines.map((line) => runLine(writeSet, line)) }, []);
    },
  });
  return owner;
}

const times = (count: number, lineOf: (number: number) => string): readonly string[] =>
  Array.from({ length: count }, (_, number) => lineOf(number));

describe('kept collections', () => {
  it('change no reply and no data, also beside dropped writes, other writers and expiry', () => {
    const { scripts } = new Model();
    const property = (seed: number): void => {
      const random = prng(seed);
      const [owner, plain] = [ownerOf(scripts), Object.assign(new Model(scripts), { recordBytes: 0 })];
      const streamNode = { entries: 3, bytes: below(random, 2) * 700 };
      owner.encodingLimits = plain.encodingLimits = { ...plain.encodingLimits, streamNode };
      for (let round = 0; round < 80; round += 1) {
        const lines = times(1 + below(random, 3), () => lineFrom(random));
        const way = below(random, 6);
        owner.now = plain.now = stamp(20 * round);
        if (way === 0) owner.drop(...lines);
        else {
          const reply = way === 1 ? textOf(together(owner, lines)) : owner.write(...lines);
          expect(reply).to.equal(
            `[${lines.map((line) => textOf(together(plain, [line])).slice(1, -1)).join(' ')}]`,
          );
        }
      }
      expect(shown(owner)).to.deep.equal(shown(plain));
    };
    fc.assert(fc.property(fc.integer({ min: 1, max: 1e9 }), property));
  });

  it('trim a capped stream exactly as a stream that is opened for each entry', () => {
    const property = (seed: number, entries: number, bytes: number): void => {
      const random = prng(seed);
      const [owner, plain] = [ownerOf(), new Model()];
      owner.encodingLimits = plain.encodingLimits = {
        ...plain.encodingLimits,
        streamNode: { entries, bytes },
      };
      for (let number = 1; number <= 150; number += 1) {
        const add = `XADD x MAXLEN ~ ${5 + below(random, 20)} ${number}-0 f v${'v'.repeat(below(random, 60))}`;
        const line =
          below(random, 25) === 0 ? `XDEL x ${number - 1 - below(random, Math.min(number, 20))}-0` : add;
        owner.write(line);
        plain.answer(argsOf(line));
        expect(owner.answer(argsOf('XLEN x'))).to.equal(plain.answer(argsOf('XLEN x')));
      }
    };
    const seeds = fc.integer({ min: 1, max: 1e9 });
    fc.assert(fc.property(seeds, fc.constantFrom(0, 4, 10), fc.constantFrom(0, 200, 400), property));
  });

  it('spare a write the reading of pages, also after EXPIRE and in scripts', () => {
    const owner = ownerOf();
    owner.write(...times(3_000, (number) => `ZADD z ${number} job-${number}`));
    owner.pagesRead = 0;
    owner.write('ZINCRBY z 1 job-7', 'EXPIRE z 100');
    owner.write('EXPIRE z 200');
    owner.write("EVAL return(redis.call('zincrby',KEYS[1],1,'job-2000')) 1 z");
    expect(owner.write('ZINCRBY z 1 job-7', 'TTL z')).to.equal('[9 200]');
    expect(owner.pagesRead).to.equal(0);
  });

  it('do not carry a dropped write into another with the same record', () => {
    const owner = ownerOf();
    owner.write('RPUSH l a');
    owner.drop('LSET l 0 dropped');
    owner.answer(argsOf('LSET l 0 b'));
    expect(owner.write('RPUSH l c', 'LRANGE l 0 -1')).to.equal('[2 ["b" "c"]]');
  });

  it('do not carry the changes of a command that has ended with an error', () => {
    const owner = ownerOf();
    owner.write('HSET h f 1');
    const writeSet = owner.writeSet();
    const write = (): Reply => {
      writeSet.open(key(Buffer.from('h')), Hash).set(Buffer.from('f'), Buffer.from('lost'));
      return new Failure('ERR too late');
    };
    owner.evaluate({ kind: 'write', write }, [], writeSet);
    writeSet.keepCollections();
    owner.write('HSET h g 2');
    expectTalk('HMGET h f g → ["1" "2"]', owner);
  });

  it('give their record a new version with each write', () => {
    const owner = ownerOf();
    owner.write('RPUSH l a');
    owner.write('LSET l 0 b');
    owner.write('LSET l 0 c');
    const records = ['d', 'e'].map((element) => {
      owner.write(`LSET l 0 ${element}`);
      return owner.entries.get(key(Buffer.from('l')))?.value.toString('hex');
    });
    expect(records[0]).not.to.equal(records[1]);
  });

  it('stay within their share of the memory, and give up the least recently written first', () => {
    const owner = ownerOf();
    for (const line of times(4_000, (number) => `RPUSH l${number} a`)) owner.write(line);
    expect(owner.kept.bytes).to.be.within(keptBytesMax() / 2, keptBytesMax());
    const pagesReadBy = (line: string): number => {
      owner.pagesRead = 0;
      owner.write(line);
      return owner.pagesRead;
    };
    expect(['RPUSH l3999 b', 'RPUSH l0 b'].map(pagesReadBy)).to.deep.equal([0, 1]);
  });

  it('do not include one whose huge element came and went within a transaction', () => {
    const owner = ownerOf();
    owner.write(`RPUSH l ${Array(60).fill('y'.repeat(100)).join(' ')}`);
    expect(owner.kept.bytes).to.be.above(0);
    owner.write(`RPUSH l ${'x'.repeat(100_000)}`, 'RPOP l');
    expect(owner.kept.bytes).to.equal(0);
  });

  it('do not include one with a huge element', () => {
    const owner = ownerOf();
    owner.write(`RPUSH l ${'x'.repeat(100_000)}`);
    expect(owner.kept.bytes).to.equal(0);
  });
});
