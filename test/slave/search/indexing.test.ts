import { expect } from 'chai';

import { below, prng } from '../../../src/common/util/prng.ts';
import { indexReportsOf } from '../../../src/slave/search/reports.ts';
import { documents, SearchingSlave } from './searching-slave.ts';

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
      slave.write(`DEL ${key}`, isPut ? `HSET ${key} n 1` : `SET ${key} text`);
      if (below(random, 4) === 0) slave.turn();
      if (below(random, 6) === 0)
        expect(slave.say('FT.AGGREGATE i * LOAD 1 __key')[0].match(/d:\d+/g) ?? []).to.deep.equal([...keys]);
    }
    expect(slave.indexNamed('i').contents.end).to.be.below(4 * keys.size);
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
    expect(slave.indexNamed('i').contents.backlog).to.be.above(150);
  });

  it('meet a key once, however many of their prefixes it has', () => {
    const slave = new SearchingSlave();
    const long = 'p'.repeat(64);
    slave.say(`FT.CREATE i PREFIX 5 d:x d: d: ${long}1 ${long}2 SCHEMA n NUMERIC`, COUNT);
    const { indexes } = slave.state.replicas[0].table.search;
    expect(['d:x', `${long}2`, `${long}3`].map((key) => indexes.covering(key).length)).to.deep.equal([
      1, 1, 0,
    ]);
  });

  it('refuse a document or a wildcard that would hold up all clients', () => {
    const slave = new SearchingSlave({ sliceSteps: Infinity });
    const fields = Array.from({ length: 100 }, (_, n) => `t AS t${n} TEXT`).join(' ');
    slave.say(`FT.CREATE i SCHEMA ${fields}`, `HSET d t ${'a'.repeat(200_000)}`, COUNT);
    expect(slave.say('FT.INFO i')[0]).to.include('LIMIT the indexed values of a document');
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

    it('stem one in slices, in a build and after a write', () => {
      const slave = new SearchingSlave();
      const terms = (): number => slave.indexNamed('i').contents.fields.text.vocabulary.dictionary.size;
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
          slave.write(`HSET d:${turn % keys} n ${turn} t ${textOf('x', 2_000)}`);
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
        slave.write(`DEL ${key}`, ...(name === '' ? [] : [`HSET ${key} t ${textOf(name, 200)}`]));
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

  it('unload the one that outgrows their memory, take writes, and load it when it fits again', () => {
    const slave = new SearchingSlave({ sliceSteps: Infinity, indexMemoryBytes: 150_000 });
    const many = documents(3_000);
    slave.say(CREATE, 'FT.CREATE small PREFIX 1 s: SCHEMA n NUMERIC', 'HSET s:1 n 1');
    slave.write(...many);
    expect(slave.say(COUNT, 'FT.SEARCH small * LIMIT 0 0').join()).to.match(
      /^-LIMIT .*--index-memory.*,\*1 :1$/,
    );
    expect(indexReportsOf(slave.state).map(({ state }) => state)).to.have.members(['over-limit', 'ready']);
    slave.write(...many.slice(5).map((line) => `DEL ${line.split(' ')[1]}`));
    slave.turn();
    slave.slave.bench.now += 30_000;
    slave.turn();
    expect(slave.say(COUNT)).to.deep.equal(['*1 :5']);
  });

  it('do not unload one for the garbage of another', () => {
    const slave = new SearchingSlave({ sliceSteps: Infinity, indexMemoryBytes: 2_000_000 });
    slave.state.host.limits.search.garbageBytes = Infinity;
    slave.say(
      'FT.CREATE i PREFIX 1 d: SCHEMA t TAG SORTABLE',
      'FT.CREATE hot PREFIX 1 h: SCHEMA t TAG SORTABLE',
    );
    slave.say(`HSET d:1 t ${'x'.repeat(1_100_000)}`, `HSET h:1 t ${'y'.repeat(20_000)}`, COUNT);
    for (let turn = 0; turn < 60; turn += 1)
      expect(slave.say('HINCRBY h:1 n 1', 'FT.SEARCH hot * LIMIT 0 0', COUNT).slice(1)).to.deep.equal([
        '*1 :1',
        '*1 :1',
      ]);
  });

  describe('with a new one that needs the memory of the old', () => {
    const create = (name: string, prefix: string): string =>
      `FT.CREATE ${name} PREFIX 1 ${prefix} SCHEMA t TAG SORTABLE NOINDEX`;
    const large = (count: number, prefix: string): string[] =>
      Array.from({ length: count }, (_, n) => `HSET ${prefix}${n} t ${'x'.repeat(90_000)}`);

    function countsAfter(changes: readonly string[], meanwhile: readonly string[] = []): string {
      const slave = new SearchingSlave({ indexMemoryBytes: 8_000_000 });
      slave.state.host.limits.search.garbageBytes = Infinity;
      slave.say(create('i', 'd:'), COUNT, ...large(45, 'd:'), ...large(40, 'e:'), COUNT, ...changes, COUNT);
      slave.write(create('next', 'e:'));
      slave.turn();
      slave.say(...meanwhile, 'FT.SEARCH next * LIMIT 0 0');
      return slave.say(COUNT, 'FT.SEARCH next * LIMIT 0 0').join();
    }

    it('unload the new one', () => {
      expect(countsAfter(['HSET d:0 t short'])).to.match(/^\*1 :45,-LIMIT/);
    });

    it('unload the new one, even if it is built before the old one is rebuilt', () => {
      expect(countsAfter([], ['FT.ALTER i SCHEMA ADD n NUMERIC'])).to.match(/^\*1 :45,-LIMIT/);
    });

    it('unload the new one, even if it gets its documents later', () => {
      const deletions = Array.from({ length: 40 }, (_, n) => `DEL e:${n}`);
      expect(countsAfter(deletions, ['FT.INFO next', ...large(40, 'e:')])).to.match(/^\*1 :45,-LIMIT/);
    });

    it('keep both if the old one is mostly garbage', () => {
      expect(countsAfter(Array.from({ length: 40 }, (_, n) => `DEL d:${n}`))).to.equal('*1 :5,*1 :40');
    });
  });

  it('load an unloaded one when the others have shrunk', () => {
    const slave = new SearchingSlave({ sliceSteps: Infinity, indexMemoryBytes: 2_000_000 });
    slave.say(
      'FT.CREATE i PREFIX 1 d: SCHEMA t TAG SORTABLE',
      'FT.CREATE j PREFIX 1 j: SCHEMA t TAG SORTABLE',
    );
    slave.say(`HSET j:1 t ${'y'.repeat(900_000)}`, 'FT.SEARCH j * LIMIT 0 0');
    slave.turn();
    slave.write(`HSET d:1 t ${'x'.repeat(1_100_000)}`);
    expect(slave.say(COUNT)[0]).to.match(/^-LIMIT/);
    slave.write('DEL j:1');
    for (let turn = 0; turn < 5; turn += 1) slave.turn();
    slave.slave.bench.now += 30_000;
    slave.turn();
    expect(slave.say(COUNT)).to.deep.equal(['*1 :1']);
  });

  it('answer KEYS under their prefixes without a scan, for keys of any type', () => {
    const slave = new SearchingSlave();
    slave.say('SET d:1:old 1', 'SET d:1:gone 1', 'SET d:2 1', CREATE, COUNT);
    slave.write('LPUSH d:1:list x', 'DEL d:1:gone');
    slave.state.host.tables.checkedRange = () => expect.fail('the table is scanned');
    expect(slave.say('KEYS d:1:*')).to.deep.equal(['*2 d:1:list d:1:old']);
  });

  it('count the documents that cannot be indexed', () => {
    const info = new SearchingSlave().say(CREATE, 'HSET d:1 n 1', 'HSET d:2 n x', COUNT, 'FT.INFO i').at(-1);
    expect([figureIn(info, 'num_docs'), figureIn(info, 'hash_indexing_failures')]).to.deep.equal(['1', '1']);
  });
});
