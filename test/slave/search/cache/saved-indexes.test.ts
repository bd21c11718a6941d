import { expect } from 'chai';

import { checksum } from '../../../../src/common/util/checksum.ts';
import { below, type Prng, prng } from '../../../../src/common/util/prng.ts';
import { IMAGE_FORMAT } from '../../../../src/redis/search/structures/image.ts';
import { documents } from '../../serving/search/searching-slave.ts';
import { CachingSlave } from './caching-slave.ts';

const CREATE = 'FT.CREATE i PREFIX 1 d: SCHEMA n NUMERIC';
const COUNT = 'FT.SEARCH i * LIMIT 0 0';

function saved(create = CREATE): CachingSlave {
  const slave = new CachingSlave();
  slave.write(create, ...documents(100));
  slave.settle();
  return slave;
}

function restarted(slave: CachingSlave): { loads: number; count: string } {
  slave.restart();
  slave.operate();
  const { loads } = slave;
  slave.settle();
  return { loads, count: slave.say(COUNT)[0] };
}

const RICH =
  'FT.CREATE i ON JSON LANGUAGE_FIELD $.l SCORE_FIELD $.s SCHEMA $.t AS t TEXT SORTABLE $.g AS g TAG INDEXMISSING SORTABLE $.n AS n NUMERIC $.p AS p GEO $.v AS v VECTOR HNSW 6 TYPE FLOAT32 DIM 1 DISTANCE_METRIC L2';
const WORDS = ['running', 'runs', 'walked', 'walks', 'häuser', 'haus', 'tea', 'cups'];

function randomWrite(random: Prng): string {
  const pick = <Item>(items: readonly Item[]): Item => items[below(random, items.length)];
  const key = `d:${below(random, 150)}`;
  const words = Array.from({ length: below(random, 5) }, () => pick([...WORDS, `w${below(random, 900)}`]));
  const document = {
    t: words.join(),
    g: pick([undefined, 'a', ['b', `c${below(random, 700)}`]]),
    n: pick(['x', ...Array(9).fill(Array.from({ length: below(random, 20) }, () => below(random, 1_000)))]),
    p: `${below(random, 9)},0`,
    v: [below(random, 100_000) / 7_000],
    l: pick(['german', 'english', 'greek']),
    s: pick([0.5, 1]),
  };
  const set = `JSON.SET ${key} $ ${JSON.stringify(document)}`;
  return pick([`DEL ${key}`, `PEXPIRE ${key} ${pick([300, 9e6])}`, set, set, set, set]);
}

const QUERIES = [
  'run',
  'hau*|walk',
  '@g:{b}',
  '@g:{c1*}',
  'ismissing(@g)',
  '@n:[200\t400]',
  '@p:[1\t0\t150\tkm]',
];

const answersOf = (slave: CachingSlave): readonly string[] =>
  slave.say(
    ...[...QUERIES, '*=>[KNN\t5\t@v\t$q]'].map(
      (query) =>
        `FT.AGGREGATE i ${query} ADDSCORES LOAD 1 __key APPLY exists(@g) AS has APPLY exists(@t) AS text SORTBY 1 @__key MAX 999 PARAMS 2 q AAAA DIALECT 2`,
    ),
  );

