/** Replicas and the rule for writes follow the machines. The first letter of a slave's name is its machine. */
import { expect } from 'chai';
import fc from 'fast-check';

import { machineOf } from '../../../src/common/failure-domains.ts';
import { slaveId } from '../../../src/common/ids.ts';
import { ringText } from '../../../src/common/text/phrase.ts';
import { changeView, type ClusterSettings, isSymmetric } from '../../../src/common/view.ts';
import { whyNotSafe } from '../../../src/coordination/reporting/probes.ts';
import { CoordinatorBench, obey, start } from '../../support/fakes/coordinator-bench.ts';
import { SETTINGS, storeOf } from '../../support/fakes/slave-bench.ts';
import { report } from '../../support/fakes/slave-reports.ts';

const POLICY = { rejoinGraceMs: 0, handBackGraceMs: 0, wantsTwoMachines: true };
const NEW_RING: ClusterSettings = { ...SETTINGS, partitions: 16, replicas: 2, followsMachines: true };
const OLD_RING: ClusterSettings = { ...NEW_RING, followsMachines: undefined };

function heal(bench: CoordinatorBench): void {
  obey(bench, 8 * bench.settings.failureTimeoutMs);
  bench.effects = [];
}

function join(bench: CoordinatorBench, names: string, zoneOf?: (name: string) => string | undefined): void {
  for (const name of names.split(' ')) start(bench, name, { host: name.charAt(0), zone: zoneOf?.(name) });
  heal(bench);
}

function forget(bench: CoordinatorBench, name: string): void {
  expect(bench.order({ kind: 'forget', slave: slaveId(name) })).to.equal('taken');
  heal(bench);
}

function ring(names: string, settings = NEW_RING, policy = POLICY): CoordinatorBench {
  const bench = new CoordinatorBench({ settings, policy });
  join(bench, names);
  return bench;
}

/** The durable number of replicas, and of machines for a write. */
const redundancyOf = ({ metadata: { settings } }: CoordinatorBench) => [
  settings.replicas,
  settings.machinesMin,
];

/** The different numbers of machines that partitions lie on. */
const spreadsOf = ({ state }: CoordinatorBench): readonly number[] => [
  ...new Set(
    state.view.configurations.map(({ members }) => new Set(members.map(({ slave }) => slave[0])).size),
  ),
];

/** What `/safez` says, if the coordination servers have three machines of their own. */
function safetyOf({ state }: CoordinatorBench): string {
  const contactAt = (host: string) => ({ host, voter: storeOf(host), isHeard: true, isUpToDate: true });
  const servers = ['X', 'Y', 'Z'].map((host) => ({
    ...contactAt(host),
    address: host,
    state: 'standby' as const,
    beside: undefined,
  }));
  const slaves = new Map([...state.view.slaves.values()].map(({ id, host }) => [id, contactAt(host)]));
  return ringText(whyNotSafe(state, { servers, slaves, lists: [servers.map(({ voter }) => voter)] }) ?? 'ok');
}

