/** Commands, scripts and indexing at a slave whose memory runs out. */
import { expect } from 'chai';

import { librariesFrom } from '../../../src/redis/frontend/scripting/libraries.ts';
import { limitMemoryTo } from '../../../src/common/memory/limits.ts';
import { type HandMemory, MIB, withMemory } from '../../support/fakes/hand-memory.ts';
import { SearchingSlave } from '../../slave/serving/search/searching-slave.ts';

const LIMIT = /^-LIMIT .*memory/;
const NUMBERS = `[${'1,'.repeat(9_999)}1]`;

function slaveWith(...lines: readonly string[]): SearchingSlave {
  const slave = new SearchingSlave({ sliceSteps: Infinity });
  slave.write(`JSON.SET j $ ${NUMBERS}`, ...lines);
  return slave;
}

function whileFull<Result>(run: (memory: HandMemory) => Result): Result {
  return withMemory((memory) => {
    memory.liveHeapBytes = 400 * MIB;
    return run(memory);
  });
}

describe('a slave without free memory', () => {
  it('refuses a large command, which changes nothing', () => {
    const slave = slaveWith();
    expect(whileFull(() => slave.say('JSON.NUMINCRBY j $[*] 1'))[0]).to.match(LIMIT);
    expect(slave.say('JSON.GET j $[0,-1]')).to.deep.equal(['[1,1]']);
  });

  it('serves small commands, without measuring anything', () => {
    const slave = slaveWith();
    whileFull((memory) => {
      const replies = slave.say('SET a 1 EX 9', 'HSET h a 1', 'HGET h a', 'DEL j');
      expect([replies, memory.collections]).to.deep.equal([['+OK', ':1', '1', ':1'], 0]);
    });
  });

  it('lets a connection keep short arguments, and no long ones', () => {
    const slave = slaveWith();
    const forms = [
      'WATCH @',
      'CLIENT SETNAME @',
      'HELLO 2 SETNAME @',
      'CLIENT TRACKING ON BCAST PREFIX @',
      'SUBSCRIBE @',
      'BLPOP @ 1',
    ];
    whileFull(() => {
      for (const form of forms)
        expect(slave.say(form.replace('@', 'a'.repeat(3_000)))[0], form).to.match(LIMIT);
      expect(slave.say('WATCH a', 'CLIENT SETNAME a')).to.deep.equal(['+OK', '+OK']);
    });
  });

  it('runs no EXEC behind a WATCH that it has refused', () => {
    const slave = slaveWith();
    const replies = whileFull(() => slave.say(`WATCH ${'a'.repeat(3_000)}`, 'MULTI', 'SET a 1', 'EXEC'));
    expect(replies[0]).to.match(LIMIT);
    expect(slave.say('EXISTS a')).to.deep.equal([':0']);
  });

  it('gives an element to a blocking command with many keys', () => {
    const slave = slaveWith('RPUSH q 1');
    expect(whileFull(() => slave.say(`BLPOP ${'q '.repeat(30)}1`))).to.deep.equal(['*2 q 1']);
  });

  it('refuses to read a long string', () => {
    const slave = slaveWith(`SET s ${'a'.repeat(2 * MIB)}`);
    expect(whileFull(() => slave.say('GETRANGE s 0 -1'))[0]).to.match(LIMIT);
  });

  it('deletes a long string', () => {
    const slave = slaveWith(`SET s ${'a'.repeat(2 * MIB)}`);
    expect(whileFull(() => slave.say('DEL s'))).to.deep.equal([':1']);
  });

  it("never skips a cursor's page", () => {
    const texts = ['a', 'b'].map((letter) => `HSET ${letter} t ${letter.repeat(2 * MIB)}`);
    const slave = slaveWith('FT.CREATE i SCHEMA n NUMERIC', 'HSET 0 t 0', ...texts);
    const [first = ''] = slave.say('FT.AGGREGATE i * LOAD 1 @t SORTBY 1 @t WITHCURSOR COUNT 1');
    const read = `FT.CURSOR READ i ${first.split(':').at(-1)}`;
    const [refused = ''] = withMemory((memory) => {
      // The memory runs out at the last moment at which it is measured.
      memory.liveBufferBytes = 697 * MIB;
      memory.growthBytes = MIB;
      return slave.say(read);
    });
    const [next = ''] = slave.say(read);
    expect(refused.includes('aaa') || /aaa|Cursor not found/.test(next)).to.equal(true);
  });

  it('removes expired fields when it has memory again', () => {
    const slave = slaveWith(
      `HSETEX h PX 10 FIELDS 1 a ${'a'.repeat(2 * MIB)}`,
      `HSET h b ${'b'.repeat(2 * MIB)}`,
    );
    const passSeconds = (): void => {
      for (let turn = 0; turn < 50; turn += 1) {
        slave.slave.bench.wait(100);
        slave.turn();
      }
    };
    const usage = (): number => Number(slave.say('MEMORY USAGE h')[0]?.slice(1));
    whileFull(passSeconds);
    passSeconds();
    expect(usage()).to.be.within(2 * MIB, 3 * MIB);
  });

  it('undoes the whole transaction', () => {
    const slave = slaveWith();
    const replies = whileFull(() => slave.say('MULTI', 'INCR n', 'JSON.NUMINCRBY j $[*] 1', 'DEL j', 'EXEC'));
    expect(replies.at(-1)).to.match(LIMIT);
    expect(slave.say('EXISTS n', 'EXISTS j')).to.deep.equal([':0', ':1']);
  });

  it('undoes the whole script, also under pcall', () => {
    const slave = slaveWith();
    const script = "redis.call('INCR','n');redis.pcall('JSON.NUMINCRBY','j','$[*]',1);return(1)";
    expect(whileFull(() => slave.say(`EVAL ${script} 1 j`))[0]).to.match(LIMIT);
    expect(slave.say('EXISTS n')).to.deep.equal([':0']);
  });

  it('refuses a write that fits, but whose copies would not', () => {
    const slave = slaveWith();
    withMemory((memory) => {
      memory.liveBufferBytes = 696 * MIB;
      expect(slave.say(`APPEND s ${'a'.repeat(2 * MIB)}`)[0]).to.match(LIMIT);
    });
    expect(slave.say('EXISTS s')).to.deep.equal([':0']);
  });

  it('compiles a library of the cluster when it is called, if that did not fit at first', () => {
    const slave = slaveWith();
    const text = `#!lua name=a\nredis.register_function('f', function() return #{${'1,'.repeat(9_000)}} end)`;
    whileFull(() => {
      slave.state.config.scripts.libraries = librariesFrom([text]);
      expect(slave.say('FCALL f 1 j')[0]).to.match(LIMIT);
    });
    expect(slave.say('FCALL f 1 j')).to.deep.equal([':9000']);
  });

  it('keeps an index when the search that adds to it is refused', () => {
    const slave = slaveWith('FT.CREATE i SCHEMA t TAG');
    slave.say('FT.SEARCH i *');
    const { segment } = slave.indexNamed('i');
    const tags = Array.from({ length: 50_000 }, (_, tag) => tag).join();
    whileFull(() => slave.say('MULTI', `HSET h t ${tags}`, 'FT.SEARCH i * NOCONTENT', 'EXEC'));
    expect(slave.indexNamed('i').segment).to.equal(segment);
    expect(segment.broken).to.equal(undefined);
  });
});

