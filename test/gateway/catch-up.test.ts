/** Waiting for what slaves have reported. */
import { expect } from 'chai';

import { slaveId } from '../../src/common/ids.ts';
import { CatchUp } from '../../src/gateway/catch-up.ts';

const [A, B] = [slaveId('a'), slaveId('b')];

describe('catching up', () => {
  let pings: string[];
  let done: string[];
  let timers: (() => void)[];
  let catchUp: CatchUp;

  const wait = (name: string, ...slaves: readonly (typeof A)[]): boolean =>
    catchUp.with(slaves, () => done.push(name));

  beforeEach(() => {
    [pings, done, timers] = [[], [], []];
    catchUp = new CatchUp({ ping: (slave) => pings.push(slave), after: (_, then) => timers.push(then) });
  });

  it('waits for a PING that is sent after it has begun', () => {
    wait('first', A);
    wait('second', A);
    wait('third', A);
    catchUp.answered(A);
    expect([pings, done]).to.deep.equal([['a', 'a'], ['first']]);
    catchUp.answered(A);
    expect([pings.length, done]).to.deep.equal([2, ['first', 'second', 'third']]);
  });

  it('waits for every slave whose link is open', () => {
    wait('both', A, B);
    catchUp.answered(A);
    expect(done).to.deep.equal([]);
    catchUp.closed(B);
    expect(done).to.deep.equal(['both']);
  });

  it('gives up a silent slave until it answers', () => {
    wait('first', A);
    timers.shift()?.();
    expect([done, wait('second', A)]).to.deep.equal([['first'], true]);
    catchUp.answered(A);
    expect([done, wait('third', A)]).to.deep.equal([['first'], false]);
  });
});
