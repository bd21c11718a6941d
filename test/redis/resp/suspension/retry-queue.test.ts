import { expect } from 'chai';

import { Failure } from '../../../../src/common/reply.ts';
import { RetryQueue } from '../../../../src/redis/resp/suspension/retry-queue.ts';
import { HandClock } from '../../../support/fakes/hand-clock.ts';

/** When a command that has waited ten seconds is sent again, if the notice comes at `noticeAt`. */
function retriesOf(noticeAt: number, terms = (_: HandClock) => ({})): readonly (number | string)[] {
  const clock = new HandClock();
  const queue = new RetryQueue(clock, { ms: 12_000, error: new Failure('late') });
  const retries = [];
  const retry = { client: {}, since: -10_000, denial: () => undefined, ...terms(clock) };
  queue.add(retry, (error) => retries.push(error?.text ?? clock.now()));
  while (clock.now() < 3_000) {
    clock.advance(5);
    if (clock.now() >= noticeAt) queue.wakeAll();
    clock.advance(0);
  }
  return retries;
}

describe('a command that its owner could not begin', () => {
  it('is sent again at the notice, once', () => {
    expect(retriesOf(105)).to.deep.equal([105]);
  });

  it('is sent again after a tenth of its wait if the notice is lost', () => {
    expect(retriesOf(Infinity)).to.deep.equal([1_000]);
  });

  it('waits for its least pause, and for the end of CLIENT PAUSE', () => {
    expect(retriesOf(100, () => ({ pauseMsMin: 300 }))).to.deep.equal([300]);
    expect(retriesOf(100, (clock) => ({ isPaused: () => clock.now() < 500 }))).to.deep.equal([500]);
  });

  it('may outlast a CLIENT PAUSE that ends after its deadline', () => {
    const terms = (clock) => ({ outlastsPause: true, isPaused: () => clock.now() < 2_500 });
    expect(retriesOf(100, terms)).to.deep.equal([2_500]);
  });

  it('ends at its deadline, or when its client is killed or has disconnected', () => {
    expect(retriesOf(100, () => ({ client: { isClosing: true } }))).to.deep.equal(['late']);
    expect(retriesOf(100, () => ({ isPaused: () => true }))).to.deep.equal(['late']);
    expect(retriesOf(100, () => ({ client: { suspended: { isClosed: true } } }))).to.deep.equal(['late']);
  });
});
