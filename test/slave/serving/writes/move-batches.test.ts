/** A move in, at the owner of a partition. */
import { expect } from 'chai';

import { OK } from '../../../../src/common/reply.ts';
import { encoded } from '../../../../src/common/wire/layout.ts';
import { SEAL, SEAL_KEY } from '../../../../src/redis/rounds/records.ts';
import { finishSeal } from '../../../../src/slave/serving/rounds/finishing.ts';
import { put } from '../../../support/archive/transfer-logs.ts';
import { ServingScene } from '../../../support/fakes/serving-scene.ts';
import { K1 } from '../../../support/fakes/slave-bench.ts';
import { wakeAt } from '../../../../src/slave/slave.ts';
import { MovingDispatcher } from '../../../support/fakes/moving-dispatcher.ts';

const FUTURE = 4e12;

const moving = (partitions = 1): MovingDispatcher => new MovingDispatcher({ partitions }).at('in');

describe('a batch of a move', () => {
  it('is done only at its applied offset, and is answered with the applied offset afterwards (T3)', () => {
    const dispatcher = moving();
    const appliedOffsets = ['0 7', '0 7', '9 12', '7 9', '0 0'].map((step) =>
      dispatcher.batch(`m a 0 ${step}`, ...(step === '0 0' ? [] : ['INCR n'])),
    );
    expect([appliedOffsets, dispatcher.say('GET n')]).to.eql([[':7', ':7', ':7', ':9', ':9'], ['$1 2']]);
  });

  it('keeps the items that still fit into a Bloom filter, as the source has', () => {
    const dispatcher = moving();
    const lines = ['BF.RESERVE f 0.01 2 NONSCALING', 'BF.MADD f a b c', 'BF.ADD f d'];
    expect([dispatcher.batch('m a 0 0 1', ...lines), ...dispatcher.say('BF.CARD f')]).to.eql([':1', ':2']);
  });

  it('has an applied offset for each source, which a later move does not inherit', () => {
    const dispatcher = moving();
    expect([dispatcher.batch('m a 0 0 7'), dispatcher.batch('m b 0 0 0')]).to.eql([':7', ':0']);
    expect(dispatcher.at('in', 'next').batch('next a 0 0 0')).to.equal(':0');
    expect(dispatcher.batch('m a 0 7 8')).to.include('another move is under way');
  });

  it('is one log entry, in any databases, and shows no applied offset', () => {
    const dispatcher = moving();
    const before = dispatcher.bench.replica.log.end.seq;
    dispatcher.apply('3 SET a 1', '3 COPY a b DB 4', '3 MOVE a 5');
    expect(dispatcher.bench.replica.log.end.seq).to.equal(before + 1);
    expect(dispatcher.say('DBSIZE', 'RANDOMKEY', 'SELECT 4', 'EXISTS b', 'SELECT 5', 'DBSIZE')).to.eql([
      ':0',
      '$-1',
      '+OK',
      ':1',
      '+OK',
      ':1',
    ]);
    expect(dispatcher.bench.replica.table.hasPages).to.equal(false);
  });

  for (const line of [
    'JSON.SET k $.a.b 5',
    'JSON.SET k .a.b 5 NX',
    'JSON.MERGE k $.a.b 5',
    'JSON.MSET k $.c 1 k $.a.b 5',
    'JSON.MSET new $ {} new $.a.b 5',
    'JSON.NUMINCRBY k $.n 3',
    'JSON.ARRAPPEND k $.l 1',
    'JSON.ARRINSERT k $.l 0 1',
    'JSON.STRAPPEND k $.s 1',
  ])
    it(`is undone by ${line}, whose path the source may have created (T4)`, () => {
      const dispatcher = moving();
      expect(dispatcher.batch('m a 0 0 1', '3 JSON.SET k $ {}', `3 ${line}`)).to.match(
        /command 1 of the batch failed: .*json-auto-create-deep-paths/,
      );
      expect(dispatcher.records).to.equal(0);
    });

  it('takes JSON writes along existing paths, and those that never create one', () => {
    const dispatcher = moving();
    const lines = ['SET k $ {}', 'SET k $.a {}', 'MSET k $.a.n 1', 'MERGE k $.l []', 'NUMINCRBY k $..n 2'];
    const idle = ['SET k $.x.y 1 XX', 'NUMMULTBY k $.x 2', 'NUMINCRBY k $.l[*] 1', 'DEL k $.x'];
    const batch = [...lines, ...idle, 'ARRAPPEND k $.l 1'].map((line) => `3 JSON.${line}`);
    expect(dispatcher.batch('m a 0 0 1', ...batch)).to.equal(':1');
    expect(dispatcher.say('SELECT 3', 'JSON.GET k')[1]).to.include('{"a":{"n":3},"l":[1]}');
  });

  for (const [line, error] of [
    ['LPUSH b x', 'WRONGTYPE'],
    ['TS.MADD {b}none 1 1', 'ERR TSDB'],
    ['NOSUCH b', 'ERR unknown command'],
    ['SET b', 'ERR wrong number'],
    ['FLUSHALL', 'ERR a batch takes only'],
    ['FCALL f 0', 'ERR a batch takes only'],
    ['EVAL ( 0', 'ERR Error compiling'],
    ['16 SET b 1', 'ERR DB index'],
    ['RENAME b a', 'CROSSSLOT'],
  ] as const)
    it(`is undone by ${line}, and names it (T4)`, () => {
      const dispatcher = moving(4);
      expect(dispatcher.batch('m a 0 0 1', 'SET b 1', line)).to.include(
        `command 1 of the batch failed: ${error}`,
      );
      expect([dispatcher.records, dispatcher.batch('m a 0 0 0')]).to.eql([0, ':0']);
    });

  it('flushes a database, expired keys too, and changes the applied offset when none is left (T4)', () => {
    const dispatcher = moving();
    dispatcher.batch('m a 0 0 1', '3 SET a 1 PXAT 5', '4 SET b 1');
    const appliedOffsets = [1, 2].map(() => dispatcher.batch('m a 0 1 2', '3 FLUSHDB'));
    dispatcher.batch('m a 0 2 3', '3 INCR a');
    expect([...appliedOffsets, dispatcher.batch('m a 0 1 2', '3 FLUSHDB')]).to.eql([':1', ':2', ':3']);
    expect(dispatcher.say('SELECT 3', 'GET a', 'SELECT 4', 'GET b')).to.eql(['+OK', '$1 1', '+OK', '$1 1']);
  });

  it('keeps what a script has written before its error, as its source did', () => {
    const dispatcher = moving();
    expect(dispatcher.batch('m a 0 0 1', "EVAL redis.call('incr','n');error('x') 0")).to.equal(':1');
    expect(dispatcher.say('GET n')).to.eql(['$1 1']);
  });

  it('fails if a script has met what Piazza lacks or limits, but not if it only says so', () => {
    for (const said of ['LIMIT', 'CROSSSLOT', 'compiling'])
      expect(moving().batch('m a 0 0 1', `EVAL error('${said}') 0`), said).to.equal(':1');
    for (const failing of [
      "redis.call('set',('k'):rep(70000),1)",
      "error('why:'..redis.pcall('set',('k'):rep(70000),1).err)",
      "redis.call('cf.add','k',1)",
      "redis.call('object','nosuch','k')",
      "error(('x'):rep(2^30))",
      '(',
    ]) {
      const dispatcher = moving();
      const reply = dispatcher.batch('m a 0 0 1', `EVAL redis.call('incr','n');${failing} 0`);
      expect(reply, failing).to.include('command 0 of the batch failed');
      expect(dispatcher.say('GET n')).to.eql(['$-1']);
    }
  });

  it('is undone when its time is over, unless it has only one command', () => {
    const dispatcher = moving();
    dispatcher.bench.state.config.scripts.timer = () => () => true;
    expect(dispatcher.batch('m a 0 0 2', 'INCR n', 'INCR n')).to.include('LIMIT');
    expect(dispatcher.batch('m a 0 0 1', 'INCR n')).to.equal(':1');
  });

  it('is refused at other stages, and if its arguments make no sense', () => {
    for (const stage of ['checking', 'emptying', 'giving-up', 'ended'] as const)
      expect(moving().at(stage).batch('m a 0 0 1', 'INCR n'), stage).to.include('ERR');
    for (const head of ['m a 1 0 1', 'm a 0 -1 1', 'm a 0 0 9007199254740992', 'm a 0 0 0', 'm a 0 0 1 torn'])
      expect(moving().batch(head, 'INCR n'), head).to.include('ERR');
  });
});