describe('saved indexes', () => {
  it('are loaded at a start, which indexes only what has changed', () => {
    const slave = saved();
    slave.write('HSET d:1 n -1', 'DEL d:2', 'HSET d:new n 1');
    slave.restart();
    slave.operate();
    expect(slave.indexNamed('i').segment).to.include({ isFilled: true, end: 100, backlog: 3 });
    expect(slave.say(COUNT, 'FT.SEARCH i @n:[-1\t-1] NOCONTENT')).to.deep.equal(['*1 :100', '*2 :1 d:1']);
  });

  it('keep up with a log that is much shorter than the time since their images', () => {
    const slave = saved('FT.CREATE i SCHEMA n NUMERIC');
    const [image] = slave.filesOf('.index');
    slave.state.config.logKeepBytes = 4_000;
    for (let turn = 0; turn < 40; turn += 1) {
      slave.write(`DEL d:${turn % 4}`, ...documents(8).map((_, n) => `SET other:${n} ${'x'.repeat(50)}`));
      slave.slave.bench.now += 9_000;
      slave.settle();
    }
    expect(slave.state.replicas[0].log.base.seq).to.be.above(10);
    expect(slave.filesOf('.index')).to.deep.equal([image]);
    expect(restarted(slave)).to.deep.equal({ loads: 1, count: '*1 :96' });
  });

  it('pause after a slow save while writes go on, but not once they have stopped', () => {
    const slave = saved();
    const rewrite = (n: number): void => slave.write(...documents(60).map((_, at) => `HSET d:${at} n -${n}`));
    const pass = (ms: number): void => {
      slave.slave.bench.now += ms;
      slave.settle();
    };
    rewrite(1);
    for (let operation = 0; operation < 10; operation += 1) {
      slave.turn();
      slave.slave.bench.now += 1_000;
      slave.operate(1);
    }
    const slow = slave.filesOf('.index');
    for (const n of [2, 3, 4, 5]) {
      rewrite(n);
      pass(1_000);
    }
    expect(slave.filesOf('.index')).to.deep.equal(slow);
    pass(2_000);
    expect(slave.filesOf('.index')).to.have.length(1).and.not.deep.equal(slow);
    const atRest = slave.filesOf('.index');
    rewrite(6);
    pass(1_000);
    expect(slave.filesOf('.index'), 'the pause is still owed').to.deep.equal(atRest);
  });

  it('have the writes that come while they are loaded', () => {
    for (let operations = 0; operations < 16; operations += 1) {
      const slave = saved('FT.CREATE i SCHEMA n NUMERIC');
      slave.restart();
      slave.operate(operations);
      slave.write('DEL d:7', 'SET d:8 text');
      slave.operate();
      expect([slave.loads, ...slave.say(COUNT)], `${operations}`).to.deep.equal([1, '*1 :98']);
    }
  });

  for (let seed = 1; seed <= 4; seed += 1)
    it(`answer as rebuilt ones do, also if writes come while they are saved (seed ${seed})`, () => {
      const random = prng(seed);
      const slave = new CachingSlave({ sliceSteps: 500, recordBytes: seed % 2 === 0 ? 16 : 4_096 });
      let loads = 0;
      slave.write(RICH);
      for (let turn = 0; turn < 120; turn += 1) {
        slave.write(...Array.from({ length: 5 }, () => randomWrite(random)));
        slave.turn();
        slave.operate(below(random, 12));
        if (turn % 40 < 39) continue;
        loads += restarted(slave).loads;
        slave.slave.bench.now += 60_000;
      }
      const loaded = answersOf(slave);
      slave.volume.names.clear();
      expect(restarted(slave).loads).to.equal(0);
      expect(answersOf(slave)).to.deep.equal(loaded);
      expect(loads).to.be.above(0);
      for (const answer of loaded) expect(answer).to.include('__key');
    });

  it('count their failures again, and take the same memory', () => {
    const slave = saved();
    slave.write(...documents(60).map((line) => `${line}x`));
    slave.settle();
    const { bytes } = slave.indexNamed('i');
    expect(restarted(slave)).to.deep.equal({ loads: 1, count: '*1 :40' });
    expect(slave.indexNamed('i').failures.in().failures.count).to.equal(60);
    expect(slave.indexNamed('i').bytes).to.be.closeTo(bytes, 1_000);
  });

  it('still know of a document that is too large for them', () => {
    const slave = saved(`${CREATE} ${Array.from({ length: 100 }, (_, n) => `t AS t${n} TEXT`).join(' ')}`);
    slave.write(`HSET d:large t ${'a'.repeat(200_000)}`, ...documents(60).map((line) => `${line}0`));
    slave.settle();
    const { loads, count } = restarted(slave);
    expect(loads).to.equal(1);
    expect(count).to.include('the index cannot take the document "d:large"');
  });

  it('have a new format number whenever their bytes change', () => {
    const random = prng(1);
    const slave = new CachingSlave();
    slave.state.host.limits.search.graph.vectorsMin = Infinity;
    const writes = Array.from({ length: 99 }, () => randomWrite(random));
    slave.write(RICH, ...writes.filter((line) => !line.startsWith('PEXPIRE')));
    slave.settle();
    const inode = slave.volume.inodeOf(slave.filesOf('.index')[0]);
    const bytes = Buffer.alloc(inode.size - 4);
    inode.read(bytes, 0);
    expect([IMAGE_FORMAT, checksum(bytes)]).to.deep.equal([3, 2_412_043_507]);
  });
});

