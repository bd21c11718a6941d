/** What the commands of Bloom filters answer, and what they write. */
import { expect } from 'chai';
import fc from 'fast-check';

import { Failure, OK } from '../../../../src/common/reply.ts';
import { encodeHeader, withSubFilter } from '../../../../src/redis/datatypes/bloom/header.ts';
import { bytesOfEffect } from '../../../../src/redis/keyspace/entry.ts';
import { expectSafeRestores, expectToTravel, ModuleModel } from '../module-model.ts';

const numbers = (count: number): readonly number[] => Array.from({ length: count }, (_, index) => index);

const writtenBytesOf = ({ data: { effects } }: ModuleModel): number =>
  effects.reduce((sum, effect) => sum + bytesOfEffect(effect), 0);

const chunkOf = (model: ModuleModel, name: string, iterator: number) =>
  model.ask('BF.SCANDUMP', name, iterator) as [number, Buffer];

describe('a Bloom filter', () => {
  it('knows its items, and scales unless it is told not to', () => {
    new ModuleModel().expect(`
      BF.ADD k a → 1
      BF.MADD k a b → [0 1]
      BF.MEXISTS k a c → [1 0]
      TYPE k → MBbloom--
      BF.INFO k → [Capacity 100 Size 240 Number of filters 1 Number of items inserted 2 Expansion rate 2]
      BF.INSERT s CAPACITY 1 EXPANSION 3 ITEMS a b c → [1 1 1]
      BF.INFO s capacity → [4]
      BF.DEBUG s → ["size:3" "bytes:8 bits:64 hashes:8 hashwidth:64 capacity:1 size:1 ratio:0.005" "bytes:8 bits:64 hashes:9 hashwidth:64 capacity:3 size:2 ratio:0.0025"]
      BF.INSERT n CAPACITY 1 NONSCALING ITEMS a a b c → [1 0 ERR non scaling filter is full]
      BF.ADD n b → ERR non scaling filter is full
      BF.INFO n expansion → [nil]
      BF.CARD n → 1
      BF.CARD none → 0
    `);
  });

  it('answers with booleans and maps in RESP3', () => {
    const model = new ModuleModel();
    expect(model.wireOf('BF.MADD k a a', 3)).to.equal('*2 #t #f');
    expect(model.wireOf('BF.INFO k size', 3)).to.equal('%1 $4 Size :240');
  });

  it('refuses bad arguments, and changes nothing', () => {
    new ModuleModel().expect(`
      BF.RESERVE k 1 10 → ERR error rate must be in the range (0.000000, 1.000000)
      BF.RESERVE k 0.1 0 → ERR capacity must be in the range [1, 1073741824]
      BF.RESERVE k 0.1 10 EXPANSION → ERR no expansion
      BF.RESERVE k 0.1 10 NONSCALING EXPANSION 2 → Nonscaling filters cannot expand
      BF.RESERVE k 1e-9 1073741824 → LIMIT a Bloom filter has at most 2 GiB: lower its capacity, or raise its error rate; nothing was done
      BF.INSERT k NOCREATE ITEMS a → ERR not found
      BF.INSERT k ERROR 2 ITEMS a → Bad error rate
      BF.INSERT k NOCREATE ITEMS → ERR wrong number of arguments for 'bf.insert' command
      BF.LOADCHUNK k 1 nonsense → ERR received bad data
      EXISTS k → 0
      SET k 1 → OK
      BF.EXISTS k a → 0
      BF.ADD k a → WRONGTYPE Operation against a key holding the wrong kind of value
    `);
  });

  it('refuses too many items', () => {
    expect(new ModuleModel().say(`BF.MADD k ${'a '.repeat(65_537)}`)).to.match(/^LIMIT/);
  });

  it('stays valid when an item is added to one of the largest capacity', () => {
    const model = new ModuleModel();
    const header = withSubFilter({ options: 5, expansion: 2, subFilters: [] }, 20, 0.005);
    const subFilters = [{ ...header.subFilters[0], capacity: Number.MAX_SAFE_INTEGER }];
    model.ask('BF.LOADCHUNK', 'k', 1, encodeHeader({ ...header, subFilters }));
    model.expect(`
      BF.ADD k a → 1
      BF.EXISTS k a → 1
    `);
    expectToTravel(model, 'k');
  });

  it('writes no zeros, and a few pages for an item, however large it is', () => {
    const model = new ModuleModel().expect('BF.RESERVE k 0.01 1000000000 → OK');
    expect(writtenBytesOf(model)).to.be.below(200);
    model.ask('BF.MADD', 'k', ...numbers(500));
    model.ask('BF.ADD', 'k', 'one more');
    expect(writtenBytesOf(model)).to.be.below(24_000);
  });

  // RedisBloom sets these bits for the items, with a capacity of 20 and an error rate of 0.005.
  for (const [kind, options, bits] of [
    ['a current', 5, '8004001900150020886010820048012803940040020028013200020010000110'],
    ['an early', 0, '09400028041041082014002601c1821010040003005010000100000290002008'],
  ] as const)
    it(`sets the bits of ${kind} filter of Redis`, () => {
      const model = new ModuleModel();
      const header = withSubFilter({ options, expansion: 2, subFilters: [] }, 20, 0.005);
      model.ask('BF.LOADCHUNK', 'k', 1, header ? encodeHeader(header) : '');
      model.ask('BF.MADD', 'k', '', 'a', 'abc', '12345678', 'a somewhat longer item');
      expect(chunkOf(model, 'k', 1)).to.deep.equal([33, Buffer.from(bits, 'hex')]);
    });

  it('is copied by its chunks, wherever they are cut', () => {
    const model = new ModuleModel();
    model.ask('BF.INSERT', 'k', 'CAPACITY', 600, 'ITEMS', ...numbers(700));
    model.ask('BF.LOADCHUNK', 'copy', ...chunkOf(model, 'k', 0));
    for (let [next, chunk] = chunkOf(model, 'k', 1); next > 0; [next, chunk] = chunkOf(model, 'k', next)) {
      expect(chunkOf(model, 'k', next - 100)).to.deep.equal([next, chunk.subarray(-100)]);
      expect(model.ask('BF.LOADCHUNK', 'copy', next, chunk.subarray(-100))).to.equal(OK);
      expect(model.ask('BF.LOADCHUNK', 'copy', next - 100, chunk.subarray(0, -100))).to.equal(OK);
    }
    expect(model.recordOf('copy')).to.deep.equal(model.recordOf('k'));
  });

  it('travels in dumps and exports, whether it is blank, sparse or dense', () => {
    const model = new ModuleModel().expect('BF.RESERVE blank 0.01 1000000 → OK');
    model.ask('BF.INSERT', 'sparse', 'CAPACITY', 1_000_000, 'ITEMS', ...numbers(50));
    model.ask('BF.INSERT', 'dense', 'CAPACITY', 50_000, 'ITEMS', ...numbers(300));
    model.ask('BF.MADD', 'scaled', ...numbers(400));
    for (const name of ['blank', 'sparse', 'dense', 'scaled']) expectToTravel(model, name);
    expect(model.dump('blank').length).to.be.below(20_000);
  });

  it('is refused or usable if its dump or its header is damaged', () => {
    const model = new ModuleModel();
    model.ask('BF.INSERT', 'k', 'CAPACITY', 2, 'ITEMS', ...numbers(4));
    expectSafeRestores(model.dump('k'), ['BF.MADD k a b c d e', 'BF.INFO k', 'DUMP k']);
    const [, header] = chunkOf(model, 'k', 0);
    const property = fc.property(fc.nat(header.length - 1), fc.nat(255), (at, byte) => {
      const other = new ModuleModel();
      if (other.ask('BF.LOADCHUNK', 'k', 1, Buffer.from(header).fill(byte, at, at + 1)) instanceof Failure)
        return;
      expect(other.say('BF.ADD k a')).to.be.oneOf(['1', 'ERR problem inserting into filter']);
    });
    fc.assert(property);
  });
});
