/** Commands on keys of several partitions at a ring's gateway. `a`, `b` and `c` are in three partitions. */
import { expect } from 'chai';
import { Redis } from 'ioredis';

import { PiazzaClient } from '../../../src/client/client.ts';
import { Conversation } from '../../support/clients/conversation.ts';
import { type ClusterProcesses, HOST } from '../../support/processes/cluster-processes.ts';
import { until } from '../../support/processes/program.ts';
import { sharedCluster } from '../../support/processes/shared-cluster.ts';

const EXPIRES_AT = 4_000_000_000_000;

const elements = (count: number, textOf = (element: string, _at: number) => element): string[] =>
  Array.from({ length: count }, (_, at) => textOf(`e${at}`.padEnd(500, '.'), at));

interface Kind {
  /** The commands that give `a` a value with this many elements of 500 bytes. */
  readonly fill: (count: number) => readonly string[];
  readonly reads: readonly string[];
}

const KINDS: Readonly<Record<string, Kind>> = {
  string: { fill: (count) => ['SET a first', `SETRANGE a ${500 * count} last`], reads: ['GET KEY'] },
  list: { fill: (count) => [`RPUSH a ${elements(count).join(' ')}`], reads: ['LRANGE KEY 0 -1'] },
  set: { fill: (count) => [`SADD a ${elements(count).join(' ')}`], reads: ['SORT_RO KEY ALPHA'] },
  'sorted set': {
    fill: (count) => [`ZADD a ${elements(count, (member, at) => `${at}.5 ${member}`).join(' ')}`],
    reads: ['ZRANGE KEY 0 -1 WITHSCORES'],
  },
  'hash with a field that expires': {
    fill: (count) => [
      `HSET a ${elements(count, (value, at) => `f${at} ${value}`).join(' ')}`,
      `HPEXPIREAT a ${EXPIRES_AT - 1} FIELDS 1 f1`,
    ],
    reads: ['HGETALL KEY', 'HPEXPIRETIME KEY FIELDS 2 f0 f1'],
  },
  'stream with a group': {
    fill: (count) => [
      ...elements(count, (value, at) => `XADD a 1-${at} f ${value}`),
      'XGROUP CREATE a g 0',
      'XREADGROUP GROUP g ada COUNT 2 STREAMS a >',
    ],
    reads: ['XINFO STREAM KEY FULL COUNT 0'],
  },
  'JSON document': {
    fill: (count) => [`JSON.SET a $ ${JSON.stringify({ all: elements(count) })}`],
    reads: ['JSON.GET KEY'],
  },
};

