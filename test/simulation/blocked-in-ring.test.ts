/** Clients that block on keys of several partitions stand in the owners' queues, and are woken in their turn (Y10). */
import { expect } from 'chai';

import { CLAIM_MS_MAX } from '../../src/slave/owner-state/claim.ts';
import { waitersOf } from '../../src/slave/replication/role.ts';
import { Talker } from './one-redis.ts';
import { firstReaching } from './situations.ts';
import { Ring } from './transactions/ring.ts';

const NAMES = [...'abcdefghijklmnop'];

/** A calm ring with two gateways. In commands and replies, `high` and `low` stand for keys of different owners. */
class Scene {
  readonly ring: Ring;
  readonly #names: { readonly high: string; readonly low: string };

  constructor() {
    [this.ring, this.#names] = firstReaching('two owners', (seed) => {
      const ring = new Ring(seed, 'successor', { hasGatewaysInSlaves: false, requestTimeoutMs: 3_000 });
      ring.open();
      const low = NAMES.find((key) => ring.membersOf(key)[0] !== ring.conductor);
      const high = NAMES.find((key) => ring.membersOf(key)[0] === ring.conductor);
      return low && high ? ([ring, { high, low }] as const) : undefined;
    });
  }

  get ownerOfLow() {
    return this.ring.membersOf(this.#names.low)[0];
  }

  get waitersAtLow(): number {
    return waitersOf(this.ownerOfLow.state.replicas[this.ring.partitionOf(this.#names.low)])?.all.size ?? 0;
  }

  /** The gateways' jobs and the log entries, which a waiting client must not cause. */
  get work(): readonly number[] {
    const jobs = this.ring.gateways.map((gateway) => gateway.jobs);
    return [
      ...jobs,
      ...this.ring.slaves.flatMap(({ state }) => state.replicas.map((one) => one?.log.end.seq)),
    ];
  }

  send(gateway: number, ...lines: readonly string[]): Talker {
    const client = new Talker(undefined, this.ring.gateways[gateway]);
    client.send(...lines.map((line) => line.replace(/\b(high|low)\b/g, (name) => this.#names[name])));
    return client;
  }

  block(gateway: number, line: string): Talker {
    const client = this.send(gateway, line);
    this.ring.pass(50);
    return client;
  }

  /** Pushes, and pauses a gateway before the wake-up reaches it. */
  stallWhenWoken(gateway: number, push: string, ms = 2_000): void {
    const { world, gateways } = this.ring;
    const replica = this.ownerOfLow.state.replicas[this.ring.partitionOf(this.#names.low)];
    this.send(0, push);
    world.runUntil(world.now + 100, () =>
      [...waitersOf(replica).all].some(({ claim }) => claim !== undefined),
    );
    gateways[gateway].process.pause(ms);
  }

  say(...lines: readonly string[]): readonly string[] {
    const client = this.send(0, ...lines);
    this.ring.passUntil('the replies come', () => lines.slice(client.heard.length));
    this.ring.pass(100);
    return client.heard.map((reply) => this.#shown(reply));
  }

  told(...clients: readonly Talker[]): readonly string[] {
    return clients.map(({ heard, bytes }) =>
      heard.length === 0 ? 'waits' : bytes[0][0] === '-' ? bytes[0].split(' ')[0] : this.#shown(heard[0]),
    );
  }

  #shown(reply: unknown): string {
    const { high, low } = this.#names;
    const words = [reply].flat(Infinity);
    return words.map((word) => (word === high ? 'high' : word === low ? 'low' : `${word}`)).join(' ');
  }
}

describe('a client that blocks on several partitions', () => {
  for (const [line, push, take, left, reply] of [
    ['BRPOP high low 2', 'LPUSH low job', 'RPOP low', 'null', 'low job'],
    ['BLMPOP 2 2 high low LEFT COUNT 5', 'RPUSH low x y', 'DEL low', '0', 'low x y'],
    ['BLMOVE low high LEFT LEFT 2', 'LPUSH low job', 'BLPOP low 0.01', 'null', 'job'],
    ['BZPOPMIN high low 2', 'ZADD low 1 m', 'ZPOPMIN low', '', 'low m 1'],
    ['XREAD BLOCK 0 STREAMS high low $ $', 'XADD low 1-1 f v', 'DEL low', '1', 'low 1-1 f v'],
  ])
    it(`gets its element with ${line}, before a later ${take}`, () => {
      const scene = new Scene();
      const client = scene.block(1, line);
      expect(scene.say(push, take)[1]).to.equal(left);
      expect([scene.told(client), scene.waitersAtLow]).to.deep.equal([[reply], 0]);
    });

  it('has its turn among clients of one partition and of other gateways', () => {
    const scene = new Scene();
    const lines = [
      'BLPOP high low 0',
      'BLPOP low 0',
      'BLPOP low high 0',
      'BLMOVE low high LEFT LEFT 0',
      'BLPOP low 0',
    ];
    const clients = lines.map((line, at) => scene.block(at % 2, line));
    scene.say('RPUSH low 1');
    expect(scene.told(...clients)).to.deep.equal(['low 1', 'waits', 'waits', 'waits', 'waits']);
    expect(scene.say('RPUSH low 2 3', 'LPOP low')).to.deep.equal(['2', 'null']);
    expect(scene.told(...clients)).to.deep.equal(['low 1', 'low 2', 'low 3', 'waits', 'waits']);
  });

  it('is served before a later pop, also behind other waiters', () => {
    const scene = new Scene();
    const clients = ['high low', 'low', 'low high'].map((keys) => scene.block(0, `BLPOP ${keys} 0`));
    expect(scene.say('RPUSH low 1 2 3', 'RPOP low')).to.deep.equal(['3', 'null']);
    expect(scene.told(...clients)).to.deep.equal(['low 1', 'low 2', 'low 3']);
  });

  it('is not passed by a newcomer', () => {
    const scene = new Scene();
    const first = scene.block(1, 'BLPOP high low 0');
    scene.stallWhenWoken(1, 'RPUSH low job', 100);
    const second = scene.block(0, 'BLPOP high low 0');
    scene.ring.pass(200);
    expect(scene.told(first, second)).to.deep.equal(['low job', 'waits']);
  });

  it('costs no job and no log entry while it finds nothing', () => {
    const scene = new Scene();
    scene.say('SET high 1', 'DEL high', 'SET low 1', 'DEL low');
    const { work } = scene;
    const clients = Array.from({ length: 20 }, (_, at) =>
      scene.send(at % 2, ...Array(3).fill('BRPOP high low 0.1')),
    );
    scene.ring.pass(500);
    expect(clients.flatMap(({ heard }) => heard)).to.deep.equal(Array(60).fill(null));
    expect([scene.work, scene.waitersAtLow]).to.deep.equal([work, 0]);
  });

  it('is one of as many as there are elements', () => {
    const scene = new Scene();
    const clients = Array.from({ length: 8 }, () => scene.block(1, 'BLPOP high low 0'));
    scene.say('RPUSH low 1 2 3');
    expect(scene.told(...clients).slice(0, 4)).to.deep.equal(['low 1', 'low 2', 'low 3', 'waits']);
    expect(scene.ring.gateways[1].jobs).to.equal(3);
  });

  it('is woken by a round, and takes from its first key that has something', () => {
    const scene = new Scene();
    const clients = [0, 1].map(() => scene.block(1, 'BLPOP high low 0'));
    scene.say('MULTI', 'RPUSH low x', 'RPUSH high y', 'EXEC');
    expect(scene.told(...clients)).to.deep.equal(['high y', 'low x']);
  });

  it('keeps its place if a round has taken the element', () => {
    const scene = new Scene();
    const clients = [1, 0].map((gateway) => scene.block(gateway, 'BLPOP high low 0'));
    scene.stallWhenWoken(1, 'RPUSH low 1', 100);
    expect(scene.say('LMPOP 2 high low LEFT')).to.deep.equal(['low 1']);
    scene.ring.pass(100);
    scene.say('RPUSH low 2');
    expect(scene.told(...clients)).to.deep.equal(['low 2', 'waits']);
  });

  it('keeps a key from others only briefly if its gateway stalls', () => {
    const scene = new Scene();
    scene.block(1, 'BLPOP high low 0');
    scene.stallWhenWoken(1, 'RPUSH low job');
    const popping = scene.send(0, 'LPOP low');
    scene.ring.pass(CLAIM_MS_MAX / 2);
    expect(scene.told(popping)).to.deep.equal(['waits']);
    scene.ring.pass(CLAIM_MS_MAX);
    expect(scene.told(popping)).to.deep.equal(['job']);
  });

  it('leaves the element to the next one if it hangs up when it is woken', () => {
    const scene = new Scene();
    const [first, second] = [1, 0].map((gateway) => scene.block(gateway, 'BLPOP high low 0'));
    scene.stallWhenWoken(1, 'RPUSH low job', 20);
    first.hangUp();
    scene.ring.pass(CLAIM_MS_MAX / 2);
    expect(scene.told(first, second)).to.deep.equal(['waits', 'low job']);
  });

  it('gets an element that is there, however short its timeout', () => {
    const scene = new Scene();
    scene.say('RPUSH low x');
    expect(scene.told(scene.block(1, 'BLPOP high low 0.001'))).to.deep.equal(['low x']);
  });

  it('gets no nil while an element waits for a client that does not come', () => {
    const scene = new Scene();
    scene.block(1, 'BLPOP high low 0');
    scene.stallWhenWoken(1, 'RPUSH low job');
    expect(scene.say('BLPOP high low 0.01')).to.deep.equal(['low job']);
  });

  it('hears of a wrong type at once, but waits on if its key gets one later', () => {
    const scene = new Scene();
    const early = scene.block(1, 'BLPOP high low 0');
    scene.say('SET low text');
    expect(scene.told(early, scene.block(1, 'BLPOP high low 0'))).to.deep.equal(['waits', '-WRONGTYPE']);
  });

  it('waits in its own database', () => {
    const scene = new Scene();
    const client = scene.send(1, 'SELECT 3', 'BLPOP high low 0');
    scene.say('RPUSH low 0');
    expect(scene.say('SELECT 3', 'RPUSH low 3', 'LPOP low').at(-1)).to.equal('null');
    expect(client.heard[1][1]).to.equal('3');
  });

  for (const [fault, cause] of Object.entries({
    'its owner dies': (scene: Scene) => scene.ownerOfLow.crash(),
    'the links to its owner break': (scene: Scene) =>
      scene.ring.gateways.forEach((gateway) => gateway.breakLinks(scene.ownerOfLow)),
    'the conductor dies': (scene: Scene) => scene.ring.conductor.crash(),
  }))
    it(`is served in its turn after ${fault}`, () => {
      const scene = new Scene();
      const clients = [1, 0, 1].map((gateway) => scene.block(gateway, 'BLPOP high low 0'));
      cause(scene);
      scene.ring.pass(6_000);
      scene.say('RPUSH low 1');
      scene.say('RPUSH high 2');
      expect(scene.told(...clients)).to.deep.equal(['low 1', 'high 2', 'waits']);
    });

  it('gets an element whose wake-up is lost with a link', () => {
    const scene = new Scene();
    const client = scene.block(1, 'BLPOP high low 0');
    scene.stallWhenWoken(1, 'RPUSH low job', 1);
    scene.ring.gateways[1].breakLinks(scene.ownerOfLow);
    scene.ring.pass(2_000);
    expect(scene.told(client)).to.deep.equal(['low job']);
  });

  it('gets an element whose owner dies during the wake-up', () => {
    const scene = new Scene();
    const client = scene.block(1, 'BLPOP high low 0');
    scene.stallWhenWoken(1, 'RPUSH low job', 500);
    scene.ring.pass(100);
    scene.ownerOfLow.crash();
    scene.ring.pass(6_000);
    expect(scene.told(client)).to.deep.equal(['low job']);
  });
});

describe('a reader of streams in several partitions', () => {
  const reading = (scene: Scene, ...readers: readonly string[]): readonly Talker[] => {
    for (const group of ['g', 'h'])
      scene.say(`XGROUP CREATE high ${group} $ MKSTREAM`, `XGROUP CREATE low ${group} $ MKSTREAM`);
    return readers.map((reader) => scene.block(1, `XREADGROUP GROUP ${reader} BLOCK 0 STREAMS high low > >`));
  };

  it('gets nothing old for $, and is woken though a reader before it finds nothing', () => {
    const scene = new Scene();
    scene.say('XADD low 1-1 f v', 'XADD low 2-1 f v', 'XDEL low 2-1');
    const clients = ['0 9', '$ $', '0 1-1'].map((ids) =>
      scene.block(1, `XREAD BLOCK 0 STREAMS high low ${ids}`),
    );
    scene.say('XADD low 3-1 f v');
    expect(scene.told(...clients)).to.deep.equal(['waits', 'low 3-1 f v', 'low 3-1 f v']);
  });

  it('waits on while its key is gone or of another type', () => {
    const scene = new Scene();
    const client = scene.block(1, 'XREAD BLOCK 0 STREAMS high low $ $');
    scene.say('SET low 1', 'DEL low', 'XADD low 2-1 f v');
    expect(scene.told(client)).to.deep.equal(['low 2-1 f v']);
  });

  it('takes turns with the consumers of its group, and with no others', () => {
    const scene = new Scene();
    const clients = reading(scene, 'g ann', 'g bob', 'h cid');
    expect(scene.say('XINFO CONSUMERS low g')[0]).to.match(/ann.*bob/);
    scene.say('XADD low 1-1 f v');
    expect(scene.told(...clients)).to.deep.equal(['low 1-1 f v', 'waits', 'low 1-1 f v']);
  });

  it('gets what XGROUP SETID has put before it only with the next entry', () => {
    const scene = new Scene();
    scene.say('XADD low 1-1 f v');
    const [client] = reading(scene, 'g ann');
    scene.say('XGROUP SETID low g 0', 'XGROUP CREATECONSUMER low g bob', 'XACK low g 1-1', 'EXPIRE low 100');
    expect(scene.told(client)).to.deep.equal(['waits']);
    scene.say('XADD low 3-1 f v');
    expect(scene.told(client)).to.deep.equal(['low 1-1 f v 3-1 f v']);
  });

  for (const [line, reply] of [
    ['DEL low', '-NOGROUP'],
    ['XGROUP DESTROY low g', '-NOGROUP'],
    ['SET low 1', '-WRONGTYPE'],
  ])
    it(`ends with ${reply} after ${line}, as do all behind it`, () => {
      const scene = new Scene();
      const clients = reading(scene, 'g ann', 'g bob');
      scene.say(line);
      expect(scene.told(...clients)).to.deep.equal([reply, reply]);
    });

  it('gets an entry with CLAIM when it has become idle, though another one waits before it', () => {
    const scene = new Scene();
    reading(scene, 'g ann', 'g bob');
    scene.say('XADD low 1-1 f v');
    const client = scene.block(0, 'XREADGROUP GROUP g cid BLOCK 0 CLAIM 400 STREAMS high low > >');
    expect(scene.told(client)).to.deep.equal(['waits']);
    scene.ring.pass(500);
    expect(scene.told(client)[0]).to.match(/^low 1-1 f v \d+ 1$/);
  });
});
