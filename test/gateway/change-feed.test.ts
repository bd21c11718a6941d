import { expect } from 'chai';

import { type Key, slaveId } from '../../src/common/ids.ts';
import type { Reply } from '../../src/common/reply.ts';
import { ChangeFeed } from '../../src/gateway/change-feed.ts';
import { decodeReply } from '../../src/redis/resp/scanner.ts';
import { ChangeListeners } from '../../src/slave/serving/notifications/change-listeners.ts';

const SLAVE = slaveId('s1');
const [A, B] = ['a', 'b'] as Key[];

/** A gateway and one slave. Commands reach the slave at `deliver`. */
class Scene {
  readonly reported: Key[] = [];
  readonly listeners = new ChangeListeners();
  readonly #sent: Buffer[][] = [];
  readonly #link = { push: (bytes: Buffer) => this.#answer(decodeReply(bytes)) };
  readonly feed = new ChangeFeed(
    { send: (_, command) => void this.#sent.push(decodeReply(command) as Buffer[]), after: () => undefined },
    {
      changed: (changes) => void this.reported.push(...changes.map(({ key }) => key)),
      missed: () => undefined,
    },
    'gateway',
  );

  constructor() {
    this.feed.opened(SLAVE);
  }

  deliver(): void {
    for (let args = this.#sent.shift(); args !== undefined; args = this.#sent.shift()) {
      this.#answer(this.listeners.listen(this.#link, args.slice(2)));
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
  it('has all changes while they are wanted, and none before or after', () => {
    const scene = new Scene();
    expect(scene.change(A)).to.deep.equal([]);
    scene.feed.listen(() => undefined);
    expect(scene.change(A, B)).to.deep.equal([A, B]);
    scene.feed.stopListening();
    expect(scene.change(A, B)).to.deep.equal([]);
  });
});