describe('keys of several partitions at the gateway', () => {
  let cluster: ClusterProcesses;
  let redis: Redis;
  const talks: Conversation[] = [];

  before(async () => {
    cluster = await sharedCluster();
    redis = new Redis(cluster.ports.port, HOST);
  });

  afterEach(async () => {
    for (const talk of talks.splice(0)) talk.close();
    await redis.del('a', 'b', 'c');
  });

  after(() => redis?.disconnect());

  function connect(port = cluster.ports.port): Conversation {
    const talk = new Conversation({ host: HOST, port });
    talks.push(talk);
    return talk;
  }

  const call = ([name, ...args]: readonly string[]): Promise<unknown> => redis.call(name, args);
  const run = (...lines: readonly string[]): Promise<unknown[]> =>
    Promise.all(lines.map((line) => call(line.split(' '))));

  /** Returns the reply to a command that blocks until `cause` has run. */
  async function servedBy(cause: string, line: string): Promise<string> {
    const talk = connect();
    const [id] = await talk.say('CLIENT ID');
    const served = talk.say(line);
    await until('it is blocked', async () =>
      /flags=b/.test(String(await run(`CLIENT LIST ID ${id.slice(1)}`))),
    );
    await run(cause);
    return (await served)[0];
  }

  for (const [kind, { fill, reads }] of Object.entries(KINDS))
    for (const [size, count] of Object.entries({
      small: 3,
      paged: 40,
      ...(kind === 'list' && { 'too large for a first copy': 140 }),
    }))
      it(`keep value and expiry through RENAME and COPY: ${kind}, ${size}`, async () => {
        const valueOf = (key: string): Promise<unknown[]> =>
          run(...[...reads, 'TYPE KEY', 'PEXPIRETIME KEY'].map((line) => line.replace('KEY', key)));
        await run(...fill(count), `PEXPIREAT a ${EXPIRES_AT}`);
        const value = await valueOf('a');
        expect(await run('RENAME a b', 'EXISTS a', 'COPY b c')).to.deep.equal(['OK', 0, 1]);
        expect([await valueOf('b'), await valueOf('c')]).to.deep.equal([value, value]);
        // The first key's partition runs the script, so here it is the source that travels.
        await redis.eval("redis.call('RENAME', KEYS[2], KEYS[1])", 2, 'a', 'c');
        expect(await run('RENAME a b', 'EXISTS a c')).to.deep.equal(['OK', 0]);
        expect(await valueOf('b')).to.deep.equal(value);
      });

  it('may have values of many mebibytes, which are copied and renamed', async () => {
    const length = 17 << 20;
    await run(`SETRANGE a ${length - 1} x`, 'SET b old');
    const replies = await connect().say('MULTI', 'SET c 1', 'COPY a b REPLACE', 'EXEC', 'RENAME a c');
    expect(replies.slice(3)).to.deep.equal(['*2 +OK :1', '+OK']);
    expect(await run('EXISTS a', 'STRLEN b', 'STRLEN c', 'GETRANGE c -1 -1')).to.deep.equal([
      0,
      length,
      length,
      'x',
    ]);
  });

  it('may have a large value which stays in its partition', async () => {
    await run(`SETRANGE b ${17 << 20} x`, 'SET a tail');
    const script = "return redis.call('APPEND', KEYS[2], redis.call('GETDEL', KEYS[1]))";
    expect(await redis.eval(script, 2, 'a', 'b')).to.equal((17 << 20) + 5);
  });

  it('get the replies of RESP3', async () => {
    await run('ZADD a 1.5 x', 'SADD b x');
    const talk = connect();
    await talk.say('HELLO 3');
    const lines = ['ZUNION 2 a b WITHSCORES', 'SUNION b c', 'MGET a c', 'ZSCORE a x'];
    const replies = ['*1 *2 $1 x ,2.5', '~1 $1 x', '*2 _ _', ',1.5'];
    expect(await talk.say(...lines)).to.deep.equal(replies);
    expect((await talk.say('MULTI', ...lines, 'EXEC')).at(-1)).to.equal(`*4 ${replies.join(' ')}`);
    expect((await talk.say('WATCH a b', 'DEL a b', 'MULTI', 'SET c 1', 'EXEC')).at(-1)).to.equal('_');
    expect(await talk.say('XREAD STREAMS a b 0 0', 'BLPOP a b 0.01')).to.deep.equal(['_', '_']);
    await run('XADD b 1-1 f v');
    expect(await talk.say('XREAD STREAMS a b 0 0')).to.deep.equal(['%1 $1 b *1 *2 $3 1-1 *2 $1 f $1 v']);
  });

  it('wake a blocked BLMOVE', async () => {
    expect(await servedBy('RPUSH a x', 'BLMOVE a b LEFT LEFT 0')).to.equal('$1 x');
    expect(await run('EXISTS a', 'LRANGE b 0 -1')).to.deep.equal([0, ['x']]);
  });

  it('wake a client that is blocked on the target of a RENAME', async () => {
    await run('RPUSH a x y');
    expect(await servedBy('RENAME a b', 'BLPOP b 0')).to.equal('*2 $1 b $1 x');
    expect(await servedBy('RENAME b c', 'BLPOP a c 0')).to.equal('*2 $1 c $1 y');
  });

  for (const line of ['XREAD BLOCK 0 STREAMS a b $ 1-1', 'XREADGROUP GROUP g ada BLOCK 0 STREAMS a b > >'])
    it(`wake ${line}`, async () => {
      await run('XADD a 1-1 f old', 'XADD b 1-1 f old', 'XGROUP CREATE a g $', 'XGROUP CREATE b g $');
      expect(await servedBy('XADD b 2-1 f v', line)).to.equal('*1 *2 $1 b *1 *2 $3 2-1 *2 $1 f $1 v');
    });

  it('deliver nothing to an XREADGROUP if one stream lacks the group', async () => {
    await run('XADD a 1-1 f v', 'XADD b 1-1 f v', 'XGROUP CREATE a g 0');
    for (const keys of ['a b', 'b a'])
      expect(await run(`XREADGROUP GROUP g ada STREAMS ${keys} > >`).catch(String)).to.include('NOGROUP');
    expect(await run('XPENDING a g - + 9')).to.deep.equal([[]]);
  });

  it('are moved by one MIGRATE', async () => {
    await run('MSET a 1 b 2');
    const args = [HOST, cluster.ports.port, '', 1, 30_000, 'KEYS', 'a', 'c', 'b'];
    expect(await redis.call('MIGRATE', args)).to.equal('OK');
    expect(await connect().say('EXISTS a b', 'SELECT 1', 'MGET a b')).to.deep.equal([
      ':0',
      '+OK',
      '*2 $1 1 $1 2',
    ]);
  });

  it('are found by the patterns of SORT', async () => {
    await run('RPUSH a 1 2 3', 'MSET w1 30 w2 10 w3 20', 'HSET h1 f one', 'HSET h2 f two');
    const sorted = await run('SORT_RO a BY w* GET h*->f', 'SORT a BY w* STORE b', 'LRANGE b 0 -1');
    expect(sorted).to.deep.equal([['two', null, 'one'], 3, ['2', '3', '1']]);
  });

  it('are used together by the first command of a script that declares none', async () => {
    const write = "EVAL return(redis.call('MSET','a',ARGV[1],'b',ARGV[1])) 0";
    const read = "EVAL_RO return(redis.call('MGET','a','b')) 0";
    const talk = connect();
    expect(await talk.say(`${write} 1`, read)).to.deep.equal(['+OK', '*2 $1 1 $1 1']);
    expect((await talk.say('MULTI', `${write} 2`, read, 'EXEC'))[3]).to.equal('*2 +OK *2 $1 2 $1 2');
  });

  it('are used by a function, declared or not', async () => {
    const body = "return redis.call('INCR', keys[1]) + redis.call('INCR', 'b')";
    await redis.function(
      'LOAD',
      `#!lua name=apart\nredis.register_function('both', function(keys) ${body} end)`,
    );
    const sums = await run('FCALL both 2 a b', 'FCALL both 1 a').finally(() => run('FUNCTION DELETE apart'));
    expect(sums).to.deep.equal([2, 4]);
  });

  it("are refused to a script whose user may not use them, and the script's earlier writes stay", async () => {
    await run('ACL SETUSER apart on >secret +@all ~a ~b', 'SET c hidden');
    const script = "EVAL redis.call('INCR','a')redis.call('INCR','b')return(redis.call('GET','c'))";
    const [, ...replies] = await connect()
      .say('AUTH apart secret', `${script} 2 a b`, `${script} 1 a`, `${script} 0`)
      .finally(() => run('ACL DELUSER apart'));
    expect(
      replies.filter((reply) => /^-.*No permissions/.test(reply)),
      replies.join(),
    ).to.have.length(3);
    expect(await redis.mget('a', 'b')).to.deep.equal(['3', '3']);
  });

  it('are not hit twice by a numbered script that chooses its key anew, which the library sends plainly', async () => {
    const script = "return(redis.call('INCR','hits:'..redis.call('TIME')[2]))";
    const endsAt = Number(await run('PIAZZA ONCE')) + 60_000;
    const once = `PIAZZA ONCE 0123456789abcdef 1 ${endsAt} EVAL ${script} 0`;
    for (const reply of await connect().say(once, once, once)) expect(reply).to.match(/^-NOTONCE/);
    expect(await redis.keys('hits:*')).to.deep.equal([]);
    const client = await PiazzaClient.connect({ addresses: [`${HOST}:${cluster.ports.port}`] });
    expect(await client.command(['EVAL', script, '0']).finally(() => client.close())).to.equal(1);
    expect(await redis.del(await redis.keys('hits:*'))).to.equal(1);
  });

  it('keep the writes of a script that fails, so that a limit on attempts holds', async () => {
    const script = `local tries = redis.call('INCR', 'a') redis.call('RPUSH', 'b', ARGV[1])
      if tries > 3 then error('locked') end if ARGV[1] ~= '4711' then error('wrong code') end return 'welcome'`;
    for (const keys of [['a', 'b'], ['a'], ['b'], []]) {
      await redis.del('a', 'b');
      const attempt = (code: string) => redis.eval(script, keys.length, ...keys, code).catch(String);
      for (const code of ['1', '2', '3']) expect(await attempt(code)).to.include('wrong code');
      await attempt('4');
      await redis
        .multi()
        .eval(script, keys.length, ...keys, '5')
        .incr('c')
        .exec();
      expect(await attempt('4711')).to.include('locked');
      expect(await redis.lrange('b', 0, -1)).to.deep.equal(['1', '2', '3', '4', '5', '4711']);
    }
  });

  it('have their keyspace events, each once', async () => {
    const talk = connect();
    // These keys are new, since the events of the round that has deleted `a` and `b` may still be on their way.
    const [a, b] = ['{a}heard', '{b}heard'];
    await talk.say('PSUBSCRIBE __keyspace@0__:*heard');
    await run(`MSET ${a} 1 ${b} 2`, `RENAME ${a} ${b}`, `APPEND ${a} x`, `APPEND ${b} x`);
    const eventsOf = (key: string): string[] =>
      talk.heard.filter((text) => text.includes(`__:${key} `)).map((text) => text.split(' ').at(-1));
    await until('all are heard', () => [a, b].every((key) => eventsOf(key).includes('append')));
    expect(eventsOf(a)).to.deep.equal(['set', 'rename_from', 'append']);
    expect(eventsOf(b)).to.deep.equal(['set', 'rename_to', 'append']);
    await redis.del(a, b);
  });

  for (const read of ['MGET a b', 'SUNION a b', "EVAL return(redis.call('MGET','a','b')) 2 a b"])
    it(`are invalidated after ${read}`, async () => {
      const talk = connect();
      await talk.say('HELLO 3', 'CLIENT TRACKING ON', read);
      await run('MSETNX a 1 b 2');
      for (const key of ['a', 'b']) await talk.hears(`invalidate *1 $1 ${key}`);
    });

  /** A client that has cached `b` and `c`, and is blocked in this command. */
  async function blockedCache(tracking: string, line: string): Promise<Conversation> {
    const talk = connect();
    const [, id] = await talk.say('HELLO 3', 'CLIENT ID', tracking, 'EXISTS b c');
    talk.heard.length = 0;
    void talk.say(line);
    await until('it is blocked', async () =>
      /flags=\w*b/.test(String(await run(`CLIENT LIST ID ${id.slice(1)}`))),
    );
    return talk;
  }

  it("are invalidated while their client is blocked, but behind its reply for that command's own write", async () => {
    const talk = await blockedCache('CLIENT TRACKING ON', 'BLMOVE a b LEFT LEFT 0');
    await run('SET c 1');
    await talk.hears('invalidate *1 $1 c');
    await run('RPUSH a job');
    await talk.hears('invalidate *1 $1 b');
    expect(talk.heard.slice(1)).to.deep.equal(['$3 job', '>2 $10 invalidate *1 $1 b']);
  });

  it('are not invalidated by a blocking command of a client with NOLOOP', async () => {
    const talk = await blockedCache('CLIENT TRACKING ON NOLOOP', 'BLMOVE a b LEFT LEFT 0');
    await run('RPUSH a job');
    await talk.hears('job');
    await talk.say('PING');
    expect(talk.heard).to.deep.equal(['$3 job', '+PONG']);
  });

  it('are tracked by a blocking XREAD, which leaves the rest of the cache alone', async () => {
    const talk = await blockedCache('CLIENT TRACKING ON', 'XREAD BLOCK 0 STREAMS a b 0 0');
    await run('XADD a 1-1 f job');
    await talk.hears('job');
    await talk.say('PING');
    expect(talk.heard.splice(0)).not.to.include('>2 $10 invalidate _');
    await run('XADD a 1-2 f next', 'SET c 1');
    for (const key of ['a', 'c']) await talk.hears(`invalidate *1 $1 ${key}`);
  });

  it('let a script publish once, although it runs again for each key that it finds', async () => {
    const talk = connect();
    await Promise.all([talk.say('SUBSCRIBE apart'), run('SET b c')]);
    const script = "redis.call('PUBLISH', 'apart', ARGV[1]) redis.call('INCR', redis.call('GET', 'b'))";
    for (const message of ['first', 'last']) await redis.eval(script, 1, 'a', message);
    await talk.hears('last');
    expect(talk.heard.slice(1).map((text) => text.split(' ').at(-1))).to.deep.equal(['first', 'last']);
    expect(await redis.get('c')).to.equal('2');
  });

  it("are written by Piazza's library", async () => {
    const client = await PiazzaClient.connect({ addresses: [`${HOST}:${cluster.ports.port}`] });
    try {
      await client.command(['MSET', 'a', '1', 'b', '2']);
      await client.command(['RENAME', 'a', 'c']);
      for (const keys of [['2', 'b', 'c'], ['1', 'b'], ['0']])
        await client.command(['EVAL', "redis.call('INCR', 'b') redis.call('INCR', 'c')", ...keys]);
    } finally {
      await client.close();
    }
    expect(await redis.mget('a', 'b', 'c')).to.deep.equal([null, '5', '4']);
  });

  it("are still refused at a slave's own port", async () => {
    const talk = connect((await cluster.where('a')).owner.port);
    const lines = ['MSET a 1 b 2', 'RENAME a b', 'BLMOVE a b LEFT LEFT 0', 'JSON.MSET a $ 1 b $ 2'];
    for (const reply of await talk.say(...lines)) expect(reply).to.match(/^-CROSSSLOT /);
    expect((await talk.say("EVAL return(redis.call('GET','b')) 1 a"))[0]).to.include('non local key');
  });
});
