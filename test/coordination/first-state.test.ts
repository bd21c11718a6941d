import { expect } from 'chai';

import { slaveId } from '../../src/common/ids.ts';
import { after } from '../../src/common/time.ts';
import { init } from '../../src/coordination/first-state.ts';
import { step } from '../../src/coordination/health/heartbeat-tally.ts';
import { running } from '../support/fakes/coordinator-bench.ts';

describe('a coordinator that takes over from a silent leader', () => {
  it('gives the slave in that process one window, and the others two', () => {
    const { metadata, state, settings } = running('ab');
    const { tally } = init({ ...metadata, silent: slaveId('a') }, state);
    const deadAfter = (windows: number): readonly string[] => {
      const now = after(state.now, windows * settings.failureTimeoutMs);
      step(tally, { kind: 'tick', now });
      return step(tally, { kind: 'socket-read', now }).flatMap((one) =>
        one.kind === 'dead' ? [one.slave] : [],
      );
    };
    expect([deadAfter(0.9), deadAfter(1), deadAfter(2)]).to.deep.equal([[], ['a'], ['b']]);
  });

  it('marks its address as a name in its first event', () => {
    const { metadata, state } = running('ab');
    const { chronicle } = init({ ...metadata, server: 'coordination server a:16379' }, state);
    expect(chronicle.events.at(-1)?.parts).to.deep.include({
      text: 'coordination server a:16379',
      isName: true,
    });
  });
});
