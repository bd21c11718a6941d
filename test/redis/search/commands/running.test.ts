import { expect } from 'chai';

import { prng } from '../../../../src/common/util/prng.ts';
import { runJob } from '../../../../src/redis/search/commands/running.ts';
import { SearchState } from '../../../../src/redis/search/commands/search-state.ts';
import { MemoryAccount } from '../../../../src/common/memory/account.ts';

describe('the pacing of searches', () => {
  const random = prng(1);
  let nowMs: number;
  let state: SearchState;

  beforeEach(() => {
    nowMs = 0;
    state = new SearchState({ clock: () => nowMs, sliceSteps: Infinity });
  });

  function* workOf(ms: number) {
    for (const end = nowMs + ms; nowMs < end; yield) nowMs += 0.1;
    return 'result';
  }

  const start = (ms: number) =>
    runJob(
      { step: { token: 'a', progress: '' }, host: { state }, writeSet: { random } },
      { work: workOf(ms), deadline: Infinity, preserve: () => undefined, close: () => undefined },
    );

  it('does not pause an ordinary query, however many long ones are running', () => {
    while (!state.jobs.isFull) {
      start(100);
      expect(start(0.7), `beside ${state.jobs.size}`).to.equal('result');
    }
  });

  it('keeps a cursor open while a read takes longer than its MAXIDLE', () => {
    const { cursors, pool } = state;
    const rows = { length: 9, page: () => workOf(100) };
    const opening = { schema: { name: 'jobs' }, rows, count: 1, maxIdleMs: 50 };
    const id = cursors.open(opening, new MemoryAccount(pool), random);
    for (const attempt of ['first', 'repeated']) {
      const read = cursors.read(cursors.get(id), 'a');
      let step = read.next();
      for (; !step.done; step = read.next()) cursors.forgetIdle();
      expect(step.value, attempt).to.deep.equal(['result', id]);
    }
  });
});
