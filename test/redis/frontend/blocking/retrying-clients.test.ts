/** Blocked clients, with an owner that answers when the test says so. */
import { expect } from 'chai';
import fc from 'fast-check';

import { type Key, key } from '../../../../src/common/ids.ts';
import { RetryingClients } from '../../../../src/redis/frontend/blocking/retrying-clients.ts';
import { type Finding, mayAddElements } from '../../../../src/redis/datatypes/blocking-rule.ts';
import { HandClock } from '../../../support/fakes/hand-clock.ts';

class Scene {
  readonly clock = new HandClock();
  readonly blocked = new RetryingClients(this.clock);
  /** What the owner has: so many elements, or a string. */
  readonly data = new Map<Key, number | 'string'>();
  /** Whether the owner refuses everything. */
  isDown = false;
  /** Questions on their way. A probe is shown with a question mark. */
  readonly asking: { readonly who: string; readonly answer: () => void }[] = [];
  readonly told: string[] = [];
  readonly #clients = new Map<string, object>();

  client(who: string): object {
    const client = this.#clients.get(who) ?? {};
    this.#clients.set(who, client);
    return client;
  }

  wait(who: string, names: string, { timeoutMs = 0, group = 'list' } = {}): void {
    const keys = names.split(' ').map((name) => key(name));
    let last = '';
    const replyTo = (hear: (finding: Finding) => void, only: Key | undefined) => (): void => {
      const found = (only === undefined ? keys : [only]).find((name) => this.data.has(name));
      const finding = this.isDown ? 'refused' : this.#take(found);
      last = finding === 'answer' ? `${found}` : finding;
      hear(finding);
    };
    const isEmpty = (): boolean | undefined =>
      this.isDown ? undefined : !keys.some((name) => this.data.has(name));
    this.blocked.begin({
      client: this.client(who),
      keys,
      group,
      isWokenBy: mayAddElements,
      timeoutMs,
      ask: (hear, only) => void this.asking.push({ who, answer: replyTo(hear, only) }),
      probe: (hear) => void this.asking.push({ who: `${who}?`, answer: () => hear(isEmpty()) }),
      end: (ending) => void this.told.push(`${who} ${ending === 'answered' ? last : ending}`),
    });
  }

  /** These clients come one after the other, and are blocked. */
  block(names: string, ...clients: readonly string[]): void {
    for (const who of clients) {
      this.wait(who, names);
      this.settle();
    }
  }

  /** The owner answers all who ask now, in order. Returns who they were. */
  answer(): string {
    const asking = this.asking.splice(0);
    for (const { answer } of asking) answer();
    return asking.map(({ who }) => who).join(' ');
  }

  /** Goes on until nobody asks. Returns who asked together. */
  settle(): readonly string[] {
    const rounds: string[] = [];
    while (this.asking.length > 0) rounds.push(this.answer());
    return rounds;
  }

  /** The owner gets elements, and this server does not hear of it yet. */
  add(name: string, count = 1): void {
    this.data.set(key(name), Number(this.data.get(key(name)) ?? 0) + count);
  }

  report(name: string, event = 'rpush'): void {
    this.blocked.changed([{ key: key(name), events: [event] }]);
  }

  push(name: string, count = 1): void {
    this.add(name, count);
    this.report(name);
  }

  #take(name: Key | undefined): Finding {
    const count = name && this.data.get(name);
    if (name === undefined || typeof count !== 'number') return count === 'string' ? 'other-type' : 'nothing';
    if (count > 1) this.data.set(name, count - 1);
    else this.data.delete(name);
    return 'answer';
  }
}

const workers = (count: number): string[] => Array.from({ length: count }, (_, place) => `w${place}`);

