/** Reads that are answered from the bytes in which they came: they say what all others say, or nothing. */
import { expect } from 'chai';
import fc from 'fast-check';

import { keyIn } from '../../../../src/common/ids.ts';
import { slotOf } from '../../../../src/common/slot.ts';
import { DATABASE_MAP_KEY } from '../../../../src/redis/keyspace/database-map.ts';
import { SEAL, SEAL_KEY } from '../../../../src/redis/rounds/records.ts';
import { encoded } from '../../../../src/common/wire/layout.ts';
import { RoundRecords } from '../../../../src/slave/log/seal.ts';
import { replicaAt } from '../../../../src/slave/state.ts';
import { RequestParser } from '../../../../src/redis/resp/request.ts';
import { encodeCommand } from '../../../../src/redis/resp/writer.ts';
import { after, FOREVER, instant } from '../../../../src/common/time.ts';
import { DispatcherClient } from '../../../support/fakes/dispatcher-client.ts';
import { ELSEWHERE, ServingScene } from '../../../support/fakes/serving-scene.ts';
import { exchange, K1, K2, K3, P, SETTINGS } from '../../../support/fakes/slave-bench.ts';
import { FOR_PROTOCOL } from '../../../../src/common/wire/greeting.ts';

const asHeard = (text: string): string => text.trimEnd().replaceAll('\r\n', ' ');

