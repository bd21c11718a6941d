import { expect } from 'chai';

import { type Key, keyIn, slaveId } from '../../src/common/ids.ts';
import type { Reply } from '../../src/common/reply.ts';
import { ChangeFeed } from '../../src/gateway/change-feed.ts';
import { decodeReply } from '../../src/redis/resp/scanner.ts';
import { ChangeListeners } from '../../src/slave/serving/notifications/change-listeners.ts';

const SLAVE = slaveId('s1');
const [A, B] = ['a', 'b'] as Key[];

/** A gateway and one slave. Commands reach the slave at `deliver`. */
class Scene {
  readonly blocked: Key[] = [];
  readonly woken: Key[] = [];
  readonly reported: Key[] = [];
  readonly listeners = new ChangeListeners();
  readonly #sent: Buffer[][] = [];
  readonly #link = { push: (bytes: Buffer) => this.#answer(decodeReply(bytes)) };
  readonly feed = new ChangeFeed(
    { send: (_, command) => void this.#sent.push(decodeReply(command) as Buffer[]), after: () => undefined },
    {
      changed: (changes) => void this.reported.push(...changes.map(({ key }) => key)),
      missed: () => undefined,
      wake: (keys) => void this.woken.push(...keys),
      blockedKeys: () => this.blocked,
    },
    'gateway',
  );

  constructor() {
    this.feed.opened(SLAVE);
  }

  deliver(): void {
    for (let args = this.#sent.shift(); args !== undefined; args = this.#sent.shift()) {
      const [, name, ...rest] = args;
      if (`${name}` === 'CHANGES') this.#answer(this.listeners.listen(this.#link, rest));
      else this.#answer(this.listeners.subscribe(this.#link, rest));
    }
  }

  /** Returns those of which the gateway hears. */
  change(...keys: Key[]): Key[] {
    this.deliver();
    this.listeners.tell(keys.map((key) => ({ key, events: ['lpush'] })));
    return this.reported.splice(0);
  }

  #answer(reply: Reply): void {
    expect(this.feed.hear(SLAVE, reply)).to.equal(true);
  }
}

describe('the feed of changed keys', () => {
  it('has only the keys of blocked clients, in their databases', () => {
    const scene = new Scene();
    scene.feed.subscribe([keyIn(3, A)]);
    expect(scene.change(A, keyIn(3, A), keyIn(3, B))).to.deep.equal([keyIn(3, A)]);
    scene.feed.unsubscribe();
    expect(scene.change(keyIn(3, A))).to.deep.equal([]);
    expect(scene.listeners.wantSome).to.equal(false);
  });

  it('wakes a key when the subscription is confirmed, since it may have changed before', () => {
    const scene = new Scene();
    scene.feed.subscribe([A]);
    expect(scene.woken).to.deep.equal([]);
    scene.deliver();
    scene.feed.subscribe([A]);
    scene.deliver();
    expect(scene.woken).to.deep.equal([A]);
  });

  it('wakes keys when a connection breaks, and again when the next has confirmed them', () => {
    const scene = new Scene();
    scene.feed.subscribe([A]);
    scene.deliver();
    scene.feed.closed(SLAVE);
    scene.feed.opened(SLAVE);
    scene.deliver();
    expect(scene.woken).to.deep.equal([A, A, A]);
  });

  it('has each change once while all are wanted', () => {
    const scene = new Scene();
    scene.feed.subscribe([A]);
    scene.feed.listen(() => undefined);
    expect(scene.change(A, B)).to.deep.equal([A, B]);
    scene.feed.stopListening();
    expect(scene.change(A, B)).to.deep.equal([A]);
  });

  it('forgets keys on which nobody is blocked any more when there are many', () => {
    const scene = new Scene();
    scene.feed.subscribe([A, B]);
    scene.blocked.push(B);
    for (let count = 0; count < 5_000; count += 1) scene.feed.subscribe([`reply:${count}` as Key]);
    expect(scene.change(A, B)).to.deep.equal([B]);
  });
});