describe('during a move in', () => {
  for (const [write, change, read, found] of [
    ['SET k 1 PXAT 5', 'INCR k', 'GET k', '$1 2'],
    ['RPUSH k a|PEXPIREAT k 5', 'RPUSH k b', 'LLEN k', ':2'],
    ['SET old 1 PX 1', 'RENAME old k', 'GET k', '$1 1'],
    ['HSETEX k PXAT 5 FIELDS 1 f 1', 'HINCRBY k f 1|HPERSIST k FIELDS 1 f', 'HGET k f', '$1 2'],
    [
      'HSET k f 1 g 1|HPEXPIREAT k 5 FIELDS 1 f',
      `HDEL k g|HPEXPIREAT k ${FUTURE} FIELDS 1 f`,
      'HLEN k',
      ':1',
    ],
  ] as const)
    it(`what has expired is hidden from clients, and there for the source: ${write} (T2)`, () => {
      const dispatcher = moving().apply(...write.split('|'));
      dispatcher.rest().bench.fill();
      expect(dispatcher.rest().say('EXISTS old', 'DEL old')).to.eql([':0', ':0']);
      expect(dispatcher.say('EXISTS k')).to.eql([write.startsWith('HSET k') ? ':1' : ':0']);
      dispatcher.apply(...change.split('|'), 'PERSIST k');
      expect(dispatcher.at('ended').rest().say(read)).to.eql([found]);
    });

  it('the owner sleeps, and afterwards removes what has expired, and the applied offsets', () => {
    const dispatcher = moving().apply('SET gone 1 PXAT 1', 'HSETEX h PXAT 1 FIELDS 1 f 1', 'SET stays 1');
    expect(dispatcher.rest().records).to.equal(5);
    dispatcher.at('ended').rest();
    expect([dispatcher.records, dispatcher.bench.state.host.expiredKeys]).to.eql([1, 1]);
    const idle = moving().apply('SET gone 1 PXAT 1000000');
    idle.bench.fill();
    expect(wakeAt(idle.rest().bench.state) - idle.bench.now).to.be.above(100);
  });

  it('the pages of a deleted collection are removed', () => {
    const dispatcher = moving().apply(
      `SADD s ${Array.from({ length: 3_000 }, (_, index) => index).join(' ')}`,
    );
    expect(dispatcher.records).to.be.above(5);
    expect(dispatcher.apply('DEL s').rest().records).to.equal(1);
  });

  it('maxmemory neither evicts nor refuses', () => {
    const dispatcher = new MovingDispatcher();
    const maxmemory = { bytes: 1, policy: 'allkeys-lru' } as const;
    dispatcher.bench.control({
      kind: 'users',
      version: 1,
      lines: [],
      maxmemory,
      move: { id: 'm', stage: 'in' },
    });
    expect(dispatcher.apply('SET a 1').apply('SET b 1').rest().say('DBSIZE')).to.eql([':2']);
  });
});