describe('clients of a list that has elements', () => {
  it('all ask at once', () => {
    const scene = new Scene();
    scene.add('jobs', 10);
    for (const who of ['ann', 'bob', 'cid']) scene.wait(who, 'jobs');
    expect(scene.settle()).to.deep.equal(['ann bob cid']);
    expect([scene.told, scene.blocked.size]).to.deep.equal([['ann jobs', 'bob jobs', 'cid jobs'], 0]);
  });

  it('get one although their time is over before the owner answers', () => {
    const scene = new Scene();
    scene.block('jobs', 'ann');
    scene.add('jobs', 3);
    for (const who of ['bob', 'cid']) scene.wait(who, 'jobs', { timeoutMs: 1 });
    scene.clock.ring();
    scene.clock.ring();
    scene.settle();
    expect(scene.told).to.deep.equal(['ann jobs', 'bob jobs', 'cid jobs']);
  });

  it('do not take what has come for a blocked client, of which this server has not heard yet', () => {
    for (const names of ['jobs', 'jobs mail', 'mail jobs']) {
      const scene = new Scene();
      scene.block('jobs', 'ann', 'bob');
      scene.add('jobs', 2);
      scene.wait('cid', names);
      scene.settle();
      expect([scene.told, scene.blocked.size], names).to.deep.equal([['ann jobs', 'bob jobs'], 1]);
    }
  });

  it('get what another of their keys has, while others are blocked at the first', () => {
    const scene = new Scene();
    scene.block('jobs', 'ann');
    scene.add('mail');
    scene.wait('bob', 'jobs mail');
    scene.settle();
    expect(scene.told).to.deep.equal(['bob mail']);
  });
});

describe('blocked clients', () => {
  it('ask in rounds that double, in their order, until one finds nothing', () => {
    const scene = new Scene();
    scene.block('jobs', ...workers(20));
    scene.report('other');
    scene.report('jobs', 'lpop');
    expect(scene.asking).to.deep.equal([]);
    scene.push('jobs', 5);
    expect(scene.settle()).to.deep.equal(['w0', 'w1 w2', 'w3 w4 w5 w6']);
    scene.push('jobs');
    scene.settle();
    expect(scene.told).to.deep.equal(workers(6).map((who) => `${who} jobs`));
  });

  it('are served in ten rounds if they are a thousand, also with several keys', () => {
    for (const names of ['jobs', 'mail jobs']) {
      const scene = new Scene();
      scene.block(names, ...workers(1_000));
      scene.push('jobs', 1_000);
      expect(scene.settle()).to.have.length(10);
      expect(scene.told).to.deep.equal(workers(1_000).map((who) => `${who} jobs`));
    }
  });

  it('miss nothing that comes while they are told that there is nothing', () => {
    const scene = new Scene();
    scene.wait('ann', 'jobs');
    scene.report('jobs');
    scene.answer();
    scene.add('jobs');
    scene.settle();
    expect(scene.told).to.deep.equal(['ann jobs']);
  });

  it('are told when their time is over, and the owner is not asked for it', () => {
    const scene = new Scene();
    scene.block('jobs', 'ann');
    scene.wait('bob', 'jobs', { timeoutMs: 1_000 });
    expect(scene.settle()).to.deep.equal(['bob?']);
    scene.clock.ring();
    expect([scene.clock.time, scene.told, scene.asking]).to.deep.equal([1_000, ['bob timeout'], []]);
  });

  it('wait for longer than a timer can be set', () => {
    const scene = new Scene();
    scene.wait('ann', 'jobs', { timeoutMs: 2 ** 31 + 5 });
    scene.settle();
    scene.clock.ring();
    expect(scene.told).to.deep.equal([]);
    scene.clock.ring();
    expect([scene.clock.time, scene.told]).to.deep.equal([2 ** 31 + 5, ['ann timeout']]);
  });

  it('get what has come in time, though their time is over before they have asked', () => {
    const scene = new Scene();
    for (const who of workers(6)) scene.wait(who, 'jobs', { timeoutMs: 1_000 });
    scene.settle();
    scene.push('jobs', 2);
    while (scene.clock.timers.length > 0) scene.clock.ring();
    expect(scene.told).to.deep.equal([]);
    scene.settle();
    expect(scene.told).to.deep.equal(
      workers(6).map((who, place) => `${who} ${place < 2 ? 'jobs' : 'timeout'}`),
    );
  });

  it('stay while a partition changes hands', () => {
    const scene = new Scene();
    scene.block('mail jobs', 'ann');
    scene.isDown = true;
    scene.push('jobs', 2);
    scene.wait('bob', 'jobs');
    scene.settle();
    scene.isDown = false;
    while (scene.clock.timers.length > 0) scene.clock.ring();
    scene.settle();
    expect(scene.told).to.deep.equal(['ann jobs', 'bob jobs']);
  });

  it('hear the refusal, and not that there is nothing, if no owner has answered in their time', () => {
    const scene = new Scene();
    scene.isDown = true;
    scene.wait('ann', 'jobs', { timeoutMs: 100 });
    scene.settle();
    scene.clock.ring();
    expect(scene.told).to.deep.equal(['ann refused']);
  });

  it('wait on if a key becomes something else, which is an error for who comes then', () => {
    const scene = new Scene();
    scene.block('jobs mail', 'ann');
    scene.data.set(key('jobs'), 'string');
    scene.wait('bob', 'jobs');
    scene.settle();
    scene.push('mail');
    scene.settle();
    expect(scene.told).to.deep.equal(['bob other-type', 'ann mail']);
  });

  it('of different things at one key do not stand in each other’s way', () => {
    const scene = new Scene();
    scene.block('jobs', 'ann');
    scene.wait('zoe', 'jobs', { group: 'sorted-set' });
    expect(scene.settle()).to.deep.equal(['zoe']);
    scene.report('jobs', 'zadd');
    expect(scene.settle()).to.deep.equal(['ann zoe']);
  });

  it('take nothing once they are dismissed, but get what is on its way', () => {
    const scene = new Scene();
    scene.block('jobs', 'ann', 'bob', 'cid', 'dan');
    scene.push('jobs', 2);
    for (const who of ['ann', 'bob']) scene.blocked.dismiss(scene.client(who));
    scene.blocked.forget(scene.client('cid'));
    scene.settle();
    expect(scene.told).to.deep.equal(['bob dismissed', 'ann jobs', 'dan jobs']);
  });

  it('all ask again if changes may have been missed', () => {
    const scene = new Scene();
    scene.block('jobs', 'ann');
    scene.block('mail', 'bob');
    scene.blocked.wake();
    expect(scene.settle()).to.deep.equal(['ann bob']);
  });

  it('lose no element and leave none lying, in whatever order things happen', () => {
    const name = fc.constantFrom('a', 'b');
    const event = fc.oneof(
      fc.tuple(fc.constant('wait'), fc.constantFrom('a', 'b', 'a b', 'b a'), fc.constantFrom(0, 5)),
      fc.tuple(fc.constant('add'), name, fc.integer({ min: 1, max: 3 })),
      fc.tuple(
        fc.constantFrom('answer', 'answer', 'answer', 'ring', 'report', 'dismiss', 'down'),
        name,
        fc.nat(9),
      ),
    );
    fc.assert(fc.property(fc.array(event, { maxLength: 80, size: 'max' }), attack));
  });
});

