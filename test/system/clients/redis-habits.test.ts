/**
 * Habits of Redis that clients rely on without a word about it: whole conversations, compared with a real Redis where it is
 * installed, at the gateway and at the owner of the keys.
 */
import { connect, type Socket } from 'node:net';

import { expect } from 'chai';

import { ClusterProcesses, HOST } from '../../support/processes/cluster-processes.ts';
import { PATIENCE_MS, until } from '../../support/processes/program.ts';
import { type RealRedis, startRedis } from '../../support/processes/real-redis.ts';
import { hasTool } from '../../support/processes/tools.ts';

/** Each line is said on one connection, at once. */
const CONVERSATIONS = `
CLIENT GETNAME | CLIENT SETNAME me | CLIENT GETNAME
MULTI | PING | ECHO a | SET {t}a 1 | PUBLISH nowhere x | SELECT 0 | CONFIG GET save | GET {t}a | UNWATCH | CLIENT GETNAME | EXEC
MULTI | PING | SELECT 0 | READONLY x | EXEC | MULTI | EXEC
MULTI | SET {t}b x | INCR {t}b | PING a b | EXEC
MULTI | SUBSCRIBE | EXEC | MULTI | RESET | PING
SET {t}w old | WATCH {t}w | SET {t}w new | MULTI | PING | EXEC | GET {t}w
SET {t}w old | WATCH {t}w | SET {t}w new | MULTI | EXEC | MULTI | GET {t}w | EXEC
WATCH {t}w | MULTI | EXEC | WATCH {t}w | UNWATCH
CLIENT REPLY OFF | SUBSCRIBE c | PING | UNSUBSCRIBE c | PING | CLIENT REPLY ON
CLIENT REPLY SKIP | SUBSCRIBE c d | UNSUBSCRIBE d c | CLIENT REPLY SKIP | GET {t}a
SET {t}a 1 | FLUSHALL | SET {t}b 2 | GET {t}a | GET {t}b | DBSIZE | FLUSHDB ASYNC | DBSIZE | FLUSHALL FOO
CONFIG SET notify-keyspace-events KEA save "" appendonly no maxmemory 0 | CONFIG GET notify-keyspace-events | FUNCTION FLUSH | SCRIPT FLUSH
MULTI | CONFIG SET hash-max-listpack-entries 8 | FUNCTION LIST | EXEC | CONFIG GET hash-max-listpack-entries
FLUSHALL | SELECT 1 | SET {t}a 1 | DBSIZE | KEYS * | RANDOMKEY | SCAN 0 COUNT 1000 | SELECT 0 | EXISTS {t}a | DBSIZE | KEYS * | RANDOMKEY
SELECT 1 | MOVE {t}a 0 | DBSIZE | MOVE {t}a 1 | SELECT 0 | GET {t}a | COPY {t}a {t}a DB 2 | COPY {t}a {t}a | MOVE {t}a 2 | MOVE {t}a 16 | SELECT 16 | SELECT x | GET {t}a
SELECT 2 | SET {t}a x EXAT 4102444800 | EXPIRETIME {t}a | OBJECT ENCODING {t}a | APPEND {t}a y | TYPE {t}a | RENAME {t}a {t}b | MGET {t}a {t}b {t}x {t}y | DEL {t}b {t}x {t}y | FLUSHDB | DBSIZE | SELECT 0 | DBSIZE
MULTI | SET {t}a 0 | SELECT 2 | SET {t}a 2 | GET {t}a | SELECT 99 | EXEC | GET {t}a | SELECT 0 | GET {t}a | MULTI | SELECT 3 | EXEC | EXISTS {t}a
SELECT 2 | WATCH {t}w | SELECT 0 | SET {t}w x | MULTI | SELECT 1 | GET {t}w | EXEC | DBSIZE
SELECT 2 | SET {t}w old | WATCH {t}w | SET {t}w new | SELECT 0 | MULTI | SELECT 2 | GET {t}w | EXEC | GET {t}w | MULTI | SELECT 2 | DISCARD | GET {t}w
SELECT 4 | SET {t}a 4 | RESET | GET {t}a | SELECT 4 | GET {t}a | FLUSHALL | DBSIZE | SELECT 2 | DBSIZE | CONFIG GET databases
PING | CLIENT KILL TYPE normal ID 9999 | CLIENT KILL TYPE pubsub SKIPME no | QUIT | PING
`;

/** A connection that wakes whoever waits for a reply as soon as it is there. */
class Talk {
  text = '';
  readonly #socket: Socket;
  #wake: () => void = () => undefined;
  #isOver = false;

