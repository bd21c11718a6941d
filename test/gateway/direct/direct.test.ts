/** Clients of a gateway that stands for one Redis, at the owner's machine and at another one, in a simulated cluster. */
import { expect } from 'chai';

import { usersFrom } from '../../../src/redis/acl/users.ts';
import { LIMITS } from '../../../src/slave/limits.ts';
import type { Answer } from '../../judge/history.ts';
import { OneRedis, type Talker } from '../../simulation/one-redis.ts';
import type { SlaveProcess } from '../../simulation/slave.ts';
import { type Replication, REPLICATIONS } from '../../../src/common/replication.ts';

const LONG = 'x'.repeat(2_000);

const TRANSACTION = ['MULTI', 'SET k mine', 'EXEC'];
const [DONE, ABORTED] = [['OK'], null];

describe('commands at a gateway in a slave', () => {
  let redis: OneRedis;
  let owner: SlaveProcess;
  let heir: SlaveProcess;
  let other: SlaveProcess;

  function begin(seed = 1, replication?: Replication): void {
    redis = new OneRedis(seed, replication);
    [owner, heir, other] = redis.members;
  }

  beforeEach(() => begin());

  /** Until then the owner has leases, so that its clients' commands are direct. */
  const renewLeases = (): void => void redis.clientAt(owner).say('SET warm up');

  const untilLeasesLapse = (): void => redis.until(() => !owner.commands.local.serves(false));

  function failOver(): void {
    redis.cluster.crashSlave(owner);
    redis.until(
      () => redis.members.some(({ commands }) => commands.local.serves(false)) && redis.members[0] !== owner,
    );
  }

  /** A replica dies. The owner is handed the commands just before the fence, but its machine gets them behind it. */
  function sendIntoFence(client: Talker, ...lines: readonly string[]): void {
    const [feed, feedSoon] = [owner.feed.bind(owner), owner.feedSoon.bind(owner)];
    const serves = owner.commands.local.serves.bind(owner.commands.local);
    let isSent = false;
    owner.feed = (happening) => {
      if (isSent || happening.kind !== 'control' || happening.message.kind !== 'fence')
        return feed(happening);
      isSent = true;
      const takes: Parameters<typeof feedSoon>[0][] = [];
      owner.feedSoon = (take) => void takes.push(take);
      owner.commands.local.serves = () => true;
      client.send(...lines);
      [owner.feedSoon, owner.commands.local.serves] = [feedSoon, serves];
      feed(happening);
      for (const take of takes) feedSoon(take);
    };
    renewLeases();
    redis.cluster.crashSlave(other);
    redis.until(() => isSent);
  }

  describe('that a fence has refused', () => {
    it('are forwarded in their order, and a read shows the write before it', () => {
      const client = redis.clientAt(owner);
      sendIntoFence(client, 'INCR n', 'GET n', 'INCR n', 'LRANGE l 0 -1', 'RPUSH l a', 'GET n');
      redis.wait(1);
      expect(client.say('INCR n')).to.deep.equal([1, '1', 2, [], 1, '2', 3]);
      expect(redis.cluster.coverage.refusedAndForwarded).to.equal(6);
    });

    it('are forwarded although a script without keys behind them has been answered', () => {
      const client = redis.clientAt(owner);
      sendIntoFence(client, 'INCR n', 'EVAL return(7) 0', 'GET n');
      expect(client.say()).to.deep.equal([1, 7, '1']);
    });

    it('keep the database that they came in', () => {
      const client = redis.clientAt(owner);
      sendIntoFence(client, 'SELECT 1', 'SET k one', 'SELECT 2', 'SET k two', 'SELECT 0');
      client.say();
      expect(client.say('GET k', 'SELECT 1', 'GET k', 'SELECT 2', 'GET k')).to.deep.equal([
        null,
        'OK',
        'one',
        'OK',
        'two',
      ]);
      expect(redis.cluster.coverage.refusedAndForwarded).to.equal(2);
    });

    it('are answered in RESP3 as they would be by the slave', () => {
      const client = redis.clientAt(owner);
      const lines = [
        'SET k v',
        'GET none',
        'MGET k none',
        'ZMSCORE z a b',
        'HGETALL h',
        'MULTI',
        'GET none',
        'EXEC',
      ];
      client.say('HELLO 3', 'ZADD z 1.5 a', 'HSET h f v');
      const saidTo = (send: () => void): readonly string[] => {
        client.bytes.length = 0;
        send();
        client.say();
        return [...client.bytes];
      };
      renewLeases();
      const direct = saidTo(() => client.send(...lines));
      expect(direct.slice(1, 4)).to.deep.equal(['_\r\n', '*2\r\n$1\r\nv\r\n_\r\n', '*2\r\n,1.5\r\n_\r\n']);
      // The second time, the reads are known to have short replies.
      expect(saidTo(() => sendIntoFence(client, ...lines, ...lines))).to.deep.equal([...direct, ...direct]);
      expect(redis.cluster.coverage.refusedAndForwarded).to.equal(12);
    });

    it('keep their user, whose scripts may not do everything', () => {
      const users = usersFrom(['user default on nopass ~* &* +@all', 'user ann on nopass ~a* +@all']);
      for (const slave of redis.members) slave.setUsers(users);
      const client = redis.clientAt(owner);
      const script = "EVAL return(redis.call('set','b',1)) 1 a";
      expect(JSON.stringify(client.say('AUTH ann any', script))).to.match(/permissions|can't access/);
      sendIntoFence(client, script, 'AUTH default any');
      expect(JSON.stringify(client.say()[0])).to.match(/permissions|can't access/);
      expect(client.say('GET b')).to.deep.equal([null]);
      expect(redis.cluster.coverage.refusedAndForwarded).to.equal(1);
    });

    it('run the parts of a transaction that need no key once, in their places', () => {
      const client = redis.clientAt(owner);
      sendIntoFence(client, 'MULTI', 'PING', 'INCR n', 'SELECT 1', 'INCR n', 'ECHO e', 'EXEC', 'INCR n');
      expect(client.say().slice(-2)).to.deep.equal([['PONG', 1, 'OK', 1, 'e'], 2]);
      expect(redis.cluster.coverage.refusedAndForwarded).to.equal(1);
    });

    it('take nothing for a blocked client that has hung up', () => {
      const [gone, client] = [redis.clientAt(owner), redis.clientAt(owner)];
      // It keeps the gateway listening for changes, so that the other one is not held back for that.
      redis.clientAt(owner).send('BLPOP elsewhere 0');
      client.say('RPUSH q job');
      sendIntoFence(gone, 'BLPOP q 0');
      gone.hangUp();
      redis.wait(2_000);
      expect(client.say('LLEN q')).to.deep.equal([1]);
    });

    it('serve a blocked client that stays', () => {
      const client = redis.clientAt(owner);
      redis.clientAt(owner).send('BLPOP elsewhere 0');
      redis.wait(100);
      sendIntoFence(client, 'RPUSH q job', 'BLPOP q 0', 'LLEN q');
      expect(client.say()).to.deep.equal([1, ['q', 'job'], 0]);
      expect(redis.cluster.coverage.refusedAndForwarded).to.equal(2);
    });
  });

  it('follow the keyless commands of a transaction before them, at any machine', () => {
    for (const machine of [owner, other]) {
      const lines = [
        'MULTI',
        'INCR n',
        'CLIENT SETNAME early',
        'EXEC',
        'CLIENT GETNAME',
        'CLIENT SETNAME late',
      ];
      const client = redis.clientAt(machine);
      expect([client.say(...lines).at(-2), ...client.say('CLIENT GETNAME')]).to.deep.equal(['early', 'late']);
    }
  });

  describe('with WATCH', () => {
    const CHANGES: Record<string, () => readonly [before: () => void, between: () => void]> = {
      'direct, and EXEC is forwarded': () => [renewLeases, untilLeasesLapse],
      'forwarded, and EXEC is direct': () => [untilLeasesLapse, renewLeases],
    };

    for (const [name, changes] of Object.entries(CHANGES))
      it(`that is ${name}, are done only if the key is as it was`, () => {
        const [before, between] = changes();
        const client = redis.clientAt(owner);
        for (const isChanged of [false, true]) {
          before();
          client.say('WATCH k');
          if (isChanged) redis.clientAt(other).say('SET k theirs');
          between();
          expect(client.say(...TRANSACTION).at(-1)).to.deep.equal(isChanged ? ABORTED : DONE);
        }
      });

    it('are done although a replica has died', () => {
      const client = redis.clientAt(owner);
      renewLeases();
      client.say('WATCH k');
      sendIntoFence(client, ...TRANSACTION);
      expect(client.say().at(-1)).to.deep.equal(DONE);
    });

    it('are not done if the key is watched again after a failover', () => {
      const clients = [redis.clientAt(heir), redis.clientAt(other)];
      for (const client of clients) client.say('WATCH k');
      failOver();
      redis.clientAt(other).say('SET k theirs');
      for (const client of clients)
        expect(client.say('WATCH k', ...TRANSACTION)).to.deep.equal(['OK', 'OK', 'QUEUED', ABORTED]);
    });

    it('that is lost with the owner hear no error, and are not done', () => {
      const client = redis.clientAt(other);
      client.send('WATCH k');
      failOver();
      expect(client.say()).to.deep.equal(['OK']);
      expect(client.say('WATCH k', ...TRANSACTION).at(-1)).to.equal(ABORTED);
      expect(client.say('WATCH k', ...TRANSACTION).at(-1)).to.deep.equal(DONE);
    });
  });

  describe('at the port for reads', () => {
    function reader(): Talker {
      const client = redis.clientAt(other);
      client.connection.isForReads = true;
      redis.clientAt(owner).say('SET k old');
      // A follower hears with the next write that one is committed.
      renewLeases();
      redis.until(() => other.commands.local.serves(true));
      return client;
    }

    it('are read at the follower, but at the owner for a client that caches them', () => {
      const client = reader();
      const { coverage } = redis.cluster;
      const before = coverage.commandsDirect;
      expect(client.say('STRLEN k')).to.deep.equal([3]);
      expect(coverage.commandsDirect).to.equal(before + 1);
      client.say('HELLO 3', 'CLIENT TRACKING ON', 'GET k');
      redis.clientAt(owner).send('SET k new');
      redis.until(() => client.heard.length > 0);
      expect(client.heard.splice(0)).to.deep.equal([['invalidate', ['k']]]);
      expect(client.say('GET k')).to.deep.equal(['new']);
    });

    it('may watch keys, and write in no way', () => {
      const client = reader();
      expect(client.say('WATCH k', 'MULTI', 'GET k', 'EXEC').at(-1)).to.deep.equal(['old']);
      for (const line of ['SET k v', 'PIAZZA TRACE SET k v', 'PIAZZA ONCE 0123456789abcdef 1 5 SET k v'])
        expect(JSON.stringify(client.say(line)), line).to.include('READONLY');
    });
  });

  describe('that are sent ahead', () => {
    type Round = (key: string, count: number) => readonly (readonly [line: string, answer: Answer])[];

    const ROUNDS: readonly Round[] = [
      (key, count) => [
        [`INCR ${key}`, count],
        [`GET ${key}`, `${count}`],
      ],
      (key, count) => [
        [`SET ${key} ${count}`, 'OK'],
        [`SET ${key} no NX`, null],
        [`GET ${key}`, `${count}`],
      ],
      (key, count) => [
        [`SET ${key} ${LONG}${count}`, 'OK'],
        [`GET ${key}`, `${LONG}${count}`],
      ],
      (key, count) => [
        [`HSET ${key} f ${count}`, Number(count === 1)],
        [`HVALS ${key}`, [`${count}`]],
        [`HGET ${key} f`, `${count}`],
      ],
    ];

    /** The client sends rounds for a while, a few ahead. Returns the replies that it must get. */
    function keepSending(client: Talker, round: (count: number) => ReturnType<Round>): readonly Answer[] {
      const { world } = redis.cluster;
      const [wanted, end] = [[] as Answer[], world.now + 300];
      const send = (count: number): void => {
        const isFull = wanted.length - client.heard.length > 8;
        for (const [line, reply] of isFull ? [] : round(count)) {
          client.send(line);
          wanted.push(reply);
        }
        if (world.now < end) world.in(world.between(0, 6), () => send(isFull ? count : count + 1));
      };
      send(1);
      return wanted;
    }

    /** Clients at all machines but `dead` get the right replies, while it dies, or else the master is moved. */
    function expectNoError(what: string, dead?: SlaveProcess): void {
      const talks = redis.members
        .filter((slave) => slave !== dead)
        .flatMap((slave) =>
          ROUNDS.map((round, at) => {
            const client = redis.clientAt(slave);
            return { client, wanted: keepSending(client, (count) => round(`${slave.id}-${at}`, count)) };
          }),
        );
      redis.wait(100);
      if (dead === undefined) redis.cluster.coordination.order({ kind: 'transfer' });
      else redis.cluster.crashSlave(dead);
      redis.wait(300);
      for (const { client, wanted } of talks) expect(client.say(), what).to.deep.equal(wanted);
    }

    for (const victim of ['the owner', 'a replica'])
      it(`only wait when ${victim} dies on another machine`, () => {
        for (let seed = 1; seed <= 4; seed += 1) {
          begin(seed);
          expectNoError(`seed ${seed}`, victim === 'the owner' ? owner : other);
        }
      });

    for (const replication of REPLICATIONS)
      it(`only wait when the master is moved, with ${replication}`, () => {
        for (let seed = 1; seed <= 4; seed += 1) {
          begin(seed, replication);
          expectNoError(`seed ${seed}`);
          redis.until(() => redis.members[0] !== owner);
        }
      });

    /** The owner does what it is sent, and dies before the other machine has any of its replies. */
    function loseReplies(send: () => void): void {
      for (const connection of owner.connections) connection.reaches = (isReply) => !isReply;
      send();
      redis.wait(200);
      failOver();
    }

    it('are all answered after a failover, however many there are', () => {
      const client = redis.clientAt(other);
      // Some simulated slaves take only a few commands at a time.
      for (const { state } of redis.members) Object.assign(state.host, { limits: LIMITS });
      const counts = Array.from({ length: 1_100 }, (_, at) => at + 1);
      loseReplies(() => client.send(...counts.map(() => 'INCR n')));
      expect(client.say()).to.deep.equal(counts);
    });

    it('are all answered after a failover, also reads with long replies', () => {
      const client = redis.clientAt(other);
      client.say(`SET k ${LONG}`, 'GET none', 'GET k', 'STRLEN k');
      loseReplies(() => client.send('INCR n', 'STRLEN k', 'GET k', 'STRLEN k', 'DEL k'));
      expect(client.say()).to.deep.equal([1, LONG.length, LONG, LONG.length, 1]);
      expect(redis.cluster.coverage.readsAsTransactions).to.be.above(0);
    });
  });

  describe('on all keys, and those that take long', () => {
    const FIELDS = Array.from({ length: 2_000 }, (_, at) => `f${at} ${at}`);

    const CASES: Readonly<Record<string, (reply: Answer) => void>> = {
      DBSIZE: (reply) => expect(reply).to.equal(2),
      'KEYS *': (reply) => expect(reply).to.have.members(['h', 'k']),
      'SCAN 0 MATCH k COUNT 100': (reply) => expect(reply).to.deep.equal(['0', ['k']]),
      'HGETALL h': (reply) => expect(reply).to.have.length(2 * FIELDS.length),
      'BLPOP none 0.5': (reply) => expect(reply).to.equal(null),
      FLUSHALL: (reply) => expect(reply).to.equal('OK'),
    };

    for (const [line, check] of Object.entries(CASES))
      it(`hear no error if the owner dies meanwhile: ${line}`, () => {
        for (const ms of [0, 1.5, 3, 6]) {
          begin();
          const clients = [redis.clientAt(heir), redis.clientAt(other)];
          clients[0].say('SET k v', `HSET h ${(line.includes(' h') ? FIELDS : ['f v']).join(' ')}`);
          for (const client of clients) client.send(line);
          redis.wait(ms);
          failOver();
          for (const client of clients) check(client.say()[0]);
        }
      });

    it('wake a blocked client after a failover', () => {
      const clients = [redis.clientAt(heir), redis.clientAt(other)];
      for (const client of clients) client.send('BLPOP q 0');
      redis.wait(100);
      failOver();
      redis.clientAt(other).say('RPUSH q job job');
      for (const client of clients) expect(client.say()).to.deep.equal([['q', 'job']]);
    });
  });
});
