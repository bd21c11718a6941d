/** The end of an upgrade: the feature version rises when everybody can do what is new, and never falls. */
import { expect } from 'chai';

import { FEATURE_VERSION, featureVersionOf } from '../../../src/common/feature-version.ts';
import { PROTOCOL } from '../../../src/common/wire/protocol.ts';
import { statusOf } from '../../../src/coordination/reporting/status.ts';
import { upgradePhrase } from '../../../src/status/text/upgrade-text.ts';
import { CoordinatorBench, founded } from '../../support/fakes/coordinator-bench.ts';

const NEW = { program: { version: '0.6.0', protocol: PROTOCOL, level: FEATURE_VERSION } };
const MINUTE = 60_000;

/** Each slave comes back with the new version. */
function upgrade(bench: CoordinatorBench, ...names: readonly string[]): void {
  for (const name of names) {
    bench.reboot(name);
    bench.register(name, NEW);
    bench.wait(100);
  }
}

/** Without all the ticks in between. */
function pass(bench: CoordinatorBench, ms: number): void {
  bench.now += ms;
  for (const name of bench.beating) bench.beat(name);
  bench.wait(100);
}

/** An operator has ordered the end of the upgrade. Of two slaves that confirm formats, only `a` has done so. */
function halfStored(): CoordinatorBench {
  const { bench } = founded('ab');
  for (const name of 'ab') {
    bench.reboot(name);
    bench.register(name, { program: { ...NEW.program, format: 1 } });
    bench.wait(100);
  }
  bench.order({ kind: 'upgrade' });
  bench.says('a', { kind: 'format-stored' });
  bench.persist();
  return bench;
}

const featureVersionNow = (bench: CoordinatorBench): number => featureVersionOf(bench.state.view);

