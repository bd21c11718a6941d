/** Clients that wait for the disk while others go on. */
import { expect } from 'chai';

import { databaseOf, type Key, nameOf } from '../../../../src/common/ids.ts';
import { instant } from '../../../../src/common/time.ts';
import { type Request, requestOf } from '../../../../src/redis/resp/request.ts';
import { ColdCommands, WAIT_MS_MAX } from '../../../../src/slave/serving/prefetch/cold-commands.ts';
import { readingCommandOf } from '../../../../src/slave/serving/prefetch/cold-keys.ts';
import { suspend } from '../../../../src/redis/resp/suspension/suspended-command.ts';

const argsOf = (line: string): readonly Buffer[] => line.split(' ').map((arg) => Buffer.from(arg));
const batchOf = (...lines: readonly string[]): readonly Request[] => lines.map(argsOf).map(requestOf);

const keysReadBy = (args, selected, isCache = false) => readingCommandOf(args, selected, isCache)?.keys ?? [];

class Client {
  readonly database = 0;
  isClosing = false;
  isSuspended = false;

  suspend(): void {
    this.isSuspended = true;
  }

  resume(): void {
    this.isSuspended = false;
  }
}

/** Keys that begin with "cold" are on the disk until they have `arrived`. */
class Bench {
  readonly asked: Key[] = [];
  readonly arrived = new Set<string>();
  isCold = true;
  now = 0;
  askingMs = 0;
  due: (() => void)[] = [];
  readonly commands = new ColdCommands({
    isCold: () => this.isCold,
    prefetch: (key) => {
      this.asked.push(key);
      this.now += this.askingMs;
      return key.startsWith('cold') ? { isDone: () => this.arrived.has(key) } : undefined;
    },
    prefetchPages: () => undefined,
    readsReplaced: () => false,
    now: () => instant(this.now),
    after: (_, then) => {
      this.due.push(then);
      return () => undefined;
    },
    atTurnEnd: (then) => this.due.push(then),
  });

  pass(ms: number): void {
    this.now += ms;
    for (const then of this.due.splice(0)) then();
  }
}

describe('commands on keys that are not in memory', () => {
  it('include a plain SET only under maxmemory', () => {
    expect([false, true].map((isCache) => keysReadBy(argsOf('SET k v'), 0, isCache))).to.deep.equal([
      [],
      ['k'],
    ]);
  });

  it('are all asked of the disk at once, and hold back only their own client', () => {
    const [bench, cold, hot] = [new Bench(), new Client(), new Client()];
    const batch = batchOf('GET cold1', 'MGET hot cold2');
    expect(bench.commands.holds(cold, batch)).to.equal(true);
    expect(bench.asked).to.deep.equal(['cold1', 'hot', 'cold2']);
    expect(bench.commands.holds(hot, batchOf('GET hot'))).to.equal(false);
    bench.arrived.add('cold2');
    bench.pass(1);
    expect([cold.isSuspended, hot.isSuspended]).to.deep.equal([true, false]);
    bench.arrived.add('cold1');
    bench.pass(1);
    expect([cold.isSuspended, bench.commands.holds(cold, batch), bench.due]).to.deep.equal([
      false,
      false,
      [],
    ]);
  });

  it('are not looked for while the store is warm', () => {
    const bench = Object.assign(new Bench(), { isCold: false });
    expect([bench.commands.holds(new Client(), batchOf('GET cold')), bench.asked]).to.deep.equal([false, []]);
  });

  it('wait only once, and not for ever', () => {
    const [bench, client, batch] = [new Bench(), new Client(), batchOf('GET cold')];
    bench.commands.holds(client, batch);
    bench.pass(WAIT_MS_MAX - 1);
    expect(client.isSuspended).to.equal(true);
    bench.pass(1);
    expect([client.isSuspended, bench.commands.holds(client, batch)]).to.deep.equal([false, false]);
  });

  it('stay held if an earlier command of their client resumes again', () => {
    const [bench, client, batch] = [new Bench(), new Client(), batchOf('GET cold')];
    const earlier = suspend(client);
    earlier.resume();
    bench.commands.holds(client, batch);
    earlier.resume();
    expect(client.isSuspended).to.equal(true);
  });

  it('are asked for in slices, of which only a few are under way', () => {
    const [bench, client] = [new Bench(), new Client()];
    const names = Array.from({ length: 5_000 }, (_, at) => `cold${at}`);
    bench.askingMs = 1 / 32;
    bench.commands.holds(client, batchOf(`MGET ${names.join(' ')}`));
    expect(bench.asked).to.have.length(32);
    for (let turn = 0; turn < 10; turn += 1) bench.pass(1);
    expect(bench.asked).to.have.length(128);
    for (const name of names) bench.arrived.add(name);
    while (client.isSuspended) bench.pass(1);
    expect(bench.asked).to.deep.equal(names);
  });

  it('are given up when their client has gone', () => {
    const [bench, client] = [new Bench(), new Client()];
    bench.commands.holds(client, batchOf('GET cold'));
    client.isClosing = true;
    bench.pass(1);
    expect(bench.due).to.deep.equal([]);
  });
});

describe('the keys that a command is going to read', () => {
  const cases = {
    'HGET a field': ['2 a'],
    'SET a 1 NX': ['2 a'],
    'SET a 1 GET': ['2 a'],
    'EVAL script 2 a b c': ['2 a', '2 b'],
    'PIAZZA IN 5T INCR a': ['5 a'],
    'PIAZZA IN 5 PIAZZA ONCE 0123456789abcdef 1 1 INCR a': ['5 a'],
    'SET a 1': [],
    'SET a 1 EX 10': [],
    'MSET a 1 b 2': [],
    'PUBLISH a b': [],
    'GET a b': [],
    'PIAZZA IN x GET a': [],
    'PIAZZA ONCE': [],
    PIAZZA: [],
  };
  for (const [line, keys] of Object.entries(cases))
    it(line, () => {
      const found = keysReadBy(argsOf(line), 2).map((key) => `${databaseOf(key)} ${nameOf(key)}`);
      expect(found).to.deep.equal(keys);
    });

  it('are found under any number of wrappers, without recursion', () => {
    const args = argsOf(`${'PIAZZA TRACE '.repeat(20_000)}GET k`);
    expect(keysReadBy(args, 0)).to.deep.equal(['k']);
  });
});
