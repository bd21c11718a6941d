/** Flushes and SWAPDB in a ring (W10 and W11). A cluster of one partition says what is right. */
import { expect } from 'chai';

import { below, prng } from '../../../../src/common/util/prng.ts';
import { ownOf } from '../../../../src/slave/own-and-previous.ts';
import { byMap, sumOfCounts } from '../../../../src/slave/serving/scans/mapped-counts.ts';
import { countIn } from '../../../../src/slave/serving/scans/scan.ts';
import { strike } from '../../../simulation/faults.ts';
import { ask, Clients, type Command, errorIn, multi } from '../../../simulation/transactions/clients.ts';
import { Ring } from '../../../simulation/transactions/ring.ts';

const PROTOCOLS = ['successor', 'chain', 'two-phase', 'raft'];
const FAULTS = ['crash', 'crash-two', 'crash-all', 'step-down', 'break-link', 'pause'];
const KEYS = Array.from({ length: 12 }, (_, n) => `k${n}`);
const LONG = Array.from({ length: 60 }, (_, n) => `element-${n}`.padEnd(200, '.'));

const commandsIn = (text: string) => text.split('; ').map((line) => line.split(' '));

function opened(seed: number, { partitions = 4, replication = 'successor', together = undefined } = {}) {
  const ring = new Ring(seed, replication, {
    hasGatewaysInSlaves: false,
    requestTimeoutMs: 5_000,
    partitions,
    together,
  });
  ring.open();
  const clients = new Clients(ring.world);
  clients.expected = /^(ERR|WRONGTYPE|SEARCH_INDEX_NOT_FOUND)|no such index/i;
  /** Sends pipelines on one connection, one after the other. The result has their replies once they have come. */
  const start = (pipelines, gateway = 0) => {
    const heard = [];
    clients.start(
      ring.gateways[gateway],
      (function* () {
        for (const one of pipelines) heard.push(yield typeof one === 'string' ? commandsIn(one) : one);
      })(),
    );
    return heard;
  };
  const all = (pipelines) => {
    const heard = start(pipelines);
    ring.passUntil('all replies come', () => (heard.length < pipelines.length ? ['no reply'] : []));
    return heard;
  };
  return { ring, clients, start, all, last: (...pipelines) => all(pipelines).at(-1).at(-1) };
}

const CONTENTS = `local found = {}
for database = 0, 2 do
  redis.call('SELECT', database)
  local names = redis.call('KEYS', '*')
  table.sort(names)
  found[#found + 1] = redis.call('DBSIZE')
  for _, name in ipairs(names) do
    local isList = redis.call('TYPE', name).ok == 'list'
    local value = isList and table.concat(redis.call('LRANGE', name, 0, -1)) or redis.call('GET', name)
    found[#found + 1] = name .. ' ' .. redis.sha1hex(value)
  end
end
return found`;

function programOf(seed: number): readonly (readonly Command[])[] {
  const random = prng(seed);
  const pick = (some) => some[below(random, some.length)];
  const database = () => below(random, 3);
  const command = (): Command =>
    pick([
      () => [
        'MSET',
        ...KEYS.filter(() => below(random, 2)).flatMap((key) => [key, below(random, 99)]),
        'z',
        1,
      ],
      () => ['RPUSH', `list:${pick(KEYS.slice(0, 3))}`, ...LONG],
      () => ['LPOP', `list:${pick(KEYS.slice(0, 3))}`],
      () => ['MOVE', `list:${pick(KEYS.slice(0, 3))}`, database()],
      () => ['RENAME', `list:${pick(KEYS.slice(0, 3))}`, `list:${pick(KEYS.slice(0, 3))}`],
      () => ['INCR', pick(KEYS)],
      () => ['MGET', ...KEYS],
      () => ['SELECT', database()],
      () => ['SWAPDB', database(), database()],
      () => pick([['FLUSHDB'], ['FLUSHDB'], ['FLUSHALL'], ['DBSIZE']]),
    ])();
  return Array.from({ length: 16 }, () => {
    const commands = Array.from({ length: 1 + below(random, 7) }, command);
    const script = commands.map((args) => `redis.pcall('${args.join("','")}')`).join('\n');
    return pick([
      [commands],
      [[['WATCH', pick(KEYS), pick(KEYS)]], [command(), ...multi(...commands)]],
      [multi(...commands)],
      [[['EVAL', `${script}\nreturn redis.call('DBSIZE')`, 0]]],
      [[['EVAL', `${script}\nerror('on purpose')`, 0]]],
    ]).concat([[['EVAL', CONTENTS, 0]]]);
  }).flat();
}

