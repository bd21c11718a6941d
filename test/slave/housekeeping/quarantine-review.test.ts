/** A slave that has died of indexing a document starts without that work (B6). */
import { expect } from 'chai';

import type { Key } from '../../../src/common/ids.ts';
import { NO_CRASHES, type Work } from '../../../src/slave/quarantine/crash-record.ts';
import { indexReportsOf } from '../../../src/slave/serving/indexes/reports.ts';
import { documents, SearchingSlave } from '../serving/search/searching-slave.ts';

const CREATE = 'FT.CREATE i PREFIX 1 d: SCHEMA n NUMERIC';
const COUNT = 'FT.SEARCH i * LIMIT 0 0';
const REFUSAL = /^-ERR the index is unloaded.*the key "d:3": delete that key/;

describe('a slave that has died of indexing a document', () => {
  let slave: SearchingSlave;
  let traced: Work[];

  function restore(crashes: number): void {
    const notes = { show: () => undefined, keep: () => undefined, trace: (work: Work) => traced.push(work) };
    const evidence = { work: 'd:3' as Key, isOutOfMemory: true };
    slave.state.quarantine.restore(notes, { ...NO_CRASHES, crashes }, { evidence });
  }

  beforeEach(() => {
    slave = new SearchingSlave();
    traced = [];
    slave.say(...documents(10), ...documents(2, 'e:'));
    restore(0);
    slave.say(CREATE, 'FT.CREATE other PREFIX 1 e: SCHEMA n NUMERIC');
  });

  it('serves its keys and its other indexes, and names the key to those who search that index', () => {
    expect(slave.say('HGET d:3 n', 'FT.SEARCH other * LIMIT 0 0')).to.deep.equal(['3', '*1 :2']);
    for (const reply of slave.say(COUNT, 'FT.INFO i', 'FT.AGGREGATE i *')) expect(reply).to.match(REFUSAL);
    expect(indexReportsOf(slave.state)[0]).to.include({ name: 'i', state: 'failed', isQuarantined: true });
  });

  it('rebuilds the index when the key is deleted, and then indexes a new document of that name', () => {
    expect(slave.say(COUNT, 'HSET d:new n 1', 'DEL d:3')[2]).to.equal(':1');
    expect(slave.say(COUNT)).to.deep.equal(['*1 :10']);
    expect(slave.say('HSET d:3 n 3', COUNT)).to.deep.equal([':1', '*1 :11']);
  });

  it('does not try the document again when it is changed, when time passes, or in a new index', () => {
    slave.say(COUNT, 'HINCRBY d:3 n 1');
    const { segment } = slave.indexNamed('i');
    for (let minutes = 0; minutes < 10; minutes += 1) {
      slave.slave.bench.wait(60_000);
      slave.turn();
    }
    expect(slave.indexNamed('i').segment).to.equal(segment);
    expect(slave.say('FT.DROPINDEX i', CREATE)).to.deep.equal(['+OK', '+OK']);
    expect(slave.say(COUNT)[0]).to.match(REFUSAL);
  });

  it('notes each document before it is indexed, once it has crashed again', () => {
    slave.say('HSET e:0 n 5', 'FT.SEARCH other *');
    expect(traced).to.deep.equal([]);
    restore(1);
    slave.say('HSET e:1 n 5', 'FT.SEARCH other *');
    expect(traced).to.include('e:1');
    expect(traced.at(-1)).to.equal(0);
  });
});

describe('a quarantined document that is still in the uncommitted end of the log', () => {
  it('does not count as deleted', () => {
    const { slave, state } = new SearchingSlave();
    slave.bench.feed({ kind: 'requests', requests: [slave.bench.request('HSET d:3 n 3')] });
    const notes = { show: () => undefined, keep: () => undefined, trace: () => undefined };
    state.quarantine.restore(notes, { ...NO_CRASHES, documents: ['d:3' as Key] });
    slave.bench.feed({ kind: 'tick' });
    slave.bench.persist();
    expect([slave.say('EXISTS d:3'), [...state.quarantine.documents]]).to.deep.equal([[':1'], ['d:3']]);
  });
});
