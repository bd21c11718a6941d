import { expect } from 'chai';

import { WriteSet } from '../../../src/redis/keyspace/write-set.ts';
import { indexReportsOf } from '../../../src/slave/serving/indexes/reports.ts';
import { documents, SearchingSlave } from '../serving/search/searching-slave.ts';

const REFUSAL = /-ERR this version cannot parse .* \(Unknown function name 'old'\): drop the index/;
const create = (name: string, prefix = 'd:'): string =>
  `FT.CREATE ${name} PREFIX 1 ${prefix} SCHEMA n TAG SORTABLE NOINDEX`;

/** A slave whose index `bad` is stored with `stored` in place of `sent`, as another version might store it. */
function slaveWith({ sent = 'abs', stored = 'old', indexMemoryBytes = Infinity } = {}): SearchingSlave {
  const slave = new SearchingSlave({ indexMemoryBytes });
  const set = Reflect.get(WriteSet.prototype, 'set');
  WriteSet.prototype.set = function (key, value) {
    set.call(this, key, Buffer.from(value.toString().replace(sent, stored)));
  };
  try {
    slave.write('FT.CREATE bad PREFIX 1 d: FILTER abs(@n) SCHEMA n NUMERIC');
  } finally {
    WriteSet.prototype.set = set;
  }
  return slave;
}

const statesOf = ({ state }: SearchingSlave) =>
  Object.fromEntries(indexReportsOf(state).map((report) => [report.name, report.state]));

describe('an index whose stored schema does not parse', () => {
  for (const command of [
    'FT.SEARCH bad * SORTBY n',
    'FT.AGGREGATE bad *',
    'FT.INFO bad',
    'FT.ALTER bad SCHEMA ADD t TAG',
    'FT.DROPINDEX bad DD',
  ])
    it(`refuses ${command} with the cause`, () => {
      const slave = slaveWith();
      expect(slave.say(command)[0]).to.match(REFUSAL);
      expect(slave.say('MULTI', 'SWAPDB 0 1', command, 'EXEC')[3]).to.match(REFUSAL);
    });

  it('is listed, and keeps its definition for backups', () => {
    const [names, catalog] = slaveWith().say('FT._LIST', 'FT._CATALOG');
    expect(names).to.include('bad');
    expect(catalog).to.include('FILTER old(@n) SCHEMA n NUMERIC');
  });

  it('needs the right to its prefixes, or to all keys if they are unreadable', () => {
    expect(slaveWith().indexNamed('bad').schema.prefixes).to.deep.equal(['d:']);
    const slave = slaveWith({ sent: '\n1\r', stored: '\nx\r' });
    expect(slave.indexNamed('bad').schema.prefixes).to.deep.equal(['']);
  });

  it('can be dropped and created again', () => {
    const slave = slaveWith();
    slave.write(...documents(3), 'FT.DROPINDEX bad', create('bad'));
    expect(slave.say('FT.SEARCH bad * LIMIT 0 0')).to.deep.equal(['*1 :3']);
  });

  it('disturbs no write or other index when the catalog is read anew, as at a start', () => {
    const slave = slaveWith();
    slave.write(create('good'), ...documents(2));
    slave.state.replicas[0].table.search = undefined;
    slave.turn();
    slave.write(...documents(3));
    expect(slave.say('FT.SEARCH good * LIMIT 0 0')).to.deep.equal(['*1 :3']);
    expect(statesOf(slave)).to.deep.equal({ bad: 'failed', good: 'ready' });
  });

  it('does not hold up the reload of a newer index', () => {
    const slave = slaveWith({ indexMemoryBytes: 1_070_000 });
    const settledStates = () => {
      for (let turn = 0; turn < 100; turn += 1) slave.turn();
      return statesOf(slave);
    };
    for (let n = 0; n < 7; n += 1) slave.write(`HSET d:${n} n ${'x'.repeat(90_000)}`);
    slave.write(create('older'), create('newer'));
    expect(settledStates().newer).to.equal('over-limit');
    slave.write('FT.DROPINDEX older');
    slave.turn();
    slave.turn();
    expect(slave.indexNamed('newer').bytes).to.be.above(0);
    expect(settledStates()).to.deep.equal({ bad: 'failed', newer: 'ready' });
  });
});

