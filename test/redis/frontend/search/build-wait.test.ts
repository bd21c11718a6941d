import { expect } from 'chai';

import { OneRedis } from '../../../simulation/one-redis.ts';
import { documents, SearchingSlave } from '../../../slave/serving/search/searching-slave.ts';
import { sha1 } from '../../../../src/common/util/sha1.ts';
import { usersFrom } from '../../../../src/redis/acl/users.ts';

const create = (name: string): string => `FT.CREATE ${name} PREFIX 1 d: SCHEMA n NUMERIC`;
const count = (name: string): string => `FT.SEARCH ${name} * LIMIT 0 0`;

describe('a transaction that searches an index during its build', () => {
  function waiting(...searches: readonly string[]) {
    const slave = new SearchingSlave();
    slave.say(...documents(200), create('ready'), count('ready'));
    slave.write(create('i'), 'FT.ALIASADD alias i');
    const client = slave.client();
    slave.sayAs(client, 'WATCH w', 'MULTI', 'INCR n', ...searches);
    client.say('EXEC', 'GET n');
    slave.turn();
    expect([client.heard(), slave.indexNamed('i').segment.isFilled]).to.deep.equal([[], false]);
    return { slave, client };
  }

  it('waits while others are served, and then runs once', () => {
    const { slave, client } = waiting(count('ready'), count('none'), count('alias'));
    slave.write('SET n 5', 'DEL d:0');
    expect(slave.hear(client, 2)).to.deep.equal(['*4 :6 *1 :199 -none: no such index *1 :199', '6']);
  });

  it('notices that a watched key has changed meanwhile', () => {
    const { slave, client } = waiting('FT.INFO i');
    slave.write('SET w 1');
    expect(slave.hear(client, 2)).to.deep.equal(['*-1', '$-1']);
  });

  it('opens only its own cursor', () => {
    const { slave, client } = waiting('FT.AGGREGATE ready * WITHCURSOR COUNT 1', count('i'));
    slave.hear(client, 2);
    expect(slave.state.search.cursors.size).to.equal(1);
  });

  it('is discarded after two minutes', () => {
    const { slave, client } = waiting(count('i'));
    slave.slave.clock.advance(121_000);
    expect(slave.hear(client, 2).join()).to.match(/^-TRYAGAIN the index is still.*,\$-1$/);
    expect(client.connection.keptBytes).to.equal(0);
  });

  it('uses up CLIENT CACHING even then', () => {
    const { slave } = waiting(count('i'));
    const client = slave.client();
    slave.sayAs(client, 'HELLO 3', 'CLIENT TRACKING ON OPTOUT', 'CLIENT CACHING NO', 'MULTI', count('i'));
    client.say('EXEC', 'CLIENT TRACKINGINFO');
    slave.turn();
    slave.slave.clock.advance(121_000);
    expect(slave.hear(client, 2).join())
      .to.match(/^-TRYAGAIN.*optout/)
      .and.not.to.include('caching-no');
  });

  it('does not wait if it is bound to fail', () => {
    const { slave } = waiting(count('i'));
    expect(slave.client().say('MULTI', count('i'), 'NOSUCH', 'EXEC').at(-1)).to.match(/^-EXECABORT/);
  });

  it('runs although the name of a missing index begins like an error code', () => {
    const redis = new OneRedis();
    const client = redis.clientAt(redis.members[1]);
    for (const code of ['TRYAGAIN', 'MOVED', 'UNCERTAIN', 'LIMIT']) {
      const search = count(`${code}\rx`);
      const replies = client.say(search, 'MULTI', 'SET k v', search, 'EXEC');
      expect(JSON.stringify(replies[0])).to.include(
        `"${code === 'LIMIT' ? '' : 'ERR '}${code} x: no such index`,
      );
      expect(replies.at(-1)).to.deep.equal(['OK', replies[0]]);
    }
  });

  it('also waits for a definition that is not committed yet, and through an alias of its own', () => {
    const slave = new SearchingSlave();
    slave.say(...documents(200), create('i'), count('i'));
    const client = slave.client();
    const heard = [
      ...client.say('FT.ALTER i SCHEMA ADD t TAG', 'MULTI', 'FT.ALIASADD a i', count('a'), 'EXEC'),
    ];
    for (let turn = 0; turn < 5; turn += 1) slave.turn();
    slave.write('DEL d:0');
    expect(slave.hear(client, 5, heard).at(-1)).to.equal('*2 +OK *1 :199');
  });

  it('does not run on permissions that were changed meanwhile', () => {
    const { slave, client } = waiting(count('i'));
    client.connection.user = { ...client.connection.user, line: 'other rules' };
    expect(slave.hear(client, 2).join()).to.match(/^-TRYAGAIN.*,\$-1$/);
  });

  it('also waits for a backlog of writes', () => {
    const slave = new SearchingSlave();
    slave.say(create('i'), count('i'));
    slave.write(...documents(200));
    const client = slave.client();
    client.say('MULTI', count('i'), 'EXEC');
    slave.write('PING');
    slave.write('DEL d:0');
    expect(slave.hear(client, 1)).to.deep.equal(['*1 *1 :199']);
  });

  it('may call a script by the SHA1 of an earlier EVAL', () => {
    const { slave, client } = waiting(
      count('i'),
      'EVAL return(9) 1 k',
      `EVALSHA ${sha1(Buffer.from('return(9)'))} 1 k`,
    );
    expect(slave.hear(client, 2)[0]).to.equal('*4 :1 *1 :200 :9 :9');
  });

  for (const lines of [[count('i')], ['MULTI', count('i'), 'EXEC']])
    it(`lets invalidations pass, in ${lines.join(', ')}`, () => {
      const redis = new OneRedis();
      const writer = redis.clientAt(redis.members[0]);
      writer.say(create('i'), count('i'));
      // A build that never ends.
      redis.members[0].state.replicas[0].table.search.indexManager.byName.get('i').segment.isFilled = false;
      const clients = redis.members.map((slave) => redis.clientAt(slave));
      for (const client of clients) client.say('HELLO 3', 'CLIENT TRACKING ON', 'GET k');
      for (const client of clients) client.send(...lines);
      redis.wait(100);
      writer.say('SET k v');
      redis.wait(100);
      for (const { heard } of clients) expect(heard.at(-1)).to.deep.equal(['invalidate', ['k']]);
    });

  it('does not run during CLIENT PAUSE', () => {
    const { slave, client } = waiting(count('i'));
    slave.say('CLIENT PAUSE 100000 WRITE', count('i'));
    for (let turn = 0; turn < 100; turn += 1) slave.turn();
    expect(slave.say('GET n', 'CLIENT UNPAUSE')).to.deep.equal(['$-1', '+OK']);
    expect(slave.hear(client, 2).at(-1)).to.equal('1');
  });

  it('does not run once its client has hung up', () => {
    const { slave, client } = waiting(count('i'));
    client.connection.hasHungUp = () => true;
    slave.slave.clock.advance(1_100);
    expect(slave.hear(client, 1)[0]).to.match(/^-TRYAGAIN/);
    expect(slave.say(count('i'), 'GET n')).to.deep.equal(['*1 :200', '$-1']);
  });

  it('runs at any gateway, through a failover', () => {
    const redis = new OneRedis();
    const [owner, ...others] = redis.members;
    redis.clientAt(owner).say(...documents(50), create('i'));
    const clients = others.map((slave) => redis.clientAt(slave));
    for (const client of clients) client.send('MULTI', 'INCR n', count('i'), 'EXEC');
    redis.cluster.crashSlave(owner);
    expect(clients.map((client) => client.say().at(-1))).to.have.deep.members([
      [1, [50]],
      [2, [50]],
    ]);
  });
});

