/** Scripts as parts of a write set. What the language itself does is in `test/redis/lua`. */
import { expect } from 'chai';

import { typeOfRecord } from '../../../../src/redis/datatypes/table.ts';
import { withMemory } from '../../../support/fakes/hand-memory.ts';
import { fault } from '../../../../src/common/fault.ts';
import { keyIn, type Key } from '../../../../src/common/ids.ts';
import { stamp } from '../../../../src/common/time.ts';
import { SPREAD } from '../../../../src/redis/keyspace/command-error.ts';
import { WriteSet, type ReadView } from '../../../../src/redis/keyspace/write-set.ts';
import { nowhere } from '../../../../src/redis/commands/empty-view.ts';
import { Interpreter } from '../../../../src/redis/frontend/scripting/interpreter.ts';
import { openUsers, usersFrom } from '../../../../src/redis/acl/users.ts';
import { interpreter } from '../../../support/fakes/dispatcher-options.ts';
import { Model, textOf } from '../../datatypes/model.ts';

const args = (...texts: readonly string[]): readonly Buffer[] => texts.map((text) => Buffer.from(text));

const key = (name: string): Key => name as Key; // Plain letters.

/** Runs `EVAL text 1 k` over these values, and says what it answers and leaves. */
function run(text: string, values: Readonly<Record<string, string>> = {}, change: Partial<ReadView> = {}) {
  const model = new Model();
  for (const [name, value] of Object.entries(values))
    model.entries.set(key(name), { value: Buffer.from(value), isCollection: false, expiresAt: 0 });
  const readView: ReadView = {
    now: stamp(5_000),
    aheadMs: 1_500,
    databases: 16,
    scripts: model.scripts,
    random: model.random,
    typeOfRecord,
    find: (name) => model.find(name),
    ...change,
  };
  const writeSet = new WriteSet(readView);
  const reply = textOf(writeSet.script(args('EVAL', text, '1', 'k', 'x')));
  const left = writeSet.effects.map(
    (effect) => `${effect.key}=${effect.kind === 'put' ? effect.value.toString() : 'gone'}`,
  );
  return { reply: reply.replace(/ script: \w{40}, on @user_script:\d+\.$/, ''), left, writeSet };
}

const LIMIT = '(more processor time than --script-time-limit allows)';