describe('the feature version of a cluster', () => {
  it('is the highest from the first partition on if nobody can be of an earlier version', () => {
    const bench = new CoordinatorBench();
    for (const name of 'ab') {
      bench.register(name, NEW);
      bench.beating.add(name);
    }
    bench.wait(2 * bench.settings.windowMs);
    const [first] = bench.sent('a', 'view').filter(({ configurations }) => configurations.length > 0);
    expect(featureVersionOf(first)).to.equal(FEATURE_VERSION);
    expect(statusOf(bench.state))
      .to.include({ level: FEATURE_VERSION })
      .and.not.to.have.property('upgrading');
  });

  it('is so, too, if a slave is away when the first partitions are given out: it has nothing yet', () => {
    const before = new CoordinatorBench();
    for (const name of 'ab') before.register(name, NEW);
    before.persist();
    const bench = before.restart();
    bench.register('a', NEW);
    bench.beating.add('a');
    bench.wait(10 * bench.settings.windowMs);
    expect([bench.members.includes('a'), featureVersionNow(bench)]).to.deep.equal([true, FEATURE_VERSION]);
  });

  it('is so, too, if nobody is there when it is time to give them out: they are kept until somebody is', () => {
    const before = new CoordinatorBench();
    for (const name of 'ab') before.register(name, NEW);
    before.persist();
    const bench = before.restart();
    bench.wait(3 * bench.settings.windowMs);
    expect(bench.members).to.equal('');
    bench.register('a', NEW);
    bench.beating.add('a');
    bench.wait(10 * bench.settings.windowMs);
    expect([bench.members.includes('a'), featureVersionNow(bench)]).to.deep.equal([true, FEATURE_VERSION]);
  });

  it('rises when all slaves have had the new version for ten minutes, and all are told', () => {
    const { bench } = founded('ab');
    upgrade(bench, 'a');
    pass(bench, 11 * MINUTE);
    expect(statusOf(bench.state)).to.deep.include({ level: 1, upgrading: ['b'] });
    upgrade(bench, 'b');
    pass(bench, 9 * MINUTE);
    expect(statusOf(bench.state)).to.deep.include({ level: 1, upgrading: [] });
    pass(bench, MINUTE);
    expect(['a', 'b'].map((name) => featureVersionOf(bench.lastSent(name, 'view')))).to.deep.equal([
      FEATURE_VERSION,
      FEATURE_VERSION,
    ]);
    expect(bench.restart().journal.level).to.equal(FEATURE_VERSION);
  });

  it('rises at once when an operator says so, or he hears who is too old', () => {
    const { bench } = founded('ab');
    upgrade(bench, 'a');
    bench.feed({ kind: 'earlier-servers', names: ['coordination server c:7100'] });
    const finish = (): string => {
      bench.effects = [];
      const early = bench.order({ kind: 'upgrade' });
      expect(early, 'before it is durable').to.equal('taken');
      expect(bench.of('order-answer')).to.deep.equal([]);
      bench.persist();
      return bench.of('order-answer')[0]?.refusal ?? 'done';
    };
    expect(finish()).to.equal('these must be upgraded first: b, coordination server c:7100');
    upgrade(bench, 'b');
    expect(finish()).to.equal('these must be upgraded first: coordination server c:7100');
    bench.feed({ kind: 'earlier-servers', names: [] });
    expect([finish(), featureVersionNow(bench), finish()]).to.deep.equal(['done', FEATURE_VERSION, 'done']);
  });

  it('rises only when all slaves have stored its format, since a patch may overtake the view', () => {
    const bench = halfStored();
    expect(bench.sent('b', 'store-format').map(({ format }) => format)).to.deep.equal([FEATURE_VERSION]);
    expect([featureVersionNow(bench), bench.of('order-answer')]).to.deep.equal([1, []]);
    bench.says('b', { kind: 'format-stored' });
    bench.persist();
    expect(featureVersionNow(bench)).to.equal(FEATURE_VERSION);
    expect(bench.of('order-answer').map(({ refusal }) => refusal)).to.deep.equal([undefined]);
  });

  it('promises no way back if a slave has stored the format for an earlier leader', () => {
    const { bench } = founded('ab');
    const isFinalWith = (format: number): boolean => {
      bench.reboot('a');
      bench.register('a', { program: { ...NEW.program, format } });
      return statusOf(bench.state).isUpgradeFinal === true;
    };
    expect([isFinalWith(1), isFinalWith(FEATURE_VERSION)]).to.deep.equal([false, true]);
  });

  it('names a slave that does not store the format, and rises when that one is dead', () => {
    const bench = halfStored();
    bench.wait(3_100);
    expect(bench.of('order-answer')[0]?.refusal).to.match(/stored the new format: b$/);
    bench.kill('b');
    bench.persist();
    expect(featureVersionNow(bench)).to.equal(FEATURE_VERSION);
  });

  it('keeps away a slave of an earlier version that was dead all the time, and says what to do', () => {
    const { bench } = founded('abc');
    bench.kill('c');
    upgrade(bench, 'a', 'b');
    bench.order({ kind: 'upgrade' });
    // Not even before that is durable.
    bench.reboot('c');
    bench.register('c');
    const why = bench.lastSent('c', 'refused');
    expect(why).to.include({ isFinal: false });
    expect(why.why).to.match(/^c \(an earlier version\) is too old .*start it with the version of the other/);
    bench.persist();
    upgrade(bench, 'c');
    expect(bench.sent('c', 'registered')).to.have.length(1);
  });

  it('is told to nobody if the leader dies before it is durable', () => {
    const { bench } = founded('ab');
    upgrade(bench, 'a', 'b');
    bench.order({ kind: 'upgrade' });
    expect(featureVersionNow(bench)).to.equal(1);
    const next = bench.restart();
    expect(featureVersionNow(next)).to.equal(1);
    next.register('a');
    next.persist();
    expect(next.sent('a', 'registered')).to.have.length(1);
  });

  it('promises no way back while slaves store its format', () => {
    expect(upgradePhrase(statusOf(halfStored().state))).to.include('you cannot go back');
  });
});
