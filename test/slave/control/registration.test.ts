/** Where a slave stands: what it registers with, whether it is alone, and whether it leaves. */
import { expect } from 'chai';

import { epoch } from '../../../src/common/ids.ts';
import { instant } from '../../../src/common/time.ts';
import {
  hasOthers,
  holdsAnyLease,
  type Particulars,
  registrationOf,
} from '../../../src/slave/control/registration.ts';
import { hardStatesOf } from '../../../src/slave/state.ts';
import { cluster, configuration, P, SlaveBench, storeOf } from '../../support/fakes/slave-bench.ts';

const PARTICULARS: Particulars = {
  clusterId: undefined,
  boot: { count: 1, nonce: 'a.1' },
  kernelBoot: 'k',
  isSameKernelBoot: true,
  durability: 'fsync',
  host: 'host',
  port: 1,
  peerPort: 2,
  readPort: 4,
  pid: 3,
};

describe('a registration', () => {
  it('tells the highest epoch that was persisted, and every configuration that was adopted', () => {
    const [a] = cluster(configuration(3, 'ab'), {}, 'ab') as [SlaveBench, SlaveBench];
    a.fence(9);
    expect(registrationOf(a.state, PARTICULARS)).to.deep.include({
      kind: 'register',
      slave: 'a',
      store: storeOf('a'),
      epoch: 9,
      port: 1,
      adopted: [{ partition: P, configuration: configuration(3, 'ab'), committed: 0 }],
    });
    expect(hardStatesOf(a.state).epoch).to.equal(9);
  });

  it('of a new store tells nothing', () => {
    expect(registrationOf(new SlaveBench('a').state, PARTICULARS)).to.deep.include({ epoch: 0, adopted: [] });
  });
});

describe('a slave that holds no promise from anybody', () => {
  it('is alone, unless it shares nothing', () => {
    const [a] = cluster(configuration(3, 'ab'), {}, 'ab') as [SlaveBench, SlaveBench];
    expect(holdsAnyLease(a.state, instant(a.now))).to.equal(true);
    expect(holdsAnyLease(a.state, instant(a.now + 1_000))).to.equal(false);
    expect(holdsAnyLease(new SlaveBench('c').state, instant(0))).to.equal(true);
  });
});

describe('a slave has others beside it', () => {
  const known = (stage: 'alive' | 'dead'): SlaveBench => {
    const [a] = cluster(configuration(3, 'ab'), {}, 'ab') as [SlaveBench, SlaveBench];
    const { view } = a.state;
    const slaves = [...(view?.slaves.values() ?? [])].map((record) => ({ ...record, stage }));
    if (view !== undefined)
      a.state.view = { ...view, slaves: new Map(slaves.map((record) => [record.id, record])) };
    return a;
  };

  it('if the view has one that is not dead', () => {
    expect(hasOthers(known('alive').state)).to.equal(true);
    expect(hasOthers(known('dead').state)).to.equal(false);
    expect(hasOthers(new SlaveBench('c').state)).to.equal(false);
  });
});

const NEVER = { epoch: epoch(0), members: [], ownerNonce: '' };