describe('a command that has waited long for a build', () => {
  for (const lines of [[count('i')], ['MULTI', count('i'), 'EXEC']])
    it(`is woken by the owner at every machine, in ${lines.join(', ')}`, () => {
      const redis = new OneRedis();
      const [owner] = redis.members;
      redis.clientAt(owner).say(...documents(3), create('i'), count('i'));
      const { indexManager } = owner.state.replicas[0].table.search;
      const { segment } = indexManager.byName.get('i');
      const { onIndexed } = owner.state;
      // A build that ends when the test says so.
      segment.isFilled = false;
      owner.state.onIndexed = undefined;
      const clients = redis.members.map((slave) => redis.clientAt(slave));
      for (const client of clients) client.send(...lines);
      redis.wait(15_000);
      segment.isFilled = true;
      onIndexed();
      redis.wait(10);
      for (const { heard } of clients) expect([heard.at(-1)].flat(2)).to.deep.equal([3]);
    });

  it('is reported once, when the build has ended', () => {
    const slave = new SearchingSlave();
    slave.write(...documents(200), create('i'));
    const reports = [];
    slave.state.onIndexed = () => reports.push(slave.indexNamed('i').isCurrent);
    slave.say(count('i'));
    slave.turn();
    expect(reports).to.deep.equal([true]);
  });

  it('gives no results to a user who is deleted meanwhile, even if the name is used again', () => {
    const slave = new SearchingSlave();
    slave.write(...documents(200), create('i'));
    const client = slave.client();
    const { dispatcher } = slave.slave.commands;
    dispatcher.accounts.replace(usersFrom(['user gone on nopass ~* +@all']));
    client.say('AUTH gone any', count('i'));
    dispatcher.accounts.replace(usersFrom([]));
    dispatcher.usersChanged();
    dispatcher.accounts.replace(usersFrom(['user gone on nopass ~* +@all']));
    dispatcher.usersChanged();
    expect(slave.hear(client, 1)[0]).to.match(/^-NOPERM/);
  });

  for (const [rules, reply] of [
    ['-ft.search', /^-NOPERM/],
    ['-get', /:200$/],
  ] as const)
    it(`follows a change of its user to ${rules}`, () => {
      const slave = new SearchingSlave();
      slave.write(...documents(200), create('i'));
      const client = slave.client();
      client.say(count('i'));
      const { dispatcher } = slave.slave.commands;
      dispatcher.accounts.assume(usersFrom([`user default on nopass ~* +@all ${rules}`]));
      dispatcher.usersChanged();
      expect(slave.hear(client, 1)[0]).to.match(reply);
    });
});