describe('a document with many indexed values', () => {
  const CREATE = 'FT.CREATE i ON JSON SCHEMA $[*] AS n NUMERIC';
  const FOUND = 'FT.SEARCH i * NOCONTENT';
  afterEach(() => limitMemoryTo(Infinity));

  it('fails searches if its values exceed their share of the memory', () => {
    const slave = slaveWith('JSON.SET small $ [1]');
    limitMemoryTo(4 * MIB);
    const [, found, info] = slave.say(CREATE, FOUND, 'FT.INFO i');
    expect(found).to.match(/^-LIMIT the index cannot take the document "j"/);
    expect(info).to.contain('may take a quarter of the memory');
  });

  it('has no index if the definitions would exceed their share of the memory', () => {
    const slave = slaveWith();
    limitMemoryTo(MIB / 32);
    expect(slave.say(CREATE)[0]).to.match(/^-LIMIT there are too many indexes/);
  });

  it('is never left out in silence because other work holds the memory', () => {
    const slave = slaveWith();
    expect(whileFull(() => slave.say(CREATE, FOUND))[1]).to.match(/^-LIMIT /);
    for (let second = 0; second < 120; second += 1) {
      slave.slave.bench.wait(1_000);
      slave.turn();
    }
    expect(slave.say(FOUND)).to.deep.equal(['*2 :1 j']);
  });
});