describe('a saved index is built anew', () => {
  const BUILT = { loads: 0, count: '*1 :100' };

  it('if any of its files has a wrong byte, is cut short or is missing', () => {
    const random = prng(1);
    const slave = saved();
    for (let round = 0; round < 24; round += 1) {
      const [name] = slave.filesOf(round % 2 === 0 ? '.index' : 'manifest');
      const inode = slave.volume.inodeOf(name);
      const byte = Buffer.alloc(1);
      const position = below(random, round < 8 ? 40 : inode.size);
      inode.read(byte, position);
      if (round % 6 < 4) inode.write(Buffer.of(byte[0] ^ 16), position);
      else if (round % 12 < 6) inode.truncate(position);
      else slave.volume.names.delete(name);
      expect(restarted(slave), `${round}`).to.deep.equal(BUILT);
    }
    expect(slave.warnings[0]).to.match(/^the saved search indexes are not used.*is damaged/);
    expect(restarted(slave).loads).to.equal(1);
  });

  it('if it is of another history with the same positions', () => {
    const [slave, other] = [saved(), new CachingSlave()];
    other.write(CREATE, ...documents(100, 'e:'));
    other.settle();
    expect(other.state.replicas[0].table.applied.seq).to.equal(slave.state.replicas[0].table.applied.seq);
    slave.volume.names.clear();
    for (const [name, inode] of other.volume.names) slave.volume.names.set(name, inode);
    expect(restarted(slave)).to.deep.equal(BUILT);
  });

  it('if the log has moved past its origin', () => {
    const slave = saved();
    slave.state.config.logKeepBytes = 0;
    slave.write('DEL d:1');
    slave.write('DEL d:2');
    for (let turn = 0; turn < 3; turn += 1) {
      slave.slave.bench.now += 9_000;
      slave.turn();
    }
    expect(restarted(slave)).to.deep.equal({ loads: 0, count: '*1 :98' });
  });

  it('by another version', () => {
    const slave = saved();
    slave.state.config.indexCache.version = '2';
    expect(restarted(slave)).to.deep.equal(BUILT);
  });

  for (const lines of [
    ['FLUSHALL', CREATE, 'HSET d:1 n 1'],
    ['SELECT 1', 'HSET d:1 n 1', 'SWAPDB 0 1', 'SELECT 0'],
    ['FT.DROPINDEX i', 'FT.CREATE i PREFIX 1 d:99 SCHEMA n NUMERIC'],
  ])
    it(`after ${lines.join(', ')}`, () => {
      const slave = saved();
      slave.write(...documents(2_100, 'other:'), ...lines);
      slave.write(...documents(50, 'other:'));
      expect(restarted(slave)).to.deep.equal({ loads: 0, count: '*1 :1' });
    });
});

describe('the files of indexes', () => {
  it('are deleted with their indexes, and replaced after many changes', () => {
    const slave = saved();
    const [first] = slave.filesOf('.index');
    slave.write(...documents(60, 'd:more'));
    slave.settle();
    expect(slave.filesOf('')).to.have.length(2).and.not.include(first);
    slave.write('FT.DROPINDEX i');
    slave.settle();
    expect(slave.filesOf('')).to.deep.equal([]);
  });

  it('return if somebody deletes them', () => {
    const slave = saved();
    slave.volume.names.clear();
    for (const line of documents(9, 'other:')) slave.write(line);
    slave.settle();
    expect(restarted(slave).loads).to.equal(1);
  });

  it('give way to the build of their index, if the memory is too small for both', () => {
    const { bytes } = saved().indexNamed('i');
    for (let operations = 0; operations < 16; operations += 1) {
      const slave = new CachingSlave({ sliceSteps: 10, indexMemoryBytes: Math.ceil(1.3 * bytes) });
      slave.write(CREATE, ...documents(100));
      slave.settle();
      slave.restart();
      slave.operate(operations);
      expect(slave.say(COUNT), `${operations}`).to.deep.equal(['*1 :100']);
    }
  });

  it('give way on a full disk, and return', () => {
    const slave = saved();
    slave.isFull = true;
    slave.write(...documents(60, 'd:more'));
    slave.settle();
    expect([slave.filesOf(''), slave.say(COUNT)]).to.deep.equal([[], ['*1 :160']]);
    slave.isFull = false;
    slave.slave.bench.now += 11_000;
    slave.settle();
    expect(restarted(slave)).to.deep.equal({ loads: 1, count: '*1 :160' });
  });
});
