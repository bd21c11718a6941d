import { expect } from 'chai';

import { LoadHistory } from '../../src/common/load-history.ts';

/** The loads after each phase has lasted its seconds, with a reading every second. */
function loadsAfter(...phases: readonly (readonly [seconds: number, busy: number])[]) {
  const history = new LoadHistory();
  let atMs = 0;
  let busyMs = 0;
  history.add({ atMs, busyMs, processorMs: 0 });
  for (const [seconds, busy] of phases)
    for (let second = 0; second < seconds; second += 1) {
      atMs += 1_000;
      busyMs += 1_000 * busy;
      history.add({ atMs, busyMs, processorMs: busyMs / 2 });
    }
  return history.loads;
}

describe('the load of a thread', () => {
  it('is unknown after one reading', () => {
    expect(loadsAfter()).to.deep.equal({});
  });

  it('is not sustained while its minute overlaps the start', () => {
    expect(loadsAfter([119, 1])).to.deep.equal({ recent: { busy: 1, processor: 0.5 } });
    expect(loadsAfter([120, 1]).sustained).to.deep.equal({ busy: 1, processor: 0.5 });
  });

  it('shows a burst at once, but hardly in the minute', () => {
    const { recent, sustained } = loadsAfter([200, 0], [6, 1]);
    expect([recent?.busy, sustained?.busy]).to.deep.equal([1, 0.1]);
  });
});
