import { expect } from 'chai';

import { below, prng } from '../../../../src/common/util/prng.ts';
import { indexReportsOf } from '../../../../src/slave/serving/indexes/reports.ts';
import { documents, SearchingSlave } from '../search/searching-slave.ts';

const CREATE = 'FT.CREATE i PREFIX 1 d: SCHEMA n NUMERIC';
const COUNT = 'FT.SEARCH i * LIMIT 0 0';

const figureIn = (info: string, name: string): string => new RegExp(`${name} :?(\\S+)`).exec(info)[1];

describe('the indexes of a table', () => {
  it('keep the order of last writes through compactions, and stay small', () => {
    const slave = new SearchingSlave({ sliceSteps: 3 });
    const random = prng(1);
    const keys = new Set<string>();
    slave.say(CREATE, COUNT);
    for (let turn = 0; turn < 600; turn += 1) {
      const key = `d:${below(random, 20) + (turn >> 3)}`;
      const isPut = below(random, 3) > 0;
      keys.delete(key);
      if (isPut) keys.add(key);
      slave.write(`DEL ${key}`, isPut ? `HSET ${key} n ${turn}` : `SET ${key} text`);
      if (below(random, 4) === 0) slave.turn();
      if (below(random, 6) === 0)
        expect(slave.say('FT.AGGREGATE i * LOAD 1 __key')[0].match(/d:\d+/g) ?? []).to.deep.equal([...keys]);
    }
    expect(slave.indexNamed('i').segment.end).to.be.below(4 * keys.size);
  });

  it('catch up for a search while writers are faster than the slices', () => {
    const slave = new SearchingSlave();
    const client = slave.client();
    slave.say(CREATE, COUNT);
    slave.write(...documents(20));
    const heard = [...client.say(COUNT)];
    for (let turn = 0; turn < 30 && heard.length === 0; turn += 1) {
      slave.write(...documents(20));
      slave.turn();
      heard.push(...client.heard());
    }
    expect(heard).to.deep.equal(['*1 :20']);
  });

  it('end a turn in time, however much a waiting search needs', () => {
    const slave = new SearchingSlave();
    slave.say(CREATE, COUNT);
    slave.write(...documents(20));
    slave.client().say(COUNT);
    slave.write(...documents(200));
    slave.slave.bench.lookMs = 10;
    slave.turn();
    expect(slave.indexNamed('i').segment.backlog).to.be.above(150);
  });

  it('meet a key once, however many of their prefixes it has', () => {
    const slave = new SearchingSlave();
    const long = 'p'.repeat(64);
    slave.say(`FT.CREATE i PREFIX 5 d:x d: d: ${long}1 ${long}2 SCHEMA n NUMERIC`, COUNT);
    const { indexManager } = slave.state.replicas[0].table.search;
    expect(['d:x', `${long}2`, `${long}3`].map((key) => indexManager.covering(key).length)).to.deep.equal([
      1, 1, 0,
    ]);
  });

  it('refuse a document or a wildcard that would hold up all clients', () => {
    const slave = new SearchingSlave({ sliceSteps: Infinity });
    const fields = Array.from({ length: 100 }, (_, n) => `t AS t${n} TEXT`).join(' ');
    slave.say(`FT.CREATE i SCHEMA ${fields}`, `HSET d t ${'a'.repeat(200_000)}`, COUNT);
    expect(slave.say('FT.INFO i')[0]).to.include('LIMIT the indexed values of a document');
    slave.write('DEL d');
    for (const part of ['a?', 'a*'])
      expect(slave.say(`FT.SEARCH i w'${part.repeat(600)}' DIALECT 2`)[0]).to.match(/^-LIMIT a wildcard/);
  });

  for (const [type, value] of [
    ['TAG NOINDEX', `["${'a'.repeat(200_000)}"]`],
    ['VECTOR FLAT 6 TYPE FLOAT32 DIM 1 DISTANCE_METRIC L2', `[${Array(3_000).fill('[1]').join()}]`],
  ])
    it(`refuse a document that is too large in many fields of ${type}`, () => {
      const slave = new SearchingSlave({ sliceSteps: Infinity });
      const fields = Array.from({ length: 100 }, (_, n) => `$[*] AS f${n} ${type}`).join(' ');
      slave.say(`FT.CREATE i ON JSON SCHEMA ${fields}`, `JSON.SET d $ ${value}`, COUNT);
      expect(slave.say('FT.INFO i')[0]).to.include('LIMIT the indexed values of a document');
    });

  it('stop reading a document whose vector is in too many fields', () => {
    const slave = new SearchingSlave({ sliceSteps: Infinity });
    const type = 'VECTOR FLAT 6 TYPE FLOAT64 DIM 32768 DISTANCE_METRIC L2';
    const fields = Array.from({ length: 300 }, (_, n) => `v AS f${n} ${type}`).join(' ');
    slave.say(`FT.CREATE i SCHEMA ${fields}`, `HSET d v ${'0'.repeat(8 * 32_768)}`, COUNT);
    expect(slave.say('FT.INFO i')[0]).to.include('LIMIT an index reads at most 64 MiB');
  });

  describe('with long texts', () => {
    const TEXTS = 'FT.CREATE i PREFIX 1 d: SCHEMA t TEXT';
    const textOf = (name: string, words: number): string =>
      Array.from({ length: words }, (_, n) => `${name}a${n}ing`).join();

    it('add one in slices, in a build and after a write', () => {
      const slave = new SearchingSlave();
      const terms = (): number => slave.indexNamed('i').segment.fields.text.vocabulary.dictionary.size;
      slave.write(`HSET d:1 t ${textOf('x', 3_000)}`, TEXTS);
      slave.turn();
      expect(terms()).to.be.within(1, 1_000);
      expect(slave.say('FT.SEARCH i xa2999ed NOCONTENT')).to.deep.equal(['*2 :1 d:1']);
      slave.write(`HSET d:2 t ${textOf('y', 3_000)}`);
      slave.turn();
      expect(terms()).to.be.within(6_001, 7_000);
      expect(slave.say('KEYS d:2*', 'FT.SEARCH i ya2999ed NOCONTENT')).to.deep.equal(['*1 d:2', '*2 :1 d:2']);
    });

    for (const keys of [1, 50])
      it(`answer a search while ${keys} of them are written in turn`, () => {
        const slave = new SearchingSlave();
        const client = slave.client();
        const write = (turn: number): void =>
          slave.write(`HSET d:${turn % keys} t ${textOf('x', 2_000)},${turn}`);
        slave.say(TEXTS, COUNT);
        [0, 1, 2].forEach(write);
        const heard = [...client.say(COUNT)];
        for (let turn = 3; turn < 20 && heard.length === 0; turn += 1) {
          write(turn);
          slave.turn();
          heard.push(...client.heard());
        }
        expect(heard.join()).to.match(/^\*1 :[1-9]/);
      });

    it('find the last versions in their order, through writes and compactions meanwhile', () => {
      const slave = new SearchingSlave({ sliceSteps: 2, recordBytes: 0 });
      const random = prng(2);
      const texts = new Map<string, string>();
      slave.say(TEXTS, COUNT);
      for (let turn = 0; turn < 150; turn += 1) {
        const [key, name] = [`d:${below(random, 6)}`, ['x', 'y', ''][below(random, 3)]];
        texts.delete(key);
        texts.set(key, name);
        slave.write(`DEL ${key}`, ...(name === '' ? [] : [`HSET ${key} t ${textOf(name, 200)},${turn}`]));
        if (below(random, 2) === 0) slave.turn();
        if (below(random, 5) > 0) continue;
        const found = slave.say('FT.AGGREGATE i xa199ed LOAD 1 __key')[0].match(/d:\d+/g) ?? [];
        expect(found).to.deep.equal([...texts.keys()].filter((one) => texts.get(one) === 'x'));
      }
    });
  });

  it('show the progress of a new index over many documents, but let FT.INFO wait for any other build', () => {
    const slave = new SearchingSlave({ sliceSteps: 50 });
    slave.write(...documents(1_500));
    expect(figureIn(slave.say(CREATE, 'FT.INFO i')[1], ' indexing')).to.equal('1');
    expect(slave.say(COUNT, 'SWAPDB 0 1', COUNT, 'SWAPDB 0 1')).to.deep.equal([
      '*1 :1500',
      '+OK',
      '*1 :0',
      '+OK',
    ]);
    expect(indexReportsOf(slave.state)[0].state).to.equal('building');
    expect(figureIn(slave.say('FT.INFO i')[0], 'num_docs')).to.equal('1500');
    expect(figureIn(slave.say('FT.ALTER i SCHEMA ADD t TAG', 'FT.INFO i')[1], 'num_docs')).to.equal('1500');
  });

  it('count what was written since FT.CREATE, while the build still passes over other keys', () => {
    const slave = new SearchingSlave({ sliceSteps: 50 });
    slave.write(...documents(1_500).map((line) => line.replace('d:', 'other:')));
    slave.write(CREATE);
    slave.write(...documents(1_200));
    expect(figureIn(slave.say('FT.INFO i')[0], 'num_docs')).to.equal('1200');
  });

  for (const count of [2, 2_500])
    for (const flush of [['FLUSHALL'], ['FLUSHDB'], ['MULTI', 'FLUSHDB', 'EXEC']])
      it(`are dropped by ${flush.join(' ')} of ${count} keys, and the settings stay`, () => {
        const slave = new SearchingSlave();
        slave.say(CREATE, 'FT.ALIASADD a i', 'FT.CONFIG SET MINPREFIX 1', ...documents(count), ...flush);
        expect(slave.say('FT._CATALOG', CREATE, COUNT)).to.deep.equal([
          '*1 *4 FT.CONFIG SET MINPREFIX 1',
          '+OK',
          '*1 :0',
        ]);
      });

  it('outlast a FLUSHDB of another database that takes a new table', () => {
    const slave = new SearchingSlave();
    slave.say(CREATE, 'SELECT 1', ...documents(2_500), 'FLUSHDB');
    expect(slave.say('HSET d:1 n 1', COUNT)).to.deep.equal([':1', '*1 :1']);
  });

  it('answer KEYS under their prefixes without a scan, for keys of any type', () => {
    const slave = new SearchingSlave();
    slave.say('SET d:1:old 1', 'SET d:1:gone 1', 'SET d:2 1', CREATE, COUNT);
    slave.write('LPUSH d:1:list x', 'DEL d:1:gone');
    slave.state.host.tables.checkedRange = () => expect.fail('the table is scanned');
    expect(slave.say('KEYS d:1:*')).to.deep.equal(['*2 d:1:list d:1:old']);
  });

  it('keep a document whose language is not supported, and report it', () => {
    const create = 'FT.CREATE i LANGUAGE_FIELD l SCHEMA t TEXT';
    const writes = ['HSET d:1 t a l german', 'HSET d:2 t b l greek'];
    const info = new SearchingSlave().say(create, ...writes, COUNT, 'FT.INFO i').at(-1);
    expect([figureIn(info, 'num_docs'), figureIn(info, 'hash_indexing_failures')]).to.deep.equal(['2', '1']);
    expect(info).to.include('LANGUAGE greek is not supported');
  });

  for (const schema of ['FILTER !exists(@lock) SCHEMA n NUMERIC', 'SCHEMA lock NUMERIC'])
    it(`take a hash as soon as the field that kept it out has expired, with ${schema}`, () => {
      const slave = new SearchingSlave({ sliceSteps: Infinity });
      const locked = [1, 2, 3, 4, 5].flatMap((n) => [
        `HSET d:${n} n 1 lock x`,
        `HPEXPIRE d:${n} 50 FIELDS 1 lock`,
      ]);
      expect(slave.say(`FT.CREATE i ${schema}`, ...locked, COUNT).at(-1)).to.equal('*1 :0');
      slave.write('HDEL d:3 lock', 'DEL d:4', 'PEXPIRE d:5 55');
      slave.slave.bench.now += 60;
      expect(slave.slave.say(COUNT)).to.deep.equal(['*1 :3']);
      const replies = slave.slave.say('MULTI', 'HSET d:1 n 2', 'DEL d:2', COUNT, 'EXEC');
      expect(replies.at(-1)).to.equal('*3 :0 :1 *1 :2');
    });

  it('count the documents that cannot be indexed', () => {
    const info = new SearchingSlave().say(CREATE, 'HSET d:1 n 1', 'HSET d:2 n x', COUNT, 'FT.INFO i').at(-1);
    expect([figureIn(info, 'num_docs'), figureIn(info, 'hash_indexing_failures')]).to.deep.equal(['1', '1']);
  });
});
