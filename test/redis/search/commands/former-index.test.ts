import { expect } from 'chai';

import { indexReportsOf } from '../../../../src/slave/serving/indexes/reports.ts';
import { SearchingSlave } from '../../../slave/serving/search/searching-slave.ts';

const COUNT = 'FT.SEARCH i * LIMIT 0 0';
const ALTER = 'FT.ALTER i SCHEMA ADD n AS m NUMERIC SORTABLE u TEXT g TAG INDEXMISSING';
const LATER = ['HSET d:new n 1000 t old u new g x', 'DEL d:1', 'DEL d:2'];

/** A slave whose index `i` over 600 documents is built, and takes many turns to build again. */
function built({ head = '', indexMemoryBytes = Infinity } = {}): SearchingSlave {
  const slave = new SearchingSlave({ sliceSteps: 5, indexMemoryBytes });
  slave.write(...Array.from({ length: 600 }, (_, n) => `HSET d:${n} n ${n} t t${n} u u${n} g g${n % 2} k k`));
  slave.say(`FT.CREATE i PREFIX 1 d: ${head}SCHEMA n NUMERIC t TEXT k TAG`, COUNT);
  return slave;
}

const isBuilt = (slave: SearchingSlave): boolean => slave.indexNamed('i').isEstablished;

function finish(slave: SearchingSlave): void {
  for (let turn = 0; turn < 1_000 && !isBuilt(slave); turn += 1) slave.turn();
  expect([isBuilt(slave), slave.indexNamed('i').former]).to.deep.equal([true, undefined]);
}

const ANSWERED = [
  COUNT,
  'FT.SEARCH i @n:[999\t1000]',
  'FT.SEARCH i @t:old HIGHLIGHT',
  'FT.SEARCH i old INFIELDS 1 t RETURN 1 n',
  'FT.AGGREGATE i @t:old LOAD 1 n APPLY @n+1 AS more',
  'FT.TAGVALS i k',
  'FT.GET i d:new',
];

const WAITING = [
  'FT.SEARCH i new',
  'FT.SEARCH i -u59* LIMIT 0 0',
  'FT.SEARCH i @t|u:u7',
  'FT.SEARCH i @g:{x}',
  'FT.SEARCH i ismissing(@g) DIALECT 2',
  'FT.SEARCH i * FILTER m 7 7',
  'FT.SEARCH i * SORTBY m DESC NOCONTENT',
  'FT.SEARCH i @t:old RETURN 1 m',
  'FT.AGGREGATE i @t:old LOAD 1 @m',
  'FT.AGGREGATE i @t:old FILTER @m>1',
  'FT.AGGREGATE i * SORTBY 1 @m',
  'FT.AGGREGATE i @t:old GROUPBY 1 @g',
  'FT.AGGREGATE i * GROUPBY 0 REDUCE MAX 1 m',
  'FT.TAGVALS i g',
];