describe('plain reads', () => {
  let scene: ServingScene;

  beforeEach(() => {
    scene = new ServingScene();
    scene.say(`SET ${K1} one`, `SET ${K2} ${'2'.repeat(100)}`);
  });

  it('are answered like all others, or are left to them', () => {
    const name = fc.constantFrom(K1, K1, K2, K3, ELSEWHERE, `{${K1}}x`, 'x'.repeat(1_025));
    const read = fc.oneof(
      { weight: 6, arbitrary: name.map((one) => ['GET', one]) },
      fc.array(name, { minLength: 1, maxLength: 4 }).map((names) => ['mGet', ...names]),
      fc.array(name, { minLength: 1, maxLength: 2 }).map((names) => ['exists', ...names]),
      fc.constantFrom(['PING'], ['PING', 'x'], ['STRLEN', K1], ['GET'], ['SET', K3, 'x'], ['NONSENSE']),
    );
    const write = fc.tuple(
      fc.constantFrom('SET', 'DEL', 'APPEND', 'PSETEX', 'HSET'),
      fc.constantFrom(K1, K2, K3),
    );
    const round = fc.record({
      writes: fc.array(write, { maxLength: 3 }),
      reads: fc.array(read, { minLength: 1, maxLength: 8 }),
      cut: fc.nat({ max: 20 }),
    });
    const argsOf = (command: string): string => ({ DEL: '', PSETEX: ' 5 x', HSET: ' f v' })[command] ?? ' v';
    fc.assert(
      fc.property(fc.array(round, { maxLength: 5 }), (rounds) => {
        for (const { writes, reads, cut } of rounds) {
          scene.say(...writes.map(([command, key]) => `${command} ${key}${argsOf(command)}`));
          scene.bench.now = after(instant(scene.bench.now), 3);
          const whole = Buffer.concat(reads.map((args) => encodeCommand(args)));
          const { text, read: length, count } = scene.inPlace(whole.subarray(0, whole.length - cut));
          const parser = new RequestParser();
          parser.push(whole.subarray(0, length));
          const lines: string[] = [];
          for (let next = parser.next(); next?.kind === 'request'; next = parser.next())
            lines.push(next.request.args.join(' '));
          expect(lines).to.have.length(count);
          expect(asHeard(text)).to.equal(scene.say(...lines).join(' '));
        }
      }),
    );
  });

  it('are GET, MGET, EXISTS and PING, and end at the first other command', () => {
    const commands = [
      ['get', K1],
      ['MGET', K1, `{${K1}}x`],
      ['EXISTS', K3],
      ['ping'],
      ['STRLEN', K1],
      ['GET', K1],
    ];
    const bytes = commands.map((args) => encodeCommand(args));
    const { text, read, count } = scene.inPlace(Buffer.concat(bytes));
    expect(text).to.equal('$3\r\none\r\n*2\r\n$3\r\none\r\n$-1\r\n:0\r\n+PONG\r\n');
    expect(count).to.equal(4);
    expect(read).to.equal(Buffer.concat(bytes.slice(0, 4)).length);
  });

  it('are counted, each key once, also if the last command is left to others', () => {
    const { host } = scene.bench.state;
    scene.say(`SET {${K1}}large ${'x'.repeat(5_000)}`);
    const commands = [['GET', K1], ['GET', `{${K1}}x`], ['EXISTS', K1], ['MGET', K1, `{${K1}}x`], ['PING']];
    const last = ['MGET', K1, `{${K1}}large`];
    const bytes = [...commands, last].map((args) => encodeCommand(args));
    expect(scene.inPlace(Buffer.concat(bytes)).count).to.equal(commands.length);
    expect([host.hits, host.misses]).to.deep.equal([3, 2]);
    const [text = ''] = scene.say('INFO commandstats');
    const calls = [...text.matchAll(/cmdstat_(\w+):calls=(\d)/g)].map(
      ([, name, count]) => `${name} ${count}`,
    );
    expect(calls.sort()).to.deep.equal(['exists 1', 'get 2', 'mget 1', 'ping 1']);
  });

  it('are not answered if the leases ran out while they were read', () => {
    const replica = replicaAt(scene.bench.state, P);
    replica.authorityUntil = instant(scene.bench.now + 15);
    scene.lookMs = 10;
    expect(scene.plain('GET', K1)).to.equal('');
    replica.authorityUntil = FOREVER;
    expect(scene.plain('GET', K1)).to.equal('$3\r\none\r\n');
  });

  it('are not answered if the machine slept', () => {
    scene.isAwake = false;
    expect(scene.plain('GET', K1)).to.equal('');
  });

  it('of an expired key are left to the machine, which removes it', () => {
    scene.say(`PSETEX ${K3} 5 x`);
    expect(scene.plain('GET', K3)).to.equal('$1\r\nx\r\n');
    scene.bench.now = after(instant(scene.bench.now), 5);
    expect(scene.plain('GET', K3)).to.equal('');
    expect(scene.say(`GET ${K3}`)).to.deep.equal(['$-1']);
    expect(scene.plain('GET', K3)).to.equal('$-1\r\n');
  });

  it('wait for the unfinished writes of their own client', () => {
    scene.client.say(`SET ${K1} new`);
    expect(scene.plain('GET', K1)).to.equal('');
    scene.say();
    expect(scene.plain('GET', K1)).to.equal('$3\r\nnew\r\n');
  });

  it('are none in a transaction, or while somebody watches or pauses commands', () => {
    const other = new DispatcherClient(scene.slave.dispatcher, { id: 8 });
    const states: readonly (readonly [DispatcherClient, string, string])[] = [
      [scene.client, 'MULTI', 'DISCARD'],
      [scene.client, 'HELLO 3', 'HELLO 2'],
      [other, 'MONITOR', 'RESET'],
      [other, 'CLIENT PAUSE 1000', 'CLIENT UNPAUSE'],
    ];
    for (const [who, begin, end] of states) {
      who.say(begin);
      const isAnswered = begin.startsWith('HELLO');
      expect(scene.plain('GET', K1), begin).to.equal(isAnswered ? '$3\r\none\r\n' : '');
      expect(scene.plain('GET', K3), begin).to.equal(isAnswered ? '_\r\n' : '');
      who.say(end);
      expect(scene.plain('GET', K3), end).to.equal('$-1\r\n');
    }
  });

  it('are none for a gateway that must send commands again', () => {
    expect(scene.say(`PIAZZA GATEWAY 0123456789abcdef 1 ${FOR_PROTOCOL}`)).to.deep.equal(['+OK']);
    expect(scene.plain('GET', K1)).to.equal('$3\r\none\r\n');
    expect(scene.say(`SET ${ELSEWHERE} x`)[0]).to.match(/^-/);
    expect(scene.plain('GET', K1)).to.equal('');
    scene.say('PIAZZA RESUME 1 9');
    expect(scene.plain('GET', K1)).to.equal('$3\r\none\r\n');
  });
});

const ONE_REDIS = { ...SETTINGS, partitions: 1 };