describe('the redundancy of a ring', () => {
  it('is two replicas on one machine, with writes to the last one', () => {
    const bench = ring('a1 a2 a3');
    expect([redundancyOf(bench), bench.state.health]).to.deep.equal([[2, undefined], 'healthy']);
  });

  it('rises when the third machine joins, which everybody is told, and is no symmetric mode', () => {
    const bench = ring('a1 a2');
    join(bench, 'b1 b2');
    expect([redundancyOf(bench), spreadsOf(bench)]).to.deep.equal([[2, undefined], [2]]);
    const before = bench.state.view;
    start(bench, 'c1', { host: 'c' });
    obey(bench, 8 * bench.settings.failureTimeoutMs);
    expect([redundancyOf(bench), spreadsOf(bench)]).to.deep.equal([[3, 2], [3]]);
    const { settings } = bench.sent('a1', 'view').reduce(changeView, before);
    expect([settings.replicas, settings.machinesMin, isSymmetric(settings)]).to.deep.equal([3, 2, false]);
  });

  it('does not fall when a machine dies, but when an operator has forgotten all its slaves', () => {
    const bench = ring('a1 b1 c1 c2');
    for (const name of ['c1', 'c2']) bench.kill(name);
    heal(bench);
    forget(bench, 'c1');
    expect([redundancyOf(bench), bench.state.health]).to.deep.equal([[3, 2], 'degraded']);
    forget(bench, 'c2');
    expect([redundancyOf(bench), bench.state.health]).to.deep.equal([[2, undefined], 'healthy']);
  });

  it('lets the last machine write once the two others are stopped and forgotten', () => {
    const bench = ring('a1 a2 b1 c1');
    for (const name of ['b1', 'c1']) {
      bench.kill(name);
      heal(bench);
    }
    expect(redundancyOf(bench)).to.deep.equal([3, 2]);
    for (const name of ['b1', 'c1']) forget(bench, name);
    expect([redundancyOf(bench), bench.state.health]).to.deep.equal([[2, undefined], 'healthy']);
  });

  it('falls when the third machine is drained, and no drain leaves one machine before that', () => {
    const bench = ring('a1 a2 b1 c1');
    expect(bench.order({ kind: 'drain', slave: slaveId('c1') })).to.equal('taken');
    expect(bench.order({ kind: 'drain', slave: slaveId('b1') })).to.match(/needs two machines/);
    heal(bench);
    expect([redundancyOf(bench), bench.state.health]).to.deep.equal([[2, undefined], 'healthy']);
  });

  it('keeps a chosen number of replicas, and needs two machines only once each partition has them', () => {
    const bench = ring('a1 a2', OLD_RING);
    for (const name of ['b1', 'c1']) start(bench, name, { host: name.charAt(0) });
    bench.wait(200);
    expect([redundancyOf(bench), spreadsOf(bench)]).to.deep.equal([[2, undefined], [1]]);
    heal(bench);
    expect([redundancyOf(bench), spreadsOf(bench)]).to.deep.equal([[2, 2], [2]]);
  });

  it('asks nothing of writes with --min-replicas 1 or --replicas 1', () => {
    expect(redundancyOf(ring('a1 b1 c1', NEW_RING, { ...POLICY, wantsTwoMachines: false }))).to.deep.equal([
      3,
      undefined,
    ]);
    expect(redundancyOf(ring('a1 b1 c1', { ...OLD_RING, replicas: 1 }))).to.deep.equal([1, undefined]);
  });

  it('is ok at /safez after healing, whenever a safe placement exists', () => {
    const zone = fc.constantFrom(undefined, 'east', 'west');
    const machines = fc.array(fc.record({ slaves: fc.integer({ min: 1, max: 3 }), zone }), {
      minLength: 2,
      maxLength: 4,
    });
    const settings = fc.constantFrom(
      NEW_RING,
      OLD_RING,
      { ...OLD_RING, replicas: 3 },
      { ...OLD_RING, partitions: 1 },
    );
    fc.assert(
      fc.property(machines, settings, fc.boolean(), (all, chosen, isGrown) => {
        fc.pre(all.reduce((sum, { slaves }) => sum + slaves, 0) >= chosen.replicas);
        const bench = new CoordinatorBench({ settings: chosen, policy: POLICY });
        const names = all.map(({ slaves }, at) =>
          [1, 2, 3]
            .slice(0, slaves)
            .map((one) => `${'abcd'[at]}${one}`)
            .join(' '),
        );
        for (const some of isGrown ? names : [names.join(' ')])
          join(bench, some, (name) => all['abcd'.indexOf(name.charAt(0))]?.zone);
        for (const name of bench.beating) report(bench, name);
        expect(safetyOf(bench)).to.equal('ok');
      }),
    );
  });
});

describe('the machine of a slave', () => {
  /** The machine of a slave that advertises `db1`, and registers after one that advertises `10.0.0.1`. */
  function machineBeside(origin: { readonly source: string; readonly kernelBoot: string }): string {
    const bench = new CoordinatorBench();
    bench.register('a', { host: '10.0.0.1' }, '10.0.0.1');
    bench.register('b', { host: 'db1', kernelBoot: origin.kernelBoot }, origin.source);
    return machineOf(bench.state.view.slaves.get(slaveId('b')) ?? expect.fail());
  }

  it('is that of a slave with the same kernel and source address, whatever it advertises', () => {
    expect(machineBeside({ source: '10.0.0.1', kernelBoot: 'k' })).to.equal('10.0.0.1');
  });

  it('is its own behind NAT, and in a container', () => {
    expect(machineBeside({ source: '10.0.0.1', kernelBoot: 'other' })).to.equal('db1');
    expect(machineBeside({ source: '10.0.0.2', kernelBoot: 'k' })).to.equal('db1');
  });

  it('is the same for all loopback addresses', () => {
    expect(new Set(['localhost', '::1', '127.0.0.2'].map((host) => machineOf({ host }))).size).to.equal(1);
  });
});