describe('a script that searches an index during its build', () => {
  const SCRIPT = "EVAL redis.call('INCR','n');return(redis.call('FT.SEARCH','i','*','LIMIT',0,0)) 1 n";
  const REFUSED = /^-LIMIT temporary: the index is still being built.*,\$-1$/;

  it('finishes a short build', () => {
    const slave = new SearchingSlave();
    slave.write(...documents(20), create('i'));
    expect(slave.say(SCRIPT)).to.deep.equal(['*1 :20']);
  });

  it('is undone during a long one, and leaves little time for later scripts on any index', () => {
    const slave = new SearchingSlave();
    slave.write(...documents(200), create('i'), create('j'));
    let nowMs = 0;
    slave.state.search.clock = () => (nowMs += 50);
    expect(slave.say(SCRIPT, 'GET n').join()).to.match(REFUSED);
    const { end } = slave.indexNamed('i').segment;
    expect(slave.say(SCRIPT.replace("'i'", "'j'"), 'GET n').join()).to.match(REFUSED);
    expect(slave.indexNamed('i').segment.end).to.be.at.most(end + 1);
    const catching = SCRIPT.replace('(redis.call(', '(pcall(redis.pcall,');
    expect(slave.say(catching, 'GET n').join()).to.match(REFUSED);
    expect(slave.say('MULTI', SCRIPT, 'INCR n', 'EXEC', 'GET n').slice(3).join()).to.match(REFUSED);
    slave.state.search.clock = () => nowMs;
    expect(slave.say(count('i'), SCRIPT)).to.deep.equal(['*1 :200', '*1 :200']);
  });

  it('does not index all writes that were made during the scan either', () => {
    const slave = new SearchingSlave();
    slave.write(create('i'));
    slave.turn();
    slave.write(...documents(200));
    const index = slave.indexNamed('i');
    expect([index.segment.isFilled, index.isEstablished]).to.deep.equal([true, false]);
    let nowMs = 1e9;
    slave.state.search.clock = () => (nowMs += 50);
    index.newMarks = 0;
    expect(slave.say(SCRIPT, 'GET n').join()).to.match(REFUSED);
  });
});

