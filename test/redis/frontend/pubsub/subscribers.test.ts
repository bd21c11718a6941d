/** What clients are sent that they did not ask for, in the words of Redis. */
import { expect } from 'chai';

import {
  asksForChanges,
  Subscribers,
  type Spectator,
} from '../../../../src/redis/frontend/pubsub/subscribers.ts';
import { pubsubAlone } from '../../../../src/redis/frontend/pubsub/alone.ts';
import { checkCommand } from '../../../../src/redis/commands/check.ts';
import type { Key } from '../../../../src/common/ids.ts';
import { Failure, type Reply } from '../../../../src/common/reply.ts';
import { encodeReply } from '../../../../src/redis/resp/writer.ts';
import { HandClock } from '../../../support/fakes/hand-clock.ts';
import { MIB, withMemory } from '../../../support/fakes/hand-memory.ts';
import { fakeSession } from '../../commands/fake-session.ts';

class Connection {
  readonly session: Spectator;
  readonly #heard: string[] = [];

  constructor(id: number, protocol: 2 | 3 = 2, isForReads = false) {
    const hear = (bytes: Buffer): void => {
      this.#heard.push(bytes.toString('latin1').trimEnd().replaceAll('\r\n', ' '));
    };
    this.session = {
      ...fakeSession(id),
      protocol,
      isForReads,
      reply: (reply: Reply) => hear(encodeReply(reply, protocol)),
      replyRaw: hear,
      push: hear,
      pushFirst: hear,
      pushBefore: hear,
    };
  }

  /** Since the last time. */
  heard(): readonly string[] {
    return this.#heard.splice(0);
  }
}

class World {
  wantedEvents: string | undefined = 'AKE';
  readonly subscribers: Subscribers;

  constructor(isNode = false) {
    this.subscribers = new Subscribers({
      nowMs: () => 1_767_225_600_123,
      pubsub: pubsubAlone(new HandClock()),
      wantedEvents: () => this.wantedEvents,
      isNode,
    });
  }

  say({ session }: Connection, ...argv: readonly string[]): void {
    const args = argv.map((arg) => Buffer.from(arg, 'latin1'));
    const checked = checkCommand(args);
    if (checked instanceof Failure) return session.reply(checked);
    this.subscribers.markFor(session, checked.spec, args, false);
    const refusal = this.subscribers.notice(session, checked.spec);
    if (refusal !== undefined) session.reply(refusal);
    else if (checked.spec.kind === 'pubsub') this.subscribers.take(session, checked.spec, args);
  }
}