function attack(events: readonly (readonly [string, string, number])[]): void {
  const scene = new Scene();
  const wishes: { readonly names: string; readonly timeoutMs: number }[] = [];
  const unreported: string[] = [];
  let added = 0;
  const happenings: Record<string, (names: string, count: number) => unknown> = {
    wait: (names, timeoutMs) => scene.wait(`w${wishes.push({ names, timeoutMs }) - 1}`, names, { timeoutMs }),
    answer: (_, place) => scene.asking.splice(place % scene.asking.length, 1)[0]?.answer(),
    ring: () => scene.clock.timers.length > 0 && scene.clock.ring(),
    report: () => unreported.splice(0, 1).forEach((name) => scene.report(name)),
    dismiss: (_, place) => scene.blocked.dismiss(scene.client(`w${place}`)),
    down: (_, chance) => (scene.isDown = chance < 3),
    add: (name, count) => {
      scene.add(name, count);
      unreported.push(name);
      added += count;
    },
  };
  for (const [what, names, count] of events) happenings[what]?.(names, count);
  scene.isDown = false;
  for (const each of unreported) scene.report(each);
  for (scene.settle(); scene.clock.timers.length > 0; scene.settle()) scene.clock.ring();

  const left = [...scene.data.values()].reduce((sum: number, count) => sum + Number(count), 0);
  expect(scene.told.filter((line) => / [ab]$/.test(line))).to.have.length(added - left);
  const waiting = wishes.filter((_, place) => scene.blocked.isWaiting(scene.client(`w${place}`)));
  expect(scene.told).to.have.length(wishes.length - waiting.length);
  for (const { names, timeoutMs } of waiting) {
    expect(timeoutMs).to.equal(0);
    expect(names.split(' ').filter((each) => scene.data.has(key(each)))).to.deep.equal([]);
  }
}
