/** Whether a slave is alone, by what it hears. */
import { expect } from 'chai';

import { instant } from '../../../src/common/time.ts';
import { type Connectivity, look } from '../../../src/slave/control/isolation.ts';

const FAILURE_TIMEOUT_MS = 600;
const LOOK_MS = FAILURE_TIMEOUT_MS / 3;

/** What each look finds, from 10,000 on; until then all was well. */
class Watch {
  now = 10_000;
  readonly #connectivity: Connectivity = { lookedAt: instant(this.now), askedAt: undefined };
  answeredAt = this.now;
  heardAt = this.now;

  look(afterMs = LOOK_MS): string {
    this.now += afterMs;
    const [now, answeredAt, heardAt] = [instant(this.now), instant(this.answeredAt), instant(this.heardAt)];
    return look(this.#connectivity, { now, answeredAt, heardAt, failureTimeoutMs: FAILURE_TIMEOUT_MS });
  }
}

describe('a slave that hears nobody', () => {
  it('asks its peers after a window, and is alone half a window later', () => {
    const watch = new Watch();
    const found = Array.from({ length: 6 }, () => watch.look());
    expect(found).to.deep.equal(['connected', 'connected', 'ask', 'ask', 'alone', 'alone']);
  });

  it('is alone no more when somebody is heard', () => {
    const watch = new Watch();
    while (watch.look() !== 'alone');
    watch.heardAt = watch.now + 1;
    expect(watch.look()).to.equal('ask');
    watch.answeredAt = watch.now + 100;
    expect(watch.look()).to.equal('connected');
  });
});

describe('a slave is not alone', () => {
  it('while some of its heartbeats are answered, though it has no peers', () => {
    const watch = new Watch();
    for (let looks = 0; looks < 10; looks += 1) {
      if (looks % 2 === 0) watch.answeredAt = watch.now + 100;
      expect(watch.look()).to.equal('connected');
    }
  });

  it('while the coordination server alone is away, and peers answer when they are asked', () => {
    const watch = new Watch();
    while (watch.look() !== 'ask');
    for (let looks = 0; looks < 10; looks += 1) {
      watch.heardAt = watch.now + 1;
      expect(watch.look()).to.equal('ask');
    }
  });

  it('because it slept itself: what was said meanwhile has not been read', () => {
    const watch = new Watch();
    const found = [watch.look(), watch.look(20_000), watch.look(), watch.look()];
    expect(found).to.deep.equal(['connected', 'ask', 'ask', 'alone']);
  });
});