describe('a script', () => {
  it('sees what it has done so far, and leaves the last of it', () => {
    const { reply, left } = run("redis.call('incr', 'k') return redis.call('incr', KEYS[1])", { k: '5' });
    expect([reply, left]).to.deep.equal(['7', ['k=7']]);
  });

  it('finds `redis` under the name `server`, too, as in Valkey', () => {
    expect(run("return server.call('incr', 'k')").reply).to.equal('1');
  });

  it('may call more commands than a function can have arguments', () => {
    const scripts = new Interpreter({ clock: () => 0, log: () => undefined }).within(1);
    const text = "for i = 1, 150000 do redis.call('incr', KEYS[1]) end return redis.call('get', 'k')";
    expect(run(text, {}, { scripts }).reply).to.equal('"150000"');
  });

  it('that an error ends has done nothing with `undo`, and one that returns an error keeps what it did', () => {
    const count = "redis.call('incr', 'k') ";
    expect(run(`${count} error('no')`)).to.deep.include({ reply: 'ERR user_script:1: no', left: [] });
    expect(run(`${count} redis.call('incr', 'text')`, { text: 'a' }).left).to.deep.equal([]);
    expect(run(`${count} return redis.error_reply('MINE no')`)).to.deep.include({
      reply: 'MINE no',
      left: ['k=1'],
    });
    expect(run(`${count} redis.pcall('incr', 'text') return 1`, { text: 'a' }).left).to.deep.equal(['k=1']);
  });

  it('keeps what it did before an error, whatever the error says, unless it is a limit', () => {
    const count = "redis.call('incr', 'k') redis.call('publish', 'c', 'm') ";
    const kept = (text: string) => run(count + text, {}, { scripts: interpreter().within(1) });
    expect(kept("error('no')")).to.deep.include({ reply: 'ERR user_script:1: no', left: ['k=1'] });
    expect(kept("error('no')").writeSet.messages).to.have.length(1);
    for (const said of ['LIMIT x', 'NOSPACE x', 'ABORTED x', fault('LIMIT').text])
      expect(kept(`error({err='${said}'})`)).to.deep.include({ reply: said, left: ['k=1'] });
    expect(kept("error({err='TRYAGAIN x'})")).to.deep.include({ reply: 'ERR TRYAGAIN x', left: ['k=1'] });
    expect(kept("error('because ' .. redis.pcall('set', ('k'):rep(70000), 1).err)").left).to.deep.equal([]);
    expect(kept('while true do end').left).to.deep.equal([]);
    expect(kept("redis.call('keys', '*')")).to.deep.include({ reply: SPREAD.failure.text, left: [] });
    const limited = kept("redis.call('set', ('k'):rep(70000), 1)");
    expect([limited.reply.slice(0, 6), limited.left]).to.deep.equal(['LIMIT ', []]);
  });

  it('that is undone after a write is counted, and logged once a minute', () => {
    const lines: string[] = [];
    let time = 0;
    const counting = new Interpreter({ clock: () => time, log: (_, text) => void lines.push(text) });
    const scripts = counting.within(100, undefined, 'undo');
    for (const text of ["error('no')", "redis.call('lpush', 'k', 1)"]) run(text, { k: 'a' }, { scripts });
    expect(counting.undone.count).to.equal(0);
    for (time of [0, 1_000, 61_000]) run("redis.call('incr', 'k') error('no')", {}, { scripts });
    expect([counting.undone.count, lines.length]).to.deep.equal([3, 2]);
    expect(lines[0]).to.match(/^the script \w{40} failed .* --script-errors keep$/);
  });

  it('cannot speak for a server', () => {
    for (const said of [
      'MOVED 1 a:1',
      'TRYAGAIN',
      'CLUSTERDOWN x',
      'NOREPLICAS x',
      'ASK 1 a:1',
      'UNCERTAIN x',
      'UNCERTAIN',
      'TRYAGAIN\tx',
      'NOTONCE 1 x',
      'NOREPLICAS Not enough good replicas to write.',
    ])
      expect(run(`return {err='${said}'}`).reply).to.equal(`ERR ${said}`);
  });

  it('ends when it has taken its steps, its time or its memory, and nothing can catch that', () => {
    const end = 'ERR the script takes too much time';
    expect(run("redis.call('set', 'k', 1) while true do end")).to.deep.include({ reply: end, left: [] });
    expect(run('while true do pcall(function() while true do end end) end').reply).to.equal(end);
    let time = 0;
    const hurried = new Interpreter({ clock: () => (time += 10), log: () => undefined });
    expect(run('while true do end', {}, { scripts: hurried.within(200) }).reply).to.equal(`${end} ${LIMIT}`);
    const untimed = new Interpreter({ clock: () => 0, log: () => undefined }).within(200);
    const hoard = "local t = {} for i = 1, 99 do t[i] = ('x'):rep(60000000 + i) end";
    expect(run(hoard, {}, { scripts: untimed }).reply).to.equal('LIMIT the script takes too much memory');
  });

  it('has its time whatever else runs on the machine', () => {
    let time = 0;
    const clocks = { clock: () => (time += 1), processorMs: () => time / 10 };
    const scripts = new Interpreter({ log: () => undefined, ...clocks }).within(200);
    expect(run('while true do end', {}, { scripts }).reply).to.contain(LIMIT);
    expect(time).to.be.within(1_900, 2_100);
  });

  it('may leave any amount of garbage, but not keep it', () => {
    const text = "for i = 1, 40 do local s = ('x'):rep(10000000 + i) end return 1";
    const withHeap = (growth: number) =>
      withMemory((memory) => {
        memory.growthBytes = growth;
        const scripts = new Interpreter({ clock: () => 0, log: () => undefined }).within(200);
        return run(text, {}, { scripts }).reply;
      });
    expect([withHeap(0), withHeap(250 << 20)]).to.deep.equal(['1', 'LIMIT the script takes too much memory']);
  });

  it('on a full disk is refused only where it begins with a write that needs space', () => {
    const scripts = interpreter().within(200, fault('NOSPACE'));
    const on = (text: string) => run(text, { k: 'lock' }, { scripts });
    expect(on("redis.call('get', 'k') return redis.call('del', 'k')").left).to.deep.equal(['k=gone']);
    expect(on("redis.call('del', 'k') redis.call('set', 'done', 1)").left).to.deep.equal([
      'k=gone',
      'done=1',
    ]);
    expect(on("redis.call('get', 'k') redis.call('set', 'k', 1)").reply).to.match(/^NOSPACE /);
    expect(on("#!lua flags=allow-oom\nredis.call('set', 'k', 1)").left).to.deep.equal(['k=1']);
  });

  it('has no more time for commands that search', () => {
    let time = 0;
    const scripts = new Interpreter({ clock: () => time, log: () => undefined }).within(200);
    function* entriesIn() {
      for (; time < 10_000; time += 1 / 4)
        yield [key(`${time}`), { value: Buffer.alloc(0), isCollection: false, expiresAt: 0 }] as const;
    }
    const below = () => ({ entriesIn, countIn: () => 0, has: () => true });
    expect(run("return redis.call('keys', 'a')", {}, { scripts, below }).reply).to.contain(LIMIT);
    expect(time).to.be.within(200, 300);
  });

  it('is told the time of clients, which stands still', () => {
    const { reply } = run("local a, b = redis.call('time'), redis.call('time') return {a[1], a[2], b[2]}");
    expect(reply).to.equal('["3" "500000" "500000"]');
  });

  it('publishes only with what else it does', () => {
    const say = "redis.call('publish', 'news', 'hello') redis.call('spublish', 'news', 'shard')";
    expect(
      run(say).writeSet.messages.map(({ isShard, payload }) => [isShard, payload.toString()]),
    ).to.deep.equal([
      [false, 'hello'],
      [true, 'shard'],
    ]);
    expect(run(`${say} error('no')`).writeSet.messages).to.deep.equal([]);
  });

  it('reaches other databases, and no other partition', () => {
    const { left } = run("redis.call('select', 2) redis.call('set', 'k', 'two')");
    expect(left).to.deep.equal([`${keyIn(2, key('k'))}=two`]);
    const holds = (name: Key): boolean => name === 'k';
    expect(run("redis.call('set', 'k', 1) return redis.call('get', 'other')", {}, { holds })).to.deep.include(
      {
        reply: 'ERR Script attempted to access a non local key in a cluster node',
        left: [],
      },
    );
  });

  it('that only reads says when it reads a key that its command does not name', () => {
    let strays = 0;
    const stray = (): void => void (strays += 1);
    const first = '#!lua flags=no-writes\n';
    run(first + "redis.call('get', 'k') redis.call('select', 1) redis.call('select', 0)", {}, { stray });
    expect(strays).to.equal(0);
    run(first + "redis.call('get', 'k') redis.call('get', 'x')", {}, { stray });
    expect(strays).to.equal(1);
  });

  it('may do what its user may, and nothing else', () => {
    const user = usersFrom(
      ['user ann on nopass ~k* &news -@all +get +set +sort +eval +publish'],
      openUsers,
    ).get('ann');
    const tell = (text: string): string => {
      const writeSet = new WriteSet({ ...nowhere(stamp(0)), scripts: interpreter().within(1) }, 0, user);
      return textOf(writeSet.script(args('EVAL', text, '0'))).replace(/ script: \w{40}.*/, '');
    };
    expect(tell("return redis.call('set', 'k', 1)")).to.equal('OK');
    expect(tell("return redis.call('del', 'k')")).to.match(
      /^ERR ACL failure in script: User ann .* the 'del' command$/,
    );
    expect(tell("return redis.call('get', 'other')")).to.match(/No permissions to access a key$/);
    expect(tell("return redis.call('sort', 'k', 'get', '#')")).to.match(/insufficient ACL permissions\.$/);
    expect(tell("return redis.call('publish', 'sport', 'x')")).to.match(
      /No permissions to access a channel$/,
    );
    expect(
      tell("return {tostring(redis.acl_check_cmd('get', 'k')), tostring(redis.acl_check_cmd('del', 'k'))}"),
    ).to.equal('["true" "false"]');
  });

  it('that only reads is refused any write, and every script what Redis refuses', () => {
    const model = new Model();
    const answer = (name: string, text: string): string => textOf(model.answer(args(name, text, '1', 'k')));
    expect(answer('EVAL_RO', "return redis.call('get', KEYS[1])")).to.equal('nil');
    expect(answer('EVAL_RO', "return redis.pcall('set', KEYS[1], 1)")).to.match(
      /^ERR Write commands are not/,
    );
    expect(answer('EVAL_RO', "return redis.pcall('publish', 'a', 'b')")).to.match(
      /^ERR Write commands are not/,
    );
    expect(answer('EVAL', "return redis.pcall('eval', 'return 1', 0)")).to.match(
      /is not allowed from script$/,
    );
    expect(answer('EVAL', "return redis.pcall('flushdb')")).to.match(/--allow-flush yes$/);
    expect(answer('EVAL_RO', "return redis.pcall('flushdb')")).to.match(/^ERR Write commands are not/);
    expect(answer('EVAL', "return redis.pcall('nonesuch')")).to.match(/^ERR Unknown command/);
    expect(answer('EVAL', "return redis.pcall('get')")).to.match(/^ERR Wrong number of args/);
  });

  it('that is read-only does not reset the slow log', () => {
    const reply = new Model().answer(args('EVAL_RO', "return redis.pcall('slowlog', 'RESET')", '0'));
    expect(textOf(reply)).to.equal('ERR Write commands are not allowed from read-only scripts.');
  });

  it('may say in its first line that it only reads', () => {
    const model = new Model();
    const answer = (name: string, head: string): string =>
      textOf(model.answer(args(name, `${head}\nreturn redis.pcall('set', KEYS[1], 1)`, '1', 'k')));
    const refusals: Readonly<Record<string, string>> = {
      '#!lua flags=no-writes': 'ERR Write commands are not allowed from read-only scripts.',
      '#!lua flags=allow-oom,what?': 'ERR Unexpected flag in script shebang: what?',
      '#!lua badger=data': 'ERR Unknown lua shebang option: badger=data',
      '#!not-lua': "ERR Could not find scripting engine 'not-lua'",
    };
    for (const [head, refusal] of Object.entries(refusals))
      for (const name of ['EVAL', 'EVAL_RO']) expect(answer(name, head), head).to.equal(refusal);
    expect(answer('EVAL', '#!lua flags=')).to.equal('OK');
    expect(answer('EVAL_RO', '#!lua')).to.equal(
      'ERR Can not execute a script with write flag using *_ro command.',
    );
    expect(textOf(model.answer(args('EVAL', '#!lua', '0')))).to.equal('ERR Invalid script shebang');
  });

  it('is found by its name once it has run, also in capitals', () => {
    const model = new Model();
    const sha = '1b936e3fe509bcbc9cd0664897bbe8fd0cac101b';
    expect(textOf(model.answer(args('EVALSHA', sha, '0')))).to.match(/^NOSCRIPT /);
    expect(textOf(model.answer(args('EVAL', 'return 1', '0')))).to.equal('1');
    const known = 'e0e1f9fabfc9d4800c877a703b823ac0578ff8db';
    for (const name of [known, known.toUpperCase()])
      expect(textOf(model.answer(args('EVALSHA', name, '0')))).to.equal('1');
  });

  it('with a wrong number of keys is refused as by Redis', () => {
    const model = new Model();
    const answer = (...rest: readonly string[]): string =>
      textOf(model.answer(args('EVAL', 'return 1', ...rest)));
    expect(answer('x')).to.equal('ERR value is not an integer or out of range');
    expect(answer('2', 'k')).to.equal("ERR Number of keys can't be greater than number of args");
    expect(answer('-1')).to.equal("ERR Number of keys can't be negative");
  });

  it('without keys begins anew where its first key is', () => {
    const scripts = interpreter();
    const begin = (text: string) => scripts.begin(args('EVAL', text, '0'), new WriteSet(nowhere(stamp(0))));
    expect(begin("pcall(redis.call, 'get', 'a') return 1")).to.deep.equal({ kind: 'keys', keys: ['a'] });
    expect(begin("return redis.call('dbsize')")).to.deep.equal({ kind: 'keys', keys: [''] });
    expect(begin("return type(redis.pcall('sintercard', 0, 'a'))")).to.include({ kind: 'done' });
    expect(begin('return 5')).to.deep.equal({ kind: 'done', reply: 5 });
  });

  it('that works for long before it needs a key may run anywhere', () => {
    let time = 0;
    const scripts = new Interpreter({ clock: () => (time += 10), log: () => undefined });
    const writeSet = new WriteSet(nowhere(stamp(0)));
    expect(scripts.begin(args('EVAL', 'while true do pcall(redis.call) end', '0'), writeSet)).to.deep.equal({
      kind: 'keys',
      keys: [''],
    });
  });
});
