/** What servers of a mesh tell each other, and what it costs a client when one of them is slow or gone. */
import { expect } from 'chai';

import type { Message } from '../../../src/common/pubsub.ts';
import { Client, type Server, World } from './mesh-world.ts';

const on = (channel: string): Message => ({
  isShard: false,
  channel: Buffer.from(channel),
  payload: Buffer.from('x'),
});

describe('the mesh', () => {
  let world: World;
  let [a, b]: Server[] = [];

  beforeEach(() => {
    world = new World();
    [a, b] = [world.start(), world.start()];
    world.connect();
  });

  function subscriber(server: Server, ...args: readonly string[]): Client {
    const client = new Client(server).say(...args);
    world.settle();
    return client;
  }

  it('confirms a subscription when the others count it', () => {
    const client = new Client(b).say('SUBSCRIBE', 'news');
    world.settle(a);
    expect(client.isAnswered).to.equal(false);
    world.settle();
    expect([client.isAnswered, a.pubsub.countOf('channel', 'news')]).to.deep.equal([true, 1]);
  });

  it('answers PUBLISH at once, and sends nothing, if no other server has a subscriber', () => {
    subscriber(b, 'SSUBSCRIBE', 'news');
    subscriber(a, 'SUBSCRIBE', 'news');
    expect(new Client(a).say('PUBLISH', 'news', 'x').replies).to.deep.equal([1]);
    expect(a.endTurn()).to.equal(false);
  });

  it('counts a pattern once in PUBSUB NUMPAT, and each of its subscribers in PUBLISH', () => {
    for (const server of [a, b, b]) subscriber(server, 'PSUBSCRIBE', 'n*');
    const client = new Client(a).say('PUBSUB', 'NUMPAT').say('PUBLISH', 'news', 'x');
    world.settle();
    expect(client.replies).to.deep.equal([1, 3]);
  });

  it('sends a burst bit by bit, as it is acknowledged', () => {
    const listener = subscriber(b, 'SUBSCRIBE', 'news');
    for (let count = 0; count < 20; count += 1) new Client(a).say('PUBLISH', 'news', Buffer.alloc(1 << 20));
    world.settle(b);
    expect(world.ends.flatMap(({ frames }) => frames)).to.have.length(8);
    world.settle();
    expect(listener.messages).to.have.length(20);
  });

  it('waits for a server that is busy for five seconds', () => {
    const listener = subscriber(b, 'SUBSCRIBE', 'news');
    const publisher = new Client(a).say('PUBLISH', 'news', 'x');
    world.pass(5_000, b);
    expect(publisher.replies).to.deep.equal([]);
    world.settle();
    expect([publisher.replies, listener.messages, listener.isCutOff]).to.deep.equal([[1], ['x'], false]);
  });

  it('waits for two minutes at most while the cluster says that a server is busy', () => {
    subscriber(b, 'SUBSCRIBE', 'news');
    const publisher = new Client(a).say('PUBLISH', 'news', 'x');
    a.busy.add(b.name);
    world.pass(119_000, b);
    expect(publisher.replies).to.deep.equal([]);
    world.pass(2_000, b);
    expect(publisher.replies).to.deep.equal([0]);
  });

  it('does not count the subscribers of a server that dies, and keeps its own', () => {
    subscriber(b, 'SUBSCRIBE', 'news');
    const listener = subscriber(a, 'SUBSCRIBE', 'news');
    b.isAlive = false;
    const publisher = new Client(a).say('PUBLISH', 'news', 'x');
    world.inform(a, 10_000);
    world.start();
    world.connect();
    expect([publisher.replies, listener.isCutOff]).to.deep.equal([[1], false]);
  });

  it('cuts off only those who have missed something when a dropped server is back', () => {
    const listeners = ['news', 'sport'].map((name) => subscriber(b, 'SUBSCRIBE', name));
    new Client(a).say('PUBLISH', 'sport', 'before');
    world.settle();
    world.breakLinks();
    world.pass(11_000);
    expect(new Client(a).say('PUBLISH', 'news', 'x').replies).to.deep.equal([0]);
    world.connect();
    expect(listeners.map(({ isCutOff }) => isCutOff)).to.deep.equal([true, false]);
  });

  it('cuts off all of them if there were too many channels to remember', () => {
    const listener = subscriber(b, 'SUBSCRIBE', 'news');
    world.breakLinks();
    world.pass(11_000);
    for (let count = 0; count < 10_000; count += 1) new Client(a).say('PUBLISH', `${count}`, 'x');
    world.connect();
    expect(listener.isCutOff).to.equal(true);
  });

  it('cuts off the subscribers of a message that will never be sent', () => {
    const listeners = [
      subscriber(a, 'PSUBSCRIBE', 'n*'),
      ...['news', 'sport'].map((name) => subscriber(b, 'SUBSCRIBE', name)),
    ];
    a.pubsub.mesh.missed([on('news')]);
    world.settle();
    expect(listeners.map(({ isCutOff }) => isCutOff)).to.deep.equal([true, true, false]);
  });

  it('cuts off the subscribers of what a server has announced and not settled when it dies', () => {
    const listeners = ['news', 'sport'].map((name) => subscriber(b, 'SUBSCRIBE', name));
    a.pubsub.mesh.announce([on('sport')])();
    a.pubsub.mesh.announce([on('news')]);
    a.pubsub.mesh.flush();
    a.isAlive = false;
    world.settle();
    world.inform(b, 10_000);
    expect(listeners.map(({ isCutOff }) => isCutOff)).to.deep.equal([true, false]);
  });

  it('shares scripts, also with a server that starts later, and forgets them everywhere', () => {
    const sha = a.scriptCache.load(Buffer.from('return 42')) as string;
    world.start();
    world.connect();
    expect(world.servers.map(({ scriptCache }) => scriptCache.has(sha))).to.deep.equal([true, true, true]);
    b.scriptCache.flush();
    world.settle();
    expect(world.servers.map(({ scriptCache }) => scriptCache.has(sha))).to.deep.equal([false, false, false]);
  });

  it('agrees on the events about keys when two servers set them at once', () => {
    for (const [server, value] of [
      [a, 'Ex'],
      [b, 'Kg'],
    ] as const) {
      server.settings.set(['notify-keyspace-events', value].map((arg) => Buffer.from(arg)));
    }
    world.start();
    world.connect();
    expect(world.servers.map(({ settings }) => settings.wantedEvents)).to.deep.equal(['xE', 'xE', 'xE']);
  });

  it('shares every setting, also with a server that starts later', () => {
    const args = ['slowlog-max-len', '5', 'client-output-buffer-limit', 'normal 9 0 0', 'hz', '20'];
    a.settings.set(args.map((arg) => Buffer.from(arg)));
    const { settings } = world.start();
    world.connect();
    const { slowLog, clients } = settings.tuning;
    expect([slowLog.entriesMax, clients.normal.hardBytes, settings.shownOf('hz')]).to.deep.equal([
      5,
      9,
      '20',
    ]);
  });

  it('takes the later value of a setting, wherever it is set', () => {
    for (const [server, value] of [
      [a, '30'],
      [b, '20'],
    ] as const) {
      server.settings.set(['hz', value].map((arg) => Buffer.from(arg)));
      world.settle();
    }
    expect(world.servers.map(({ settings }) => settings.shownOf('hz'))).to.deep.equal(['20', '20']);
  });

  it('keeps the last value of a setting when a server returns that has counted more changes', () => {
    world.breakLinks();
    for (const value of ['30', '40', '50']) a.settings.set(['hz', value].map((arg) => Buffer.from(arg)));
    b.wallMs = 1_000;
    b.settings.set(['hz', '20'].map((arg) => Buffer.from(arg)));
    world.connect();
    expect(world.servers.map(({ settings }) => settings.shownOf('hz'))).to.deep.equal(['20', '20']);
  });

  it('tells a server that starts with an old password in its file of the one that was set', () => {
    const late = world.start();
    [a.wallMs, late.wallMs] = [1_000, 2_000];
    a.settings.passwords.areShared = late.settings.passwords.areShared = true;
    a.settings.notePassword('new');
    late.settings.notePassword('old', 'file');
    world.connect();
    const accounts = { users: new Map([['default', { passwords: ['new'] }]]), passwords: { hash: String } };
    expect(late.settings.passwords.inForceFor(accounts)).to.equal('new');
  });

  it('passes on a setting whose server dies before it has told everybody', () => {
    const c = world.start();
    world.connect();
    a.settings.set(['hz', '20'].map((arg) => Buffer.from(arg)));
    world.settle(c);
    a.isAlive = false;
    world.breakLinks();
    world.connect();
    expect(world.living.map(({ settings }) => settings.shownOf('hz'))).to.deep.equal(['20', '20']);
  });

  it('tells a server that starts later which scripts were loaded', () => {
    a.scriptCache.load(Buffer.from('return 42'));
    a.scriptCache.note(Buffer.from('return 43'));
    const { scriptCache } = world.start();
    world.connect();
    expect(scriptCache.newest(Infinity).map(({ isLoaded }) => isLoaded)).to.deep.equal([false, true]);
  });

  it('is starting until it has the subscriptions of all servers on its list', () => {
    const late = world.start();
    let isListKnown = false;
    late.pubsub.expectPeers(() => isListKnown);
    isListKnown = true;
    world.inform(late, 10_000);
    world.dial(late, a);
    world.settle();
    expect(late.pubsub.isStarting).to.equal(true);
    late.pubsub.mesh.refused(b.name);
    expect(late.pubsub.isStarting).to.equal(false);
  });
});