describe('flushes and swaps in a ring', () => {
  for (let seed = 1; seed <= 4; seed += 1)
    it(`give the replies of one partition, with seed ${seed}`, () => {
      const program = programOf(seed);
      const [found, expected] = [4, 1].map((partitions) => opened(seed, { partitions }).all(program));
      for (const [at, pipeline] of program.entries())
        expect(found[at], `${at}: ${JSON.stringify(pipeline).slice(0, 600)}`).to.deep.equal(expected[at]);
    });

  it('delete a large database beside another in the background', () => {
    const { ring, last } = opened(1);
    const pairs = Array.from({ length: 10_400 }, (_, n) => [`n${n}`, 1]).flat();
    const others = KEYS.flatMap((key) => [key, 1]);
    expect(
      last(
        [
          ['MSET', ...pairs],
          ['SELECT', 1],
          ['MSET', ...others],
        ],
        'SELECT 0; FLUSHDB; DBSIZE',
      ),
    ).to.equal(0);
    const maps = () =>
      KEYS.map((key) => ring.membersOf(key)[0].state.replicas[ring.partitionOf(key)].table.databaseMap);
    ring.passUntil('the keys are deleted', () => maps().flatMap((map) => map.discarded.map(String)));
    expect(maps().some((map) => map.isSwapped)).to.equal(true);
    expect([last('SET n1 2; KEYS *'), last('SELECT 1; DBSIZE')]).to.deep.equal([['n1'], KEYS.length]);
  });

  it("keep a slave's counts right when its partitions have different maps", () => {
    const { ring, last } = opened(5, { partitions: 8 });
    const large = KEYS.slice(0, 2).map((key) => Array.from({ length: 1_300 }, (_, n) => [`{${key}}${n}`, 1]));
    const pairs = Array.from({ length: 40 }, (_, n) => [`n${n}`, '']).flat();
    const small = [['MSET', ...pairs]];
    last([['MSET', ...large.flat(2)]], 'SELECT 1', small, 'SELECT 0; FLUSHDB', small);
    ring.pass(100);
    const owned = ring.slaves.map(({ state }) => ownOf(state));
    expect(Math.max(...owned.map((some) => byMap(some).length))).to.equal(2);
    const counts = sumOfCounts(ring.slaves.map(({ state }, at) => countIn(state, owned[at])));
    expect(counts.map(([database, { keys }]) => `${database}: ${keys}`)).to.deep.equal(['0: 40', '1: 40']);
  });

  it('serve a blocked client from the database that is swapped in', () => {
    const { ring, start, last } = opened(2);
    const [one, several] = [start(['BLPOP k1 0'], 1), start([[['BLPOP', ...KEYS.slice(2), 0]]], 1)];
    ring.pass(200);
    expect(last('SELECT 1; RPUSH k1 a; RPUSH k7 b; SWAPDB 0 1')).to.equal('OK');
    ring.pass(1_000);
    expect([one, several]).to.deep.equal([[[['k1', 'a']]], [[['k7', 'b']]]]);
  });

  it('let indexes follow database 0, and drop them with it', () => {
    const { last } = opened(3);
    const documents = (count) => KEYS.slice(0, count).map((key) => ['HSET', key, 'n', count]);
    const found = 'FT.SEARCH i * LIMIT 0 0';
    expect(
      last('FT.CREATE i SCHEMA n NUMERIC', documents(5), found, 'SELECT 1', documents(9), 'SELECT 0', found),
    ).to.deep.equal([5]);
    expect(last('SWAPDB 0 1', found)).to.deep.equal([9]);
    expect(last('HSET new n 7', 'FT.SEARCH i * SORTBY n LIMIT 0 1')).to.deep.equal([10, 'new', ['n', '7']]);
    expect(last('SELECT 1; FLUSHDB; SELECT 0', found)).to.deep.equal([10]);
    expect(last('FLUSHDB', 'FT._LIST')).to.deep.equal([]);
    expect(last('FLUSHALL; FT.CREATE j SCHEMA n NUMERIC', 'FT._LIST')).to.deep.equal(['j']);
  });

  it('refuse to swap a database that has a slot of its own', () => {
    const { last } = opened(6, { together: { databases: [2], patterns: [] } });
    expect(last('SELECT 2; SET k1 a; SWAPDB 0 2').error).to.match(/--together-database/);
    expect([last('SWAPDB 0 1'), last('SELECT 2; GET k1')]).to.deep.equal(['OK', 'a']);
  });

  it('let queries by labels follow their database', () => {
    const { last } = opened(4);
    const query = 'TS.QUERYINDEX a=b';
    expect(last('TS.CREATE k1 LABELS a b; SWAPDB 0 1', query)).to.deep.equal([]);
    expect(last(`MULTI; SWAPDB 0 1; ${query}; SWAPDB 0 1; EXEC`)).to.deep.equal(['OK', ['k1'], 'OK']);
    expect(last(`SELECT 1; MULTI; ${query}; FLUSHDB; ${query}; EXEC`)).to.deep.equal([['k1'], 'OK', []]);
  });

  for (const [seed, replication] of PROTOCOLS.entries())
    it(`are whole or absent under faults, with ${replication}`, () => {
      const { ring, clients, last } = opened(seed, { replication });
      const { world, cluster } = ring;
      const seen = new Set();
      let isOver = false;
      function* work(generation: number) {
        const pairs = KEYS.flatMap((key) => [key, `${generation}`.padEnd(30)]);
        const change = world.pick([['FLUSHALL'], ['FLUSHDB'], ['SWAPDB', 0, 1]]);
        yield* ask(...world.pick([[change], [['MSET', ...pairs]], multi(change, ['MSET', ...pairs])]));
        const values = yield* ask(['MGET', ...KEYS]);
        if (errorIn(values) !== undefined) return yield 20;
        expect(new Set(values).size, JSON.stringify(values)).to.equal(1);
        seen.add(values[0]);
      }
      let generation = 0;
      const run = (gateway) =>
        isOver ||
        clients.start(ring.gateways[gateway], work((generation += 1)), () => world.in(5, () => run(gateway)));
      clients.mayFail = true;
      for (const gateway of [0, 1]) run(gateway);
      for (let round = 0; round < 4; round += 1) {
        ring.pass(world.between(200, 400));
        const slave = world.between(1, 3);
        strike(cluster, { kind: world.pick(FAULTS), at: world.now, slave, other: slave + 1, ms: 300 });
        ring.pass(400);
        ring.heal();
      }
      isOver = true;
      ring.passUntil('the clients end', () => clients.unanswered);
      expect([seen.has(null), seen.size > 3]).to.deep.equal([true, true]);
      expect(last('FLUSHALL; DBSIZE')).to.equal(0);
    });
});

