import { expect } from 'chai';

import { ConnectionThrottle, PortThrottle } from '../../../../src/common/io/throttle/throttle.ts';

const nextTurn = (): Promise<void> => new Promise((resolve) => setImmediate(resolve));

describe('a throttle', () => {
  let nowMs: number;
  let throttle: PortThrottle;
  let done: string;

  beforeEach(() => {
    [nowMs, done] = [0, ''];
    throttle = new PortThrottle(() => nowMs);
  });

  /** A connection with so many pieces of work, of a millisecond each. */
  function connect(name: string, pieces: number): void {
    let left = pieces;
    const work = (): void => {
      for (; left > 0 && pace.admits(); left -= 1) [nowMs, done] = [nowMs + 1, done + name];
    };
    const pace = new ConnectionThrottle(throttle, work);
    work();
  }

  it('does one slice of work in a turn, and lets connections take turns', async () => {
    connect('a', 5);
    connect('b', 2);
    for (let turns = 0; turns < 3; turns += 1) {
      done += ' ';
      await nextTurn();
    }
    expect(done).to.equal('aa ab ab a');
  });

  it('begins a new slice in each turn, however long the last one is past', async () => {
    connect('a', 1);
    nowMs += 1_000;
    await nextTurn();
    connect('b', 2);
    expect(done).to.equal('abb');
  });

  it('counts what a piece of work leaves to the next tick', async () => {
    for (const name of ['a', 'b'])
      throttle.later(() => process.nextTick(() => ([nowMs, done] = [nowMs + 5, done + name])));
    await nextTurn();
    expect(done).to.equal('a');
  });
});