describe('databases on the fast path', () => {
  let scene: ServingScene;

  beforeEach(() => {
    scene = new ServingScene('a', ONE_REDIS);
    scene.say('SET f zero', 'SELECT 1', 'SET f one');
  });

  const get = (name: string): string => asHeard(scene.plain('GET', name));

  it('give the replies of a slave that never uses it', () => {
    const line = fc.oneof(
      fc.nat(2).map((database) => `SELECT ${database}`),
      fc.nat(99).map((value) => `SET f ${value}`),
      fc.constantFrom('SWAPDB 0 1', 'SWAPDB 1 2', 'FLUSHDB', 'FLUSHALL', 'DEL f', 'MOVE f 2', 'APPEND f x'),
    );
    const other = new ServingScene('a', ONE_REDIS);
    other.say('SET f zero', 'SELECT 1', 'SET f one');
    for (const next of fc.sample(line, { numRuns: 400, seed: 1 })) {
      const isTaken = scene.takeInPlace(encodeCommand(next.split(' '))) > 0;
      expect(isTaken, next).to.equal(next.startsWith('SET'));
      expect(isTaken ? scene.say() : scene.say(next), next).to.deep.equal(other.say(next));
      expect([get('f')], next).to.deep.equal(other.say('GET f'));
    }
  });

  it('are served after FLUSHDB has discarded a large one', () => {
    scene.say('SELECT 0', `MSET ${Array.from({ length: 10_001 }, (_, at) => `${at} x`).join(' ')}`);
    expect(get('f')).to.equal('$4 zero');
    scene.say('FLUSHDB');
    expect(replicaAt(scene.bench.state, P).table.databaseMap?.stored(0)).to.be.above(0);
    expect(get('f')).to.equal('$-1');
    scene.say('SET f new');
    expect(get('f')).to.equal('$3 new');
  });

  it('are not read past a SELECT, SWAPDB or FLUSHDB in the pipeline', () => {
    for (const line of ['SELECT 0', 'SWAPDB 0 1', 'FLUSHDB']) {
      const commands = ['GET f', line, 'GET f'].map((one) => encodeCommand(one.split(' ')));
      expect(scene.inPlace(Buffer.concat(commands)).count, line).to.equal(1);
    }
  });

  it("are written behind the client's unfinished SWAPDB, and not read until that is done", () => {
    scene.client.say('SWAPDB 0 1');
    expect(get('f')).to.equal('');
    expect(scene.takeInPlace(encodeCommand(['SET', 'f', 'new']))).to.be.above(0);
    expect(scene.say('GET f', 'SELECT 0', 'GET f')).to.deep.equal(['+OK', '+OK', '$3 new', '+OK', '$3 one']);
  });

  it("do not show another client's uncommitted SWAPDB", () => {
    scene = new ServingScene('ab', ONE_REDIS);
    const commit = (): void => {
      exchange([scene.bench, ...scene.others]);
      scene.say();
    };
    const other = new DispatcherClient(scene.slave.dispatcher, { id: 8 });
    other.say('SET f zero');
    scene.endTurn();
    commit();
    other.say('SWAPDB 0 1');
    scene.endTurn();
    expect(replicaAt(scene.bench.state, P).prepared.has(DATABASE_MAP_KEY)).to.equal(true);
    expect(get('f')).to.equal('$4 zero');
    commit();
    expect(get('f')).to.equal('$-1');
  });

  it('count a read as a use of the key in its own database', () => {
    scene.say('SWAPDB 1 2', 'SELECT 2');
    scene.bench.now = after(instant(scene.bench.now), 5_000);
    expect(get('f')).to.equal('$3 one');
    expect(scene.say('OBJECT IDLETIME f', 'SELECT 0', 'OBJECT IDLETIME f')).to.deep.equal([
      ':0',
      '+OK',
      ':5',
    ]);
  });

  it('are left to the dispatcher while a client tracks keys', () => {
    scene.say('HELLO 3', 'CLIENT TRACKING ON');
    expect(get('f')).to.equal('');
  });

  it('are left to the dispatcher while their key is sealed', () => {
    expect(get('f')).to.equal('$3 one');
    const seal = {
      round: '1',
      hasAllKeys: false,
      keys: [keyIn(1, 'f')],
      effects: [],
      planted: [],
      staged: [],
    };
    const records = (replicaAt(scene.bench.state, P).table.rounds = new RoundRecords());
    records.note(SEAL_KEY, encoded(SEAL, { ...seal, keys: [keyIn(1, 'another')] }));
    expect(get('f')).to.equal('$3 one');
    records.note(SEAL_KEY, encoded(SEAL, seal));
    expect(get('f')).to.equal('');
  });

  it('follow --together-database', () => {
    const databases = [1, 2, 3, 4];
    const isHere = (database: number): boolean => slotOf(`db${database}`) < 8_192;
    expect(databases.map(isHere)).to.include.members([true, false]);
    scene = new ServingScene('a', { ...SETTINGS, together: { patterns: [], databases } });
    for (const database of databases)
      for (const name of [K1, ELSEWHERE]) {
        scene.say(`SELECT ${database}`);
        scene.takeInPlace(encodeCommand(['SET', name, 'x']));
        expect(scene.say()).to.deep.equal(scene.say(`SET ${name} x`));
        // The second read finds the key in the cache.
        expect([get(name), get(name)]).to.deep.equal(Array(2).fill(isHere(database) ? '$1 x' : ''));
      }
  });
});