describe('SKIPINITIALSCAN', () => {
  const CREATE = 'FT.CREATE i PREFIX 1 d: SKIPINITIALSCAN SCHEMA n NUMERIC';

  const keysFoundAt = (slave: SearchingSlave): string[] =>
    slave.say('FT.SEARCH i * NOCONTENT')[0].match(/d:\w+/g)?.sort() ?? [];

  let slave: SearchingSlave;

  beforeEach(() => {
    slave = new SearchingSlave();
    slave.write('HSET d:old n 1');
  });

  it('leaves out the older documents until the next build', () => {
    slave.write(CREATE, 'HSET d:new n 1');
    slave.write('FT.SYNUPDATE i 1 a b');
    expect(keysFoundAt(slave)).to.deep.equal(['d:new']);
    slave.write('FT.ALTER i SKIPINITIALSCAN SCHEMA ADD t TAG');
    slave.say('FT.TAGVALS i t');
    expect(keysFoundAt(slave)).to.deep.equal(['d:new', 'd:old']);
  });

  it('misses no write behind it, although the same entry has written that key before', () => {
    slave.write('HSET d:new n 1', CREATE, 'HSET d:new n 2');
    expect(keysFoundAt(slave)).to.include('d:new');
  });

  it('misses no write behind it in a transaction', () => {
    slave.write('MULTI', 'HSET d:new n 1', CREATE, 'HSET d:new n 2', 'EXEC');
    expect(keysFoundAt(slave)).to.include('d:new');
  });

  it('spares the older keys in a drop with documents', () => {
    slave.write(CREATE, 'HSET d:new n 1');
    slave.write('FT.DROPINDEX i DD');
    expect(slave.say('KEYS d:*')[0].match(/d:\w+/g)).to.deep.equal(['d:old']);
  });

  for (const lines of [
    [CREATE, 'FT.ALTER i SCHEMA ADD t TAG'],
    ['MULTI', CREATE, 'EXEC'],
  ])
    it(`refuses that drop after ${lines.join('; ')}`, () => {
      slave.write(...lines);
      expect(slave.say('FT.DROPINDEX i DD')[0]).to.include('may also have older keys');
      expect(slave.say('EXISTS d:old')[0]).to.include('1');
    });

  it('spares the older keys if the drop itself has the index built anew', () => {
    for (let writes = 1; writes <= 5; writes += 1) {
      const small = new SearchingSlave({
        sliceSteps: Infinity,
        indexMemoryBytes: 100_000,
        recordBytes: 1 << 20,
      });
      small.state.host.limits.search.garbageBytes = 1 << 18;
      small.write('HSET d:old t a');
      small.write('FT.CREATE i PREFIX 1 d: SKIPINITIALSCAN SCHEMA t TEXT');
      for (let round = 0; round < writes; round += 1) {
        small.say('FT.SEARCH i * LIMIT 0 0');
        small.write(`HSET d:new t ${Array.from({ length: 300 }, (_, at) => `w${round}x${at}`).join()}`);
      }
      small.say('FT.DROPINDEX i DD');
      expect(small.say('KEYS d:*')[0], `${writes} writes`).to.include('d:old');
    }
  });

  it('hides no key from KEYS, and a restored index has all keys, but spares them', () => {
    slave.write(CREATE);
    expect(keysFoundAt(slave)).to.deep.equal([]);
    expect(slave.say('KEYS d:*')[0]).to.include('d:old');
    const [saved] = slave.say('FT._CATALOG');
    expect(saved).to.include('__UNWANTED_SCAN__').and.not.include('SKIPINITIALSCAN');
    slave.write('FT.DROPINDEX i');
    slave.write(CREATE.replace('PREFIX 1 d: SKIPINITIALSCAN', '__UNWANTED_SCAN__ PREFIX 1 d:'));
    expect(keysFoundAt(slave)).to.deep.equal(['d:old']);
    expect(slave.say('FT.DROPINDEX i DD')[0]).to.include('may also have older keys');
  });
});
