/** No search answers without a document that is too large for its index. */
import { expect } from 'chai';

import { indexReportsOf } from '../../../../src/slave/serving/indexes/reports.ts';
import { SearchingSlave } from '../../../slave/serving/search/searching-slave.ts';

const FIELDS = Array.from({ length: 100 }, (_, n) => `t AS t${n} TEXT`).join(' ');
const LARGE = `HSET d:large t ${'a'.repeat(200_000)}`;
const COUNT = 'FT.SEARCH i * LIMIT 0 0';
const REFUSAL =
  '-LIMIT the index cannot take the document "d:large" (the indexed values of a document have at most 16 MiB): change or delete it; nothing was done';

function slaveWith(...lines: readonly string[]): SearchingSlave {
  const slave = new SearchingSlave({ sliceSteps: Infinity });
  slave.say(`FT.CREATE i PREFIX 1 d: SCHEMA ${FIELDS} g TAG`, 'HSET d:small t b', ...lines);
  return slave;
}

describe('a document that is too large for its index', () => {
  for (const line of [COUNT, 'FT.AGGREGATE i *', 'FT.TAGVALS i g', 'FT.DROPINDEX i DD'])
    it(`fails ${line}`, () => expect(slaveWith(LARGE).say(line)).to.deep.equal([REFUSAL]));

  it('is in the status until it is deleted', () => {
    const slave = slaveWith(LARGE, COUNT);
    expect(indexReportsOf(slave.state)[0].hasOmissions).to.equal(true);
    slave.say('DEL d:large', COUNT);
    expect(indexReportsOf(slave.state)[0].hasOmissions).to.equal(undefined);
  });

  it('fails the searches of an index that is created later', () => {
    const slave = slaveWith(LARGE, `FT.CREATE later SCHEMA ${FIELDS}`);
    expect(slave.say('FT.SEARCH later b')).to.deep.equal([REFUSAL]);
  });

  it('leaves FT.INFO, other indexes and dropping the index alone', () => {
    const slave = slaveWith(LARGE, 'FT.CREATE other SCHEMA t TEXT');
    const [info, ...rest] = slave.say('FT.INFO i', 'FT.SEARCH other * LIMIT 0 0', 'FT.DROPINDEX i');
    expect(info).to.include('d:large');
    expect(rest).to.deep.equal(['*1 :2', '+OK']);
  });

  for (const [mend, count] of [
    ['DEL d:large', '*1 :1'],
    ['HSET d:large t short', '*1 :2'],
    ['RENAME d:large elsewhere', '*1 :1'],
  ])
    it(`lets searches answer after ${mend}, also in its transaction`, () => {
      const slave = slaveWith(LARGE, COUNT);
      expect(slave.slave.say('MULTI', mend, COUNT, 'EXEC').at(-1)).to.include(count);
      expect(slave.say(COUNT)).to.deep.equal([count]);
    });

  for (const [expiry, count] of [
    ['PEXPIRE d:large 5000', '*1 :1'],
    ['HPEXPIRE d:large 5000 FIELDS 1 t', '*1 :2'],
  ])
    it(`lets searches answer as soon as ${expiry} has run out`, () => {
      const slave = slaveWith(`${LARGE} g x`, expiry);
      expect(slave.say(COUNT)).to.deep.equal([REFUSAL]);
      slave.slave.bench.now += 6_000;
      expect(slave.slave.say(COUNT)).to.deep.equal([count]);
    });

  it('fails a search in the transaction that writes it', () => {
    const slave = slaveWith(COUNT);
    expect(slave.slave.say('MULTI', LARGE, COUNT, 'EXEC').at(-1)).to.include('the document "d:large"');
  });

  it('fails searches also after a compaction', () => {
    const slave = slaveWith(LARGE, COUNT);
    const { segment } = slave.indexNamed('i');
    slave.indexNamed('i').beginCompaction();
    for (let n = 0; slave.indexNamed('i').segment === segment; n += 1)
      slave.say(`HSET d:small t b${n}`, COUNT);
    expect(slave.say(COUNT)).to.deep.equal([REFUSAL]);
  });
});