describe('a slave that is to leave', () => {
  const isLeaving = (bench: SlaveBench): boolean => registrationOf(bench.state, PARTICULARS).isLeaving;

  function registered(): SlaveBench {
    const bench = new SlaveBench('a');
    bench.register(NEVER);
    bench.effects = [];
    return bench;
  }

  it('of its own asks to hand over, once', () => {
    const bench = registered();
    expect(isLeaving(bench)).to.equal(false);
    bench.feed({ kind: 'leave' });
    bench.feed({ kind: 'leave' });
    expect(bench.told).to.deep.equal([{ kind: 'hand-over' }]);
    expect(isLeaving(bench)).to.equal(true);
  });

  it('where nobody hears it says so when it registers', () => {
    const bench = new SlaveBench('a');
    bench.feed({ kind: 'leave' });
    expect(bench.told).to.deep.equal([]);
    expect(isLeaving(bench)).to.equal(true);
  });

  for (const [kind, request] of [
    ['leave', 'hand-over'],
    ['step-down', 'step-down'],
  ] as const)
    it(`asks for its ${request} again at the next leader, and when its registration was already on its way`, () => {
      const bench = new SlaveBench('a');
      bench.feed({ kind });
      for (const times of [1, 2]) {
        bench.register(NEVER);
        expect(bench.toldOf(request)).to.have.length(times);
        bench.feed({ kind: 'control-closed' });
      }
    });

  it('has stepped down only if it has asked to', () => {
    const bench = registered();
    bench.control({ kind: 'stepped-down' });
    expect(bench.effects).to.deep.equal([]);
    bench.feed({ kind: 'step-down' });
    bench.control({ kind: 'stepped-down' });
    expect([bench.effects.at(-1), isLeaving(bench)]).to.deep.equal([{ kind: 'stepped-down' }, false]);
  });

  it('because an operator wants it says so from then on whenever it registers', () => {
    const bench = registered();
    bench.control({ kind: 'drain' });
    expect([bench.told, bench.effects]).to.deep.equal([[], []]);
    bench.feed({ kind: 'control-closed' });
    expect(isLeaving(bench)).to.equal(true);
  });

  it('and may not stays, says why, and may ask again', () => {
    const bench = registered();
    bench.feed({ kind: 'leave' });
    bench.effects = [];
    bench.control({ kind: 'drain-refused', why: 'because' });
    expect(bench.effects).to.deep.equal([{ kind: 'stays', why: 'because' }]);
    expect(isLeaving(bench)).to.equal(false);
    bench.feed({ kind: 'leave' });
    expect(bench.toldOf('hand-over')).to.have.length(2);
  });

  it('and has handed everything over says so', () => {
    const bench = registered();
    bench.feed({ kind: 'leave' });
    bench.effects = [];
    bench.control({ kind: 'drained' });
    expect(bench.effects).to.deep.equal([{ kind: 'drained' }]);
    expect(isLeaving(bench)).to.equal(true);
  });

  it('stays while others count on it as a member, whatever the coordination server has heard of that', () => {
    const bench = new SlaveBench('a');
    bench.register(configuration(3, 'ba'));
    bench.persist();
    bench.feed({ kind: 'leave' });
    bench.effects = [];
    const staying = {
      kind: 'refused',
      why: 'this slave has become a member of a partition again',
      isFinal: false,
    };
    bench.control({ kind: 'drained' });
    bench.control({ kind: 'drained' });
    expect(bench.effects).to.deep.equal([staying, staying]);
    expect(isLeaving(bench)).to.equal(true);
    // Over the next link, the reply is to what it has said there.
    bench.feed({ kind: 'control-closed' });
    bench.effects = [];
    bench.control({ kind: 'drained' });
    expect(bench.effects).to.deep.equal([{ kind: 'drained' }]);
  });

  it('stays if others have taken it in since it registered', () => {
    const bench = new SlaveBench('a');
    bench.register(configuration(3, 'b'));
    bench.feed({ kind: 'leave' });
    expect(isLeaving(bench)).to.equal(true);
    bench.announce(configuration(4, 'ba'));
    bench.feed({ kind: 'control-closed' });
    bench.persist();
    bench.effects = [];
    bench.control({ kind: 'drained' });
    expect(bench.effects.map(({ kind }) => kind)).to.deep.equal(['refused']);
  });

  it('waits for its disk to know that nobody counts on it any more', () => {
    const bench = new SlaveBench('a');
    bench.register(configuration(3, 'ba'));
    bench.announce(configuration(4, 'b'));
    bench.effects = [];
    bench.control({ kind: 'drained' });
    expect(bench.effects).not.to.deep.include({ kind: 'drained' });
    bench.persist();
    expect(bench.effects).to.deep.include({ kind: 'drained' });
    expect(bench.state.isRegistered).to.equal(true);
  });
});