describe('the subscribers', () => {
  let world: World;
  let anna: Connection;
  let berta: Connection;

  beforeEach(() => {
    world = new World();
    anna = new Connection(1);
    berta = new Connection(2);
  });

  it('hears what is published where it listens', () => {
    world.say(anna, 'SUBSCRIBE', 'news', 'sport');
    expect(anna.heard()).to.deep.equal(['*3 $9 subscribe $4 news :1 *3 $9 subscribe $5 sport :2']);
    world.say(berta, 'PUBLISH', 'news', 'hello');
    expect(berta.heard()).to.deep.equal([':1']);
    expect(anna.heard()).to.deep.equal(['*3 $7 message $4 news $5 hello']);
    world.say(berta, 'PUBLISH', 'weather', 'rain');
    expect(berta.heard()).to.deep.equal([':0']);
    expect(anna.heard()).to.deep.equal([]);
  });

  it('hears what matches a pattern, and twice what matches two ways', () => {
    world.say(anna, 'SUBSCRIBE', 'news');
    world.say(anna, 'PSUBSCRIBE', 'n*');
    expect(anna.heard().at(-1)).to.equal('*3 $10 psubscribe $2 n* :2');
    world.say(berta, 'PUBLISH', 'news', 'hello');
    expect(berta.heard()).to.deep.equal([':2']);
    expect(anna.heard()).to.deep.equal([
      '*3 $7 message $4 news $5 hello',
      '*4 $8 pmessage $2 n* $4 news $5 hello',
    ]);
  });

  it('keeps shard channels apart', () => {
    world.say(anna, 'SUBSCRIBE', 'news');
    world.say(anna, 'SSUBSCRIBE', 'news');
    expect(anna.heard().at(-1)).to.equal('*3 $10 ssubscribe $4 news :1');
    world.say(berta, 'SPUBLISH', 'news', 'hello');
    expect(anna.heard()).to.deep.equal(['*3 $8 smessage $4 news $5 hello']);
  });

  it('is told in the dialect of each', () => {
    const cora = new Connection(3, 3);
    world.say(cora, 'SUBSCRIBE', 'news');
    expect(cora.heard()).to.deep.equal(['>3 $9 subscribe $4 news :1']);
    world.say(anna, 'SUBSCRIBE', 'news');
    anna.heard();
    world.say(berta, 'PUBLISH', 'news', 'hello');
    expect(cora.heard()).to.deep.equal(['>3 $7 message $4 news $5 hello']);
    expect(anna.heard()).to.deep.equal(['*3 $7 message $4 news $5 hello']);
  });

  it('hears nothing more of what it has left', () => {
    world.say(anna, 'SUBSCRIBE', 'a', 'b');
    anna.heard();
    world.say(anna, 'UNSUBSCRIBE', 'a');
    expect(anna.heard()).to.deep.equal(['*3 $11 unsubscribe $1 a :1']);
    world.say(anna, 'UNSUBSCRIBE');
    expect(anna.heard()).to.deep.equal(['*3 $11 unsubscribe $1 b :0']);
    world.say(anna, 'UNSUBSCRIBE');
    expect(anna.heard()).to.deep.equal(['*3 $11 unsubscribe $-1 :0']);
    world.say(berta, 'PUBLISH', 'a', 'hello');
    expect(berta.heard()).to.deep.equal([':0']);
  });

  it('says little while it listens in RESP2, and all that it wants in RESP3', () => {
    const cora = new Connection(3, 3);
    for (const client of [anna, cora]) {
      world.say(client, 'SUBSCRIBE', 'news');
      client.heard();
      world.say(client, 'GET', 'key');
    }
    expect(anna.heard()).to.deep.equal([
      "-ERR Can't execute 'get': only (P|S)SUBSCRIBE / (P|S)UNSUBSCRIBE / PING / QUIT / RESET are allowed in this context",
    ]);
    expect(cora.heard()).to.deep.equal([]);
    world.say(anna, 'RESET');
    world.say(anna, 'GET', 'key');
    expect(anna.heard()).to.deep.equal([]);
  });

  it('can be counted', () => {
    world.say(anna, 'SUBSCRIBE', 'news', 'sport');
    world.say(berta, 'SUBSCRIBE', 'news');
    world.say(berta, 'PSUBSCRIBE', '*');
    world.say(berta, 'SSUBSCRIBE', 'shard');
    const cora = new Connection(3);
    for (const args of [
      ['CHANNELS'],
      ['CHANNELS', 's*'],
      ['NUMSUB', 'news', 'none'],
      ['NUMPAT'],
      ['SHARDCHANNELS'],
      ['SHARDNUMSUB', 'shard'],
    ])
      world.say(cora, 'PUBSUB', ...args);
    expect(cora.heard()).to.deep.equal([
      '*2 $4 news $5 sport',
      '*1 $5 sport',
      '*4 $4 news :2 $4 none :0',
      ':1',
      '*1 $5 shard',
      '*2 $5 shard :1',
    ]);
    world.subscribers.forget(berta.session);
    world.say(cora, 'PUBSUB', 'NUMSUB', 'news');
    expect(cora.heard()).to.deep.equal(['*2 $4 news :1']);
  });

  it("is counted only at its own one of a slave's two ports", () => {
    const slave = new World(true);
    const reader = new Connection(3, 2, true);
    slave.say(anna, 'SUBSCRIBE', 'news', 'sport');
    slave.say(reader, 'SUBSCRIBE', 'news');
    slave.say(reader, 'PSUBSCRIBE', '*');
    const countsAt = (isForReads: boolean): readonly string[] => {
      const asker = new Connection(4, 2, isForReads);
      for (const args of [['CHANNELS'], ['NUMSUB', 'news'], ['NUMPAT']]) slave.say(asker, 'PUBSUB', ...args);
      return asker.heard();
    };
    expect(countsAt(false)).to.deep.equal(['*2 $4 news $5 sport', '*2 $4 news :1', ':0']);
    expect(countsAt(true)).to.deep.equal(['*1 $4 news', '*2 $4 news :1', ':1']);
    slave.subscribers.forget(reader.session);
    expect(countsAt(true)).to.deep.equal(['*0', '*2 $4 news :0', ':0']);
    expect(countsAt(false)[1]).to.equal('*2 $4 news :1');
  });

  it('hears what becomes of keys wherever a pattern lets it', () => {
    const tell = (...patterns: readonly string[]): boolean => {
      const cora = new Connection(3);
      world.say(cora, 'PSUBSCRIBE', ...patterns);
      const { wantsChanges } = world.subscribers;
      cora.heard();
      world.subscribers.changed([{ key: 'colour' as Key, events: ['set'] }]); // Plain letters.
      expect(cora.heard().length > 0, patterns.join(' ')).to.equal(wantsChanges);
      world.subscribers.forget(cora.session);
      return wantsChanges;
    };
    for (const pattern of ['*', '_*', '*:colour', '__key*:set', '??key[es]*', '\\__keyspace@0__:c*'])
      expect(tell(pattern), pattern).to.equal(true);
    for (const pattern of ['news*', '?', '__keyspac:*', '[^_]*', ''])
      expect(tell(pattern), pattern).to.equal(false);
    world.say(anna, 'SSUBSCRIBE', '__keyevent@0__:set');
    world.say(anna, 'SUBSCRIBE', '*');
    expect(world.subscribers.wantsChanges).to.equal(false);
  });

  it('hears of keys only by names that begin with __key, until the events are set', () => {
    world.wantedEvents = undefined;
    world.say(anna, 'PSUBSCRIBE', '*', '__*', '__ke?*', '*:colour');
    world.say(berta, 'PSUBSCRIBE', '__key*');
    world.say(berta, 'SUBSCRIBE', '__keyevent@0__:set');
    for (const client of [anna, berta]) client.heard();
    world.subscribers.changed([{ key: 'colour' as Key, events: ['set'] }]); // Plain letters.
    expect([anna.heard().length, berta.heard().length]).to.deep.equal([0, 3]);
  });

  it('hears only of the events that are set, in the channels that are set', () => {
    const heardWith = (wantedEvents: string): readonly string[] => {
      world.wantedEvents = wantedEvents;
      const events = ['set', 'expire', 'expired', 'lpush', 'sadd', 'hset', 'zadd', 'xadd', 'rename_to'];
      world.subscribers.changed([{ key: 'k' as Key, events }]); // A plain letter.
      return anna
        .heard()
        .map((message) => message.replace(/^.*__key(.*)@0__:(\S+) \$\d+ (\S+)$/, '$1 $2 $3'));
    };
    world.say(anna, 'PSUBSCRIBE', '*');
    anna.heard();
    expect(heardWith('xE')).to.deep.equal(['event expired k']);
    expect(heardWith('g$K')).to.deep.equal(['space k set', 'space k expire', 'space k rename_to']);
    expect(heardWith('tKE')).to.deep.equal(['space k xadd', 'event xadd k']);
    expect(heardWith('lshzE')).to.have.length(4);
    expect(heardWith('AK')).to.have.length(9);
    for (const nothing of ['', 'A', 'KE']) expect(heardWith(nothing), nothing).to.deep.equal([]);
  });

  it('hears of new keys and of misses only if these are set by name', () => {
    world.say(anna, 'PSUBSCRIBE', '__keyevent*');
    const countWith = (wantedEvents: string | undefined): number => {
      world.wantedEvents = wantedEvents;
      anna.heard();
      world.subscribers.changed([{ key: 'k' as Key, events: ['new', 'keymiss'] }]); // A plain letter.
      return anna.heard().length;
    };
    expect([undefined, 'AE', 'gE', 'nE', 'Em', 'AnEm'].map(countWith)).to.deep.equal([0, 0, 0, 1, 1, 2]);
  });

  it('is told of what it has read when the owner has changed it, and again by copies only if it may read there', () => {
    const key = 'colour' as Key; // Plain letters.
    const cora = new Connection(3, 3);
    const everything = new Connection(4, 3);
    const follow = (client: Connection, ...options: readonly string[]): void =>
      void world.subscribers.tracking.trackingClients.follow(
        ['CLIENT', 'TRACKING', 'ON', ...options].map((arg) => Buffer.from(arg)),
        client.session,
        () => undefined,
      );
    follow(cora);
    follow(everything, 'BCAST');
    const toldBy = (events: readonly string[], areFollowersRead: boolean): readonly number[] => {
      world.say(cora, 'GET', key);
      world.subscribers.changed([{ key, events }], { source: '', areFollowersRead });
      return [cora.heard().length, everything.heard().length];
    };
    expect(toldBy(['set'], false)).to.deep.equal([1, 1]);
    expect(toldBy([], false), 'a copy, where nobody reads').to.deep.equal([0, 0]);
    expect(toldBy(['set'], false), 'still known as a reader').to.deep.equal([1, 1]);
    expect(toldBy([], true), 'a copy, where it may have read').to.deep.equal([1, 1]);
  });

  it('has changes told before it is answered, where it listens for them', () => {
    const asks = (line: string): boolean => {
      const args = line.split(' ').map((arg) => Buffer.from(arg));
      const checked = checkCommand(args);
      return !(checked instanceof Failure) && asksForChanges(checked.spec, args);
    };
    for (const line of ['PSUBSCRIBE *', 'SUBSCRIBE a __keyevent@0__:set', 'CLIENT TRACKING ON'])
      expect(asks(line), line).to.equal(true);
    for (const line of [
      'SUBSCRIBE *',
      'PSUBSCRIBE news*',
      'CLIENT TRACKING OFF',
      'SSUBSCRIBE *',
      'GET __key',
    ])
      expect(asks(line), line).to.equal(false);
  });

  it('listens to any number of channels', () => {
    world.say(anna, 'SUBSCRIBE', ...Array.from({ length: 65_536 }, (_, index) => `${index}`));
    world.say(anna, 'SUBSCRIBE', 'a');
    expect(anna.heard().at(-1)).to.equal('*3 $9 subscribe $1 a :65537');
  });

  it('is refused further channels, and keeps its own, when the memory is full', () => {
    world.say(anna, 'SUBSCRIBE', ...Array.from({ length: 100 }, (_, index) => `${index}`));
    withMemory((memory) => {
      memory.liveHeapBytes = 400 * MIB;
      world.say(anna, 'SUBSCRIBE', 'a');
    });
    expect(anna.heard().at(-1)).to.match(/^-LIMIT /);
    expect(anna.session.subscriptions).to.equal(100);
  });
});