describe("a gateway's commands for other databases", () => {
  const GREETING = [`PIAZZA GATEWAY 0123456789abcdef 1 ${FOR_PROTOCOL}`, 'PIAZZA RESUME 0 1'];
  const bytesOf = (line: string): Buffer => encodeCommand(line.split(' '));
  let scene: ServingScene;

  beforeEach(() => {
    scene = new ServingScene('a', ONE_REDIS);
    scene.say(...GREETING);
  });

  it('take the fast path, with the replies of the dispatcher', () => {
    const wrappers = ['', 'PIAZZA IN 1 ', 'PIAZZA IN 12 '];
    const reads = ['GET f', 'MGET f {f}g', 'EXISTS f'].flatMap((read) => wrappers.map((head) => head + read));
    const write = fc.oneof(
      fc.nat(99).map((value) => `SET f ${value}`),
      fc.constantFrom('DEL f', 'MOVE f 12', 'SWAPDB 0 1', 'SWAPDB 1 12'),
    );
    const other = new ServingScene('a', ONE_REDIS);
    other.say(...GREETING);
    for (const parts of fc.sample(fc.tuple(fc.constantFrom(...wrappers), write), { numRuns: 200, seed: 1 })) {
      const line = parts.join('');
      const isTaken = scene.takeInPlace(bytesOf(line)) > 0;
      expect(isTaken, line).to.equal(line.includes('SET'));
      expect(isTaken ? scene.say() : scene.say(line), line).to.deep.equal(other.say(line));
      const { text } = scene.inPlace(Buffer.concat(reads.map(bytesOf)));
      expect(asHeard(text), line).to.equal(other.say(...reads).join(' '));
    }
  });

  it('are left to the dispatcher with a mark, NO-TOUCH or an unusual number', () => {
    for (const database of ['1@s.1.1.R', '1T', '01', '-1', '20000', '1\r\n', '1 PIAZZA IN 2']) {
      expect(scene.inPlace(bytesOf(`PIAZZA IN ${database} GET f`)).read, database).to.equal(0);
      expect(scene.takeInPlace(bytesOf(`PIAZZA IN ${database} SET f x`)), database).to.equal(0);
    }
  });

  it('are left to the dispatcher if they have no keys', () => {
    expect(scene.inPlace(bytesOf('PIAZZA IN 1 PING')).read).to.equal(0);
  });

  it('are left to the dispatcher until they are complete', () => {
    const bytes = bytesOf('PIAZZA IN 1 SET f x');
    for (let end = 0; end < bytes.length; end += 1)
      expect(scene.slave.takeInPlace(scene.client.connection, { bytes, at: 0, end })).to.equal(false);
  });

  it('are left to the dispatcher if a client sends them, who may lack the database', () => {
    scene = new ServingScene('a', ONE_REDIS);
    expect(scene.inPlace(bytesOf('PIAZZA IN 1 GET f')).read).to.equal(0);
    expect(scene.takeInPlace(bytesOf('PIAZZA IN 1 SET f x'))).to.equal(0);
  });
});