describe('the build after FT.ALTER', () => {
  for (const line of [...ANSWERED, ...WAITING])
    it(`${WAITING.includes(line) ? 'holds back' : 'lets through'} ${line}, with the reply of the built index`, () => {
      for (const lines of [[line], ['MULTI', line, 'EXEC']]) {
        const slave = built();
        slave.write(ALTER, ...LATER);
        const replies = slave.say(...lines);
        expect(replies.at(-1)).to.match(/^\*\d+ [^-]/);
        expect(isBuilt(slave)).to.equal(WAITING.includes(line));
        finish(slave);
        expect(replies).to.deep.equal(slave.say(...lines));
      }
    });

  it('holds back FT.HYBRID only if it uses an added field', () => {
    for (const [filter, waits] of [
      ['@k:{k}', false],
      ['@g:{x}', true],
    ] as const) {
      const slave = built();
      slave.write('FT.ALTER i SCHEMA ADD v VECTOR FLAT 6 TYPE FLOAT32 DIM 1 DISTANCE_METRIC L2');
      finish(slave);
      slave.write(ALTER);
      const [reply] = slave.say(`FT.HYBRID i SEARCH @t:t7 VSIM @v $q FILTER ${filter} PARAMS 2 q AAAA`);
      expect([reply.includes('d:7'), isBuilt(slave)]).to.deep.equal([true, waits]);
    }
  });

  it('lets FT.INFO show its progress beside the full count, also in the same transaction and after another FT.ALTER', () => {
    const slave = built();
    const own = slave.say('MULTI', ALTER, ...LATER, 'FT.INFO i', 'EXEC').at(-1);
    const later = slave.say('FT.ALTER i SCHEMA ADD z TAG', 'FT.INFO i')[1];
    for (const info of [own, later]) expect(info).to.match(/INDEXMISSING.*num_docs :599 .* indexing :1/);
    expect(slave.indexNamed('i').former.bytes).to.be.above(0);
    finish(slave);
    expect(slave.say('FT.INFO i')[0]).to.match(/num_docs :599 .* indexing :0/);
  });

  it('holds back a search whose FILTER reads an added field, or whose index has NOFIELDS', () => {
    expect(built({ head: 'FILTER @m<3 ' }).say(ALTER, COUNT)[1]).to.equal('*1 :3');
    expect(built({ head: 'NOFIELDS ' }).say(ALTER, 'FT.SEARCH i @t:u7 NOCONTENT')[1]).to.equal('*2 :1 d:7');
  });

  it('holds back DD, which spares the documents that an added field rejects', () => {
    expect(built().say('FT.ALTER i SCHEMA ADD u NUMERIC', 'FT.DROPINDEX i DD', 'DBSIZE')[2]).to.equal(':600');
  });

  it('is not mistaken for that of another index of the same name', () => {
    const create = 'FT.CREATE i PREFIX 1 d:59 SCHEMA n NUMERIC t TEXT k TAG u TAG';
    const replies = built().say('MULTI', 'FT.DROPINDEX i', create, COUNT, 'EXEC', COUNT);
    expect(replies.slice(-2)).to.deep.equal(['*3 +OK +OK *1 :11', '*1 :11']);
  });

  it('takes the memory of the former index if both do not fit, again and again', () => {
    const slave = built({ indexMemoryBytes: 1.3 * indexReportsOf(built().state)[0].bytes });
    slave.state.config.onIndexLoadChange = () => expect.fail('the index is unloaded');
    for (const name of ['x', 'y', 'z']) {
      slave.write(`FT.ALTER i SCHEMA ADD ${name} TAG`);
      while (slave.indexNamed('i').former !== undefined) slave.turn();
      expect(isBuilt(slave)).to.equal(false);
      expect(slave.say(COUNT)).to.deep.equal(['*1 :600']);
    }
  });

  it('goes on with the new index if a transaction overflows the memory of the former one', () => {
    const { bytes } = built().indexNamed('i');
    const slave = built({ indexMemoryBytes: 1.6 * bytes });
    slave.write('FT.ALTER i SCHEMA ADD z TAG');
    while (slave.indexNamed('i').bytes < bytes / 2) slave.turn();
    expect(slave.indexNamed('i').former.bytes).to.equal(bytes);
    const writes = Array.from({ length: 150 }, (_, n) => `HSET d:${n} n 0`);
    expect(slave.say('MULTI', ...writes, COUNT, COUNT, 'EXEC').at(-1)).to.match(/ :600 \*1 :600$/);
    expect(isBuilt(slave)).to.equal(true);
  });

  it('is not shown as ended while the former index answers', () => {
    const slave = built();
    slave.write(ALTER);
    while (!slave.indexNamed('i').segment.isFilled) slave.turn();
    expect(slave.slave.say('MULTI', 'FT.INFO i', 'EXEC')[2]).to.include('indexing :1');
  });

  it('holds back a transaction whose queries are too long to parse beforehand', () => {
    const slave = built();
    slave.write(ALTER);
    expect(slave.say('MULTI', `FT.SEARCH i @k:{${'k'.repeat(140_000)}}`, 'EXEC')[2]).to.equal('*1 *1 :0');
    expect(isBuilt(slave)).to.equal(true);
  });

  it('does not look at a waiting query again before the scan has ended', () => {
    const slave = built();
    const client = slave.client();
    slave.write(ALTER);
    client.say('FT.SEARCH i @g:{g1} LIMIT 0 5');
    slave.write('FT.CONFIG SET MAXSEARCHRESULTS 1');
    expect(slave.hear(client, 1)).to.deep.equal(['-LIMIT exceeds maximum of 1']);
    expect(slave.indexNamed('i').segment.isFilled).to.equal(true);
  });

  it('does not hold back a query that has waited for the build before it', () => {
    const slave = built();
    const client = slave.client();
    slave.write(ALTER);
    client.say('FT.SEARCH i @g:{g1} LIMIT 0 0');
    while (!isBuilt(slave)) slave.slave.bench.feed({ kind: 'tick' });
    slave.write('FT.ALTER i SCHEMA ADD z TAG');
    expect([slave.hear(client, 1), isBuilt(slave)]).to.deep.equal([['*1 :300'], false]);
  });

  it('does not parse the queries of a waiting transaction at each attempt', () => {
    const slave = built();
    const client = slave.client();
    slave.write(ALTER);
    const heard = [...client.say('MULTI', COUNT, 'FT.SEARCH i @g:{g1} LIMIT 0 0', 'EXEC')];
    slave.turn();
    const { fields } = slave.indexNamed('i').schema;
    fields.find = () => expect.fail('a query is parsed');
    fields.slice = fields.find;
    for (let turn = 0; turn < 10; turn += 1) slave.turn();
    delete fields.find;
    delete fields.slice;
    expect(slave.hear(client, 4, heard)[3]).to.equal('*2 *1 :600 *1 :300');
  });

  it('leaves nothing behind when the index is dropped', () => {
    const slave = built();
    slave.write(ALTER);
    slave.write('FT.DROPINDEX i');
    const { indexManager } = slave.state.replicas[0].table.search;
    expect([indexManager.covering('d:1'), indexManager.hasWork]).to.deep.equal([[], false]);
  });
});
