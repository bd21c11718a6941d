import { expect } from 'chai';

import { SearchingSlave } from '../../../slave/serving/search/searching-slave.ts';

const COUNT = 'FT.SEARCH i * LIMIT 0 0';
const VECTOR = 'VECTOR FLAT 6 TYPE FLOAT32 DIM 1 DISTANCE_METRIC L2';

const listOf = (count: number, textOf: (n: number) => string): string =>
  Array.from({ length: count }, (_, n) => textOf(n)).join();

describe('a write to a document', () => {
  const CREATE = `FT.CREATE i FILTER @hidden!=1 LANGUAGE_FIELD l SCORE_FIELD s SCHEMA t TEXT g TAG INDEXMISSING h TAG n NUMERIC p GEO v ${VECTOR}`;

  function written(...lines: readonly string[]): { docs: number; count: string; slave: SearchingSlave } {
    const slave = new SearchingSlave({ sliceSteps: Infinity });
    slave.state.host.limits.search.garbageBytes = Infinity;
    slave.say(CREATE, `HSET d t ${'long'.repeat(2_000)} g a n 1 p 1,2 v aaaa`, COUNT);
    const count = slave.say(...lines, COUNT).at(-1);
    return { docs: slave.indexNamed('i').segment.end, count, slave };
  }

  for (const line of ['HINCRBY d views 1', 'HSET d g a', 'HSET d n 1.0', 'HSET d l english', 'EXPIRE d 9'])
    it(`adds no doc if it is ${line}`, () => expect(written(line)).to.include({ docs: 1, count: '*1 :1' }));

  const changes = [
    'g b',
    'h a',
    'n 2',
    'p 1,3',
    'v aaab',
    'l german',
    's 0.5',
    `t ${'long'.repeat(1_999)}lung`,
  ];
  for (const lines of [...changes.map((change) => [`HSET d ${change}`]), ['HDEL d g', 'HSET d h a']])
    it(`adds a doc if it is ${lines.join().slice(0, 20)}`, () =>
      expect(written(...lines))
        .to.include({ count: '*1 :1' })
        .and.not.include({ docs: 1 }));

  it('is seen by the FILTER, and in results, although no indexed value changes', () => {
    expect(written('HSET d hidden 1').count).to.equal('*1 :0');
    const { slave } = written('HSET d views 7');
    expect(slave.say('FT.SEARCH i * RETURN 1 views')).to.deep.equal(['*3 :1 d *2 views 7']);
  });

  it('changes the expiry of the doc that it keeps', () => {
    for (const [last, count] of [
      ['PEXPIRE d 50', '*1 :0'],
      ['PEXPIRE d 5000', '*1 :1'],
      ['PERSIST d', '*1 :1'],
    ]) {
      const { slave } = written('PEXPIRE d 55', COUNT, last);
      slave.slave.bench.now += 60;
      expect(slave.slave.say(COUNT), last).to.deep.equal([count]);
    }
  });
});

describe('a large document', () => {
  const KINDS = {
    TAG: [listOf(5_000, (n) => `"t${n}"`), '@f:{t4999}'],
    'TEXT NOSTEM': [listOf(5_000, (n) => `"t${n}"`), 't4999'],
    NUMERIC: [listOf(5_000, String), '@f:[4999\t4999]'],
    GEO: [listOf(5_000, (n) => `"${n / 100},0"`), '@f:[49.99\t0\t9\tm]'],
    [VECTOR]: [listOf(5_000, (n) => `[${n}]`), '*'],
  };

  for (const [kind, [values, query]] of Object.entries(KINDS))
    it(`is added in slices to a field of ${kind}`, () => {
      const slave = new SearchingSlave();
      slave.say(`FT.CREATE i ON JSON SCHEMA $[*] AS f ${kind}`, COUNT);
      slave.write(`JSON.SET d $ [${values}]`);
      for (let turn = 0; turn < 5; turn += 1) slave.turn();
      expect(slave.indexNamed('i').segment).to.include({ isAdding: true, end: 0 });
      expect(slave.say(`FT.SEARCH i ${query} NOCONTENT`)).to.deep.equal(['*2 :1 d']);
    });

  it('does not starve a search, although it changes faster than it is added', () => {
    const slave = new SearchingSlave();
    const client = slave.client();
    const write = (turn: number): void => slave.write(`HSET d t ${listOf(5_000, (n) => `t${n + turn}`)}`);
    slave.say('FT.CREATE i SCHEMA t TAG', COUNT);
    slave.slave.bench.lookMs = 5;
    write(0);
    const heard = [...client.say(COUNT)];
    for (let turn = 1; turn < 40 && heard.length === 0; turn += 1) {
      write(turn);
      slave.turn();
      heard.push(...client.heard());
    }
    expect(heard).to.deep.equal(['*1 :1']);
  });
});