describe('a flush that gives a partition a new table', () => {
  for (const fill of [
    'SWAPDB 0 1; SET {q}0 old',
    `MSET ${[...Array(3_000).keys()].map((n) => `{q}${n} old`).join(' ')}`,
  ])
    it(`takes effect beside a blocked client, after ${fill.slice(0, 16)}`, () => {
      const { ring, start, all, last } = opened(1);
      all([fill]);
      const blocked = start(['BLPOP q 0'], 1);
      ring.pass(500);
      expect(all(['FLUSHALL; GET {q}0; DBSIZE'])).to.deep.equal([['OK', null, 0]]);
      ring.pass(500);
      expect([last('DBSIZE'), last('RPUSH q job')]).to.deep.equal([0, 1]);
      ring.pass(100);
      expect(blocked).to.deep.equal([[['q', 'job']]]);
    });
});

describe('a watched key that a swap replaces by one just written', () => {
  for (const partitions of [1, 4])
    for (const others of [
      ['FLUSHALL; SELECT 1; SET {q}0 new; SWAPDB 0 1'],
      ['FLUSHALL', 'MULTI; SELECT 1; SET {q}0 new; SWAPDB 0 1; EXEC'],
      ['MULTI; SWAPDB 0 1; SELECT 1; SET {q}0 new; SWAPDB 0 1; SWAPDB 2 3; EXEC'],
    ])
      it(`fails its transaction: ${others.join('; ')}, in ${partitions} partitions`, () => {
        const { ring, clients, all } = opened(1, { partitions });
        all(['SWAPDB 2 3; SET {q}0 old']);
        const heard = [];
        let isReplaced = false;
        function* watcher() {
          heard.push(yield commandsIn('WATCH {q}0'));
          do yield commandsIn('GET other');
          while (!isReplaced);
          heard.push(yield commandsIn('MULTI; GET {q}0; EXEC'));
        }
        clients.start(ring.gateways[1], watcher());
        ring.passUntil('the key is watched', () => (heard.length < 1 ? ['no reply'] : []));
        all(others);
        isReplaced = true;
        ring.passUntil('the transaction ends', () => (heard.length < 2 ? ['no reply'] : []));
        expect(heard[1].at(-1)).to.equal(null);
      });
});