  constructor(port: number) {
    this.#socket = connect({ host: HOST, port, noDelay: true });
    this.#socket.on('data', (bytes) => {
      this.text += bytes.toString('latin1');
      this.#wake();
    });
    this.#socket.on('error', () => undefined);
    this.#socket.on('close', () => {
      this.#isOver = true;
      this.#wake();
    });
  }

  /** Answers with what came since, up to the end of `last`, or of the connection. */
  async say(line: string, last: string): Promise<string> {
    const from = this.text.length;
    const timer = setTimeout(() => this.end(), PATIENCE_MS);
    this.#socket.write(`${line}\r\n`);
    while (!this.#isOver && !this.text.includes(last, from))
      await new Promise<void>((resolve) => (this.#wake = resolve));
    clearTimeout(timer);
    return this.text.slice(from);
  }

  end(): void {
    this.#socket.destroy();
  }
}

describe('habits of Redis', function () {
  let cluster: ClusterProcesses;
  const talks: Talk[] = [];

  before(async () => {
    cluster = await ClusterProcesses.start({
      slaves: 3,
      coordination: ['--partitions', '32'],
      slaveOf: (id) => ['--durability', 'os', ...(id === 's4' ? ['--allow-flush', 'no'] : [])],
    });
  });

  afterEach(() => {
    for (const talk of talks.splice(0)) talk.end();
  });

  after(() => cluster?.end());

  function dial(port: number): Talk {
    const talk = new Talk(port);
    talks.push(talk);
    return talk;
  }

  const doors: readonly (readonly [string, () => Promise<number>])[] = [
    ['the gateway', () => Promise.resolve(cluster.ports.port)],
    ['the owner', async () => (await cluster.where('{t}')).owner.port],
  ];

  describe('beside a real one', () => {
    let redis: RealRedis | undefined;

    before(async function () {
      if (!hasTool('redis-server')) this.skip();
      redis = await startRedis();
    });

    after(() => redis?.stop());

    for (const [name, portOf] of doors) {
      it(`are kept at ${name}`, async () => {
        const port = await portOf();
        for (const conversation of CONVERSATIONS.trim().split('\n')) {
          const lines = [...conversation.split(' | '), 'ECHO over'].join('\r\n');
          const mine = await dial(port).say(lines, 'over\r\n');
          const theirs = await dial(redis?.port ?? 0).say(lines, 'over\r\n');
          expect(`${conversation}\n${mine}`).to.equal(`${conversation}\n${theirs}`);
        }
      });
    }
  });

  for (const [name, portOf] of doors) {
    it(`forget no watched key at ${name}`, async () => {
      const port = await portOf();
      const [client, other] = [dial(port), dial(port)];
      const more = Array.from({ length: 1_100 }, (_, index) => `WATCH {t}${index}`);
      await client.say(['WATCH {t}first', ...more, 'PING'].join('\r\n'), '+PONG\r\n');
      await other.say(`SET {t}first ${port}`, '+OK\r\n');
      expect(await client.say('MULTI\r\nSET {t}first mine\r\nEXEC', 'QUEUED\r\n*')).to.match(/\*-1\r\n$/);
    });

    it(`get long replies whole, and in their place, at ${name}`, async () => {
      const client = dial(await portOf());
      const args = Array.from({ length: 5_000 }, (_, index) => `w${index}`);
      await client.say(`DEL {t}long\r\nRPUSH {t}long ${args.join(' ')}`, ':5000\r\n');
      const text = await client.say(
        'LRANGE {t}long 0 -1\r\nDEL {t}long\r\nLRANGE {t}long 0 -1',
        ':1\r\n*0\r\n',
      );
      expect(text.match(/^w.*$/gm)).to.deep.equal(args);
    });

    it(`tell a client that it has killed itself at ${name}`, async () => {
      const text = await dial(await portOf()).say('CLIENT KILL TYPE normal SKIPME no\r\nPING', 'PONG');
      expect(text).to.match(/^:[1-9]\d*\r\n$/);
    });

    it(`have every pattern hear what becomes of keys, once that is set, at ${name}`, async () => {
      const port = await portOf();
      const [listener, client] = [dial(port), dial(port)];
      await client.say('CONFIG SET notify-keyspace-events AKE', '+OK\r\n');
      await listener.say('PSUBSCRIBE *', ':1\r\n');
      await dial(port).say('SET {t}heard x', '+OK\r\n');
      await until('heard', () => listener.text.includes('__keyevent@0__:set\r\n$8\r\n{t}heard\r\n'));
    });
  }

  // Last, since the new slave takes over some of the keys.
  describe('at a new slave', () => {
    it('are refused where they would cost everything, if that is forbidden', async () => {
      const stranger = dial(cluster.location(await cluster.addSlave()).port);
      expect(await stranger.say('FLUSHALL', '\r\n')).to.match(
        /^-ERR FLUSHALL and FLUSHDB are disabled: .* --allow-flush yes/,
      );
    });
  });
});