describe('a search of an index that is not committed', () => {
  const REFUSED = /^-LIMIT temporary: the index is still being built/;
  const script = (call: string): string =>
    `EVAL ${call}return(redis.call('FT.SEARCH','j','*','LIMIT',0,0)) 0`;

  /** A slave with the index `i`, on which each look at the clock takes so long. */
  function slow(size: number, lookMs: number): SearchingSlave {
    const slave = new SearchingSlave({ sliceSteps: 200 });
    slave.say(...documents(size), 'FT.CREATE i FILTER @m!=-1 SCHEMA n NUMERIC', count('i'));
    let nowMs = slave.state.search.clock();
    slave.state.search.clock = () => (nowMs += lookMs);
    return slave;
  }

  const exec = (slave: SearchingSlave, ...lines: string[]): string =>
    slave.say('MULTI', ...lines, 'EXEC').at(-1);

  it('builds it if that is quick', () => {
    const own = script("redis.call('FT.CREATE','j','SCHEMA','n','NUMERIC');");
    expect(slow(1_100, 0.05).say(own)).to.deep.equal(['*1 :1100']);
  });

  it('undoes its script or transaction if the build is long, or is repeated often', () => {
    expect(slow(1_100, 2).say(create('j'), script(''))[1]).to.match(REFUSED);
    const slave = slow(1_100, 0.05);
    expect(exec(slave, create('j'), ...Array(20).fill(count('j')))).to.match(REFUSED);
    expect(slave.say('FT._LIST')).to.deep.equal(['*1 +i']);
    slave.turn();
    expect(slave.state.search.pool.bytes).to.equal(0);
  });

  it('is not charged for the documents of its own transaction', () => {
    const lines = ['FT.CREATE j PREFIX 1 e: SCHEMA n NUMERIC', ...documents(3_000, 'e:'), count('j')];
    expect(exec(slow(10, 2), ...lines)).to.match(/:3000$/);
  });

  it('indexes each version of a document once, however often it searches', () => {
    const lines = [
      create('j'),
      count('j'),
      create('k'),
      'DEL d:1',
      'HSET d:2 n 50',
      'FT.SEARCH j @n:[0\t9] LIMIT 0 0',
      'FT.INFO j',
    ];
    expect(exec(slow(10, 0), ...lines)).to.match(/ :10 \+OK :1 :0 \*1 :8 .*num_docs :9 max_doc_id :11 /);
  });

  it('stops within a long text, and leaves little debt', () => {
    const slave = slow(3, 0);
    const lines = ['FT.CREATE j SCHEMA t TEXT', count('j')];
    slave.write(`HSET long t ${Array.from({ length: 5_000 }, (_, n) => `a${n}ing`).join()}`);
    let nowMs = slave.state.search.clock();
    slave.state.search.clock = () => (nowMs += 20);
    expect(exec(slave, ...lines)).to.match(REFUSED);
    slave.state.search.clock = () => nowMs + 1_000;
    expect(exec(slave, ...lines)).to.equal('*2 +OK *1 :4');
  });

  it('does not take the order of an earlier index of its name', () => {
    const { slave } = new SearchingSlave();
    for (const keys of [
      ['d:a', 'd:b'],
      ['d:b', 'd:a'],
    ]) {
      const writes = keys.map((key) => `HSET ${key} n 1`);
      const replies = slave.say(
        'MULTI',
        create('j'),
        ...writes,
        'FT.SEARCH j *',
        'FT.DROPINDEX j DD',
        'EXEC',
      );
      expect(replies.at(-1).match(/d:\w/g)).to.deep.equal(keys);
    }
  });

  it('never lets FT.INFO count a part of the documents', () => {
    const slave = slow(1_100, 2);
    expect(exec(slave, 'FT.ALTER i SCHEMA ADD n AS m NUMERIC', 'FT.INFO i')).to.match(REFUSED);
    expect(exec(slave, 'FT.DROPINDEX i', create('i'), 'FT.INFO i')).to.match(REFUSED);
    expect(exec(slave, create('j'), 'FT.INFO j')).to.match(REFUSED);
    slave.say('SELECT 1', ...documents(1_200));
    expect(slave.say('SWAPDB 0 1', 'FT.INFO i')[1]).to.include('num_docs :1200 ');
  });
});

describe('a transaction whose search has a bad LIMIT option', () => {
  for (const option of ['LIMIT 0', 'LIMIT 0 x', 'LIMIT 0 99999999'])
    it(`keeps its writes, with ${option}`, () => {
      const replies = new SearchingSlave().say(
        create('i'),
        'MULTI',
        'INCR n',
        `FT.SEARCH i * ${option}`,
        'EXEC',
      );
      expect(replies[4]).to.match(/^\*2 :1 -LIMIT/);
    });
});
