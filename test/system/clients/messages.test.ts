/** Three machines are one Redis for subscribers, publishers and scripts. */
import { expect } from 'chai';
import { Redis } from 'ioredis';

import { type PiazzaServer, removeAll, startPiazzaServers } from '../../support/processes/piazza-servers.ts';
import { pause, until } from '../../support/processes/program.ts';

const PUBLISH = "return redis.call('publish', ARGV[1], ARGV[2])";

describe('messages and scripts at three machines', () => {
  let servers: readonly PiazzaServer[];
  const clients: Redis[] = [];

  before(async () => {
    servers = await startPiazzaServers(3);
  });

  afterEach(() => {
    for (const client of clients.splice(0)) client.disconnect();
  });

  after(() => removeAll(servers));

  /** It does not connect again, so that a closed connection shows. */
  function connect({ host, port }: Pick<PiazzaServer, 'host' | 'port'>): Redis {
    const client = new Redis({ host, port, retryStrategy: null });
    clients.push(client);
    return client;
  }

  async function subscribe(server: PiazzaServer, channel: string): Promise<string[]> {
    const client = connect(server);
    const heard: string[] = [];
    client.on('message', (_, message: string) => heard.push(message));
    client.on('end', () => heard.push('closed'));
    await client.subscribe(channel);
    return heard;
  }

  const subscribeAtAll = (channel: string): Promise<string[][]> =>
    Promise.all(servers.map((server) => subscribe(server, channel)));

  const untilAllHave = (all: readonly string[][], count: number): Promise<unknown> =>
    until(`${count} messages`, () => all.every(({ length }) => length >= count));

  it('count a subscriber everywhere as soon as it is confirmed, and no longer when it has left', async () => {
    const [listener, ...others] = servers.map(connect) as [Redis, ...Redis[]];
    const counts = (): Promise<unknown> =>
      Promise.all(
        others.map(async (other) => [await other.pubsub('NUMSUB', 'n'), await other.publish('n', 'x')]),
      );
    for (let round = 0; round < 20; round += 1) {
      await listener.subscribe('n');
      expect(await counts()).to.deep.equal(others.map(() => [['n', 1], 1]));
      await listener.unsubscribe('n');
      expect(await counts()).to.deep.equal(others.map(() => [['n', 0], 0]));
    }
  });

  it('let scripts count subscribers and ask their server', async () => {
    await subscribeAtAll('asked');
    const text = `return { redis.call('publish', 'asked', 'x'), redis.call('pubsub', 'numsub', 'asked')[2],
      redis.call('info', 'server'):match('redis_mode:(%a+)') }`;
    for (const client of servers.map(connect)) {
      expect(await client.eval(text, 0)).to.deep.equal([3, 3, 'standalone']);
      expect(await client.eval(text, 1, 'k')).to.deep.equal([3, 3, 'standalone']);
    }
  });

  it('keep the order of a connection through scripts and transactions', async () => {
    const all = await subscribeAtAll('order');
    for (const client of servers.map(connect)) {
      const sent: string[] = [];
      const next = (): string => `${sent.push(`${sent.length + 1}`)}`;
      const pipeline = client.pipeline();
      for (let round = 0; round < 10; round += 1) {
        pipeline.eval(PUBLISH, 1, 'k', 'order', next()).publish('order', next());
        pipeline.eval(PUBLISH, 1, 'k', 'order', next()).eval(PUBLISH, 0, 'order', next());
        pipeline.eval(PUBLISH, 1, 'k', 'order', next());
        pipeline.multi().publish('order', next()).eval(PUBLISH, 1, 'k', 'order', next());
        pipeline.publish('order', next()).exec();
        pipeline.multi().incr('n').publish('order', next()).exec().publish('order', next());
      }
      expect((await pipeline.exec())?.filter(([error]) => error !== null)).to.deep.equal([]);
      await untilAllHave(all, sent.length);
      for (const heard of all) expect(heard.splice(0)).to.deep.equal(sent);
    }
  });

  it('publish behind a write only when that is done', async () => {
    const [writer, reader, listener] = servers.map(connect) as [Redis, Redis, Redis];
    const read: Promise<boolean>[] = [];
    listener.on('message', (_, key: string) => read.push(reader.exists(key).then(Boolean)));
    await listener.subscribe('written');
    const pipeline = writer.pipeline();
    for (let at = 0; at < 200; at += 1) pipeline.set(`w${at}`, 1).publish('written', `w${at}`);
    await pipeline.exec();
    await until('all are heard', () => read.length === 200);
    expect(await Promise.all(read)).not.to.include(false);
  });

  it('lose nothing of a burst', async () => {
    const [here, there] = servers as [PiazzaServer, PiazzaServer];
    const heard = await subscribe(there, 'burst');
    const transaction = connect(here).multi();
    for (let count = 0; count < 12; count += 1) transaction.publish('burst', Buffer.alloc(1 << 20, 'x'));
    const singles = Array.from({ length: 10 }, () =>
      connect(here).publish('burst', Buffer.alloc(2 << 20, 'x')),
    );
    expect(await transaction.exec()).to.deep.equal(Array(12).fill([null, 1]));
    expect(await Promise.all(singles)).to.deep.equal(Array(10).fill(1));
    await untilAllHave([heard], 22);
  });

  it('know a script that one has loaded, until one flushes', async () => {
    const all = servers.map(connect);
    for (const [at, client] of all.entries()) {
      const sha = (await client.script('LOAD', `return ${at}`)) as string;
      expect(await Promise.all(all.map((other) => other.evalsha(sha, 0)))).to.deep.equal([at, at, at]);
      await client.script('FLUSH');
      expect(await Promise.all(all.map((other) => other.script('EXISTS', sha)))).to.deep.equal([
        [0],
        [0],
        [0],
      ]);
    }
  });

  it('send the events about keys that one was told to', async () => {
    const [client] = servers.map(connect) as [Redis];
    await client.config('SET', 'notify-keyspace-events', 'Kl');
    const all = await subscribeAtAll('__keyspace@0__:events');
    await client.pipeline().set('events', 1).del('events').rpush('events', 1).exec();
    await untilAllHave(all, 1);
    expect(all).to.deep.equal([['rpush'], ['rpush'], ['rpush']]);
  });

  /** The machines, with the master first. */
  async function byRole(): Promise<PiazzaServer[]> {
    const [host] = (await servers[0].namedMaster()).split(':');
    return servers.toSorted((a, b) => Number(b.host === host) - Number(a.host === host));
  }

  /** Twenty clients at `server` repeat `work` until it fails, and `victim` is killed among them. */
  async function killDuring(
    victim: PiazzaServer,
    server: PiazzaServer,
    work: (client: Redis) => Promise<unknown>,
  ): Promise<void> {
    let [done, isOver] = [0, false];
    const writers = Array.from({ length: 20 }, async (_, pauseMs) => {
      const client = connect(server).on('error', () => undefined);
      // eslint-disable-next-line eslint-js/no-restricted-syntax -- Different pauses keep the clients out of step, so that some are always in the midst of a commit.
      for (; !isOver; done += 1) await work(client).then(() => pause(pauseMs));
    });
    const ended = Promise.allSettled(writers);
    await until('the clients are busy', () => done > 300);
    await victim.kill();
    isOver = true;
    await ended;
  }

  it("keep a transaction's message with its writes when the client's machine dies, and keep their subscribers", async () => {
    const [master, dying] = await byRole();
    const client = connect(master);
    await client.config('SET', 'notify-keyspace-events', 'K$');
    const [heard, events] = [
      await subscribe(master, 'counted'),
      await subscribe(master, '__keyspace@0__:count'),
    ];
    await killDuring(dying, dying, (writer) => writer.multi().incr('count').publish('counted', 'x').exec());
    await dying.start();
    const count = Number(await client.get('count'));
    await untilAllHave([heard, events], count);
    expect(heard).to.deep.equal(Array(count).fill('x'));
    expect(events).to.deep.equal(Array(count).fill('incrby'));
  });

  it('disconnect the subscribers of keyspace events when the master dies, and no others', async () => {
    const [master, other] = await byRole();
    await connect(other).config('SET', 'notify-keyspace-events', 'Eh');
    const [heard, events] = [await subscribe(other, 'quiet'), await subscribe(other, '__keyevent@0__:hset')];
    await killDuring(master, other, (writer) => writer.hset('hash', 'f', 'v'));
    await until('the subscriber is disconnected', () => events.at(-1) === 'closed');
    await master.start();
    expect(heard).to.deep.equal([]);
  });

  it('go on without an error or a gap while one dies and comes back, which then knows the scripts', async () => {
    const [here, there, dying] = servers as [PiazzaServer, PiazzaServer, PiazzaServer];
    const [publisher, sent] = [connect(here), [] as string[]];
    const sha = (await publisher.script('LOAD', 'return 7')) as string;
    const [heard = []] = (await subscribeAtAll('life')).slice(servers.indexOf(there));
    const publishUntil = async (done: Promise<unknown>): Promise<void> => {
      let isDone = false;
      void done.finally(() => (isDone = true));
      while (!isDone) await publisher.publish('life', `${sent.push(`${sent.length + 1}`)}`);
    };
    await publishUntil(dying.kill().then(() => dying.start()));
    const back = connect(dying);
    expect(await back.evalsha(sha, 0)).to.equal(7);
    expect(await back.publish('life', 'back')).to.equal(2);
    await untilAllHave([heard], sent.length + 1);
    expect(heard).to.deep.equal([...sent, 'back']);
  });
});