describe('the owner, while any move is under way', () => {
  for (const stage of ['checking', 'in', 'out'] as const)
    it(`refuses what would change a key, and nothing else: ${stage} (T1)`, () => {
      const dispatcher = new MovingDispatcher();
      dispatcher.say('SET a 1');
      dispatcher.at(stage);
      const replies = dispatcher.say(
        'SET a 2',
        "EVAL return\tredis.pcall('del','a') 1 a",
        'FLUSHALL',
        'MULTI',
        'INCR a',
        'EXEC',
      );
      expect(replies.filter((reply) => reply.includes('READONLY'))).to.have.length(4);
      expect(dispatcher.say("EVAL return\tredis.call('get','a') 1 a")).to.eql(['$1 1']);
    });
});

describe("a move's empty batch", () => {
  it("is answered only when the partition's seal is finished", () => {
    const scene = new ServingScene();
    const { bench } = scene;
    const step = (change): void => {
      const write = (_, writeSet) => change(writeSet) ?? OK;
      const request = bench.request(`DEL ${K1}`, {
        keys: [],
        run: { kind: 'write', step: 'settles', write },
      });
      bench.feed({ kind: 'requests', requests: [{ ...request, ticket: -request.ticket }] });
      bench.persist();
    };
    const effects = [put(K1, Buffer.from('sealed'))];
    const seal = encoded(SEAL, { round: '1', hasAllKeys: false, keys: [], effects, planted: [], staged: [] });
    step((writeSet) => writeSet.replay({ effects: [put(SEAL_KEY, seal)] }));
    bench.control({ kind: 'users', version: 1, lines: [], move: { id: 'm', stage: 'out' } });
    expect(scene.say('PIAZZA APPLY m source 0 0 0')).to.deep.equal([]);
    step((writeSet) => finishSeal(bench.replica, writeSet, true));
    expect(scene.say(`GET ${K1}`)).to.deep.equal([':0', '$6 sealed']);
  });
});
