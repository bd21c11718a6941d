/** A slave that stops for a while: others go on without waiting for it, and it keeps its place. */
import { expect } from 'chai';

import { slaveId } from '../../../src/common/ids.ts';
import { CoordinatorBench, obey, running, start } from '../../support/fakes/coordinator-bench.ts';
import { SETTINGS } from '../../support/fakes/slave-bench.ts';

const settings = { ...SETTINGS, partitions: 1, replicas: 3 };
const policy = { rejoinGraceMs: 60_000, handBackGraceMs: 10_000 };

const isReleased = (bench: CoordinatorBench, name: string): boolean =>
  bench.sent(name, 'stepped-down').length > 0;

const sentKinds = (bench: CoordinatorBench): readonly string[] =>
  bench.of('send').map(({ message }) => message.kind);

const warningsOf = (bench: CoordinatorBench): readonly string[] =>
  bench.of('event').flatMap(({ level, text }) => (level === 'warn' ? [text] : []));

function stop(bench: CoordinatorBench, name: string): void {
  bench.says(name, { kind: 'step-down' });
  obey(bench);
  expect(isReleased(bench, name), `${name} may stop`).to.equal(true);
  bench.says(name, { kind: 'leaving' });
  bench.kill(name);
}

describe('a slave that steps down', () => {
  it('finishes its writes first, and is let go when the next owner has opened the partition', () => {
    const bench = running('abc', { settings, policy });
    const [owner = '', next = '', last = ''] = bench.members;
    bench.says(owner, { kind: 'step-down' });
    bench.persist();
    expect(sentKinds(bench)).to.deep.equal(['calm']);
    for (const name of [owner, next, last]) bench.answers(name);
    bench.wait(100);
    expect([bench.members, isReleased(bench, owner)]).to.deep.equal([`${next}${last}`, false]);
    bench.serves(next);
    expect(isReleased(bench, owner), 'before that is durable').to.equal(false);
    bench.persist();
    expect(isReleased(bench, owner)).to.equal(true);
  });

  it('is no death: nothing warns, and it is handed back to as soon as after the first one', () => {
    const bench = running('abc', { settings, policy });
    for (let round = 0; round < 3; round += 1) {
      stop(bench, 'a');
      bench.feed({ kind: 'absent-servers', addresses: ['a:1'], beside: new Map([['a:1', slaveId('a')]]) });
      bench.feed({ kind: 'absent-servers', addresses: [] });
      start(bench, 'a');
      expect(bench.state.grace.returned.get(slaveId('a'))).to.equal(bench.now + policy.handBackGraceMs);
      obey(bench);
      expect(bench.state.health).to.equal('healthy');
    }
    expect(warningsOf(bench)).to.deep.equal([]);
  });

  it('keeps its place for the rejoin grace, and no longer', () => {
    const bench = running('abcde', { settings, policy: { ...policy, rejoinGraceMs: 5_000 } });
    stop(bench, bench.members.charAt(1));
    obey(bench, 4_900);
    expect(sentKinds(bench)).not.to.include('grow');
    obey(bench);
    expect(bench.members).to.have.length(3);
  });

  for (const place of [0, 1, 2])
    it(`keeps place ${place} under the next leader, too, which does not report it dead`, () => {
      const before = running('abcde', { settings, policy });
      const name = before.members.charAt(place);
      stop(before, name);
      const bench = new CoordinatorBench({ settings, policy, disk: before.disk.crash(), now: before.now });
      for (const other of before.beating) start(bench, other);
      bench.persist();
      bench.serves(bench.members.charAt(0));
      obey(bench, 5_000);
      expect([sentKinds(bench).includes('grow'), warningsOf(bench)]).to.deep.equal([false, []]);
      bench.reboot(name);
      start(bench, name);
      obey(bench);
      expect(bench.members).to.equal(`${before.members}${name}`);
    });

  it('stays a member if too few would be left, however many stop at once', () => {
    const bench = running('abc', { settings, policy });
    for (const name of 'abc') bench.says(name, { kind: 'step-down' });
    obey(bench);
    expect(bench.members).to.have.length(2);
    for (const name of 'abc') expect(isReleased(bench, name)).to.equal(!bench.members.includes(name));
  });

  it('then hands over all the same, and is let go when another one has come back', () => {
    const bench = running('abc', { settings, policy });
    const [owner = '', next = '', last = ''] = bench.members;
    stop(bench, last);
    bench.says(owner, { kind: 'step-down' });
    obey(bench);
    expect([bench.members, isReleased(bench, owner)]).to.deep.equal([`${next}${owner}`, false]);
    start(bench, last);
    obey(bench, 3 * settings.failureTimeoutMs);
    expect([bench.members, isReleased(bench, owner)]).to.deep.equal([`${next}${last}`, true]);
  });

  it('does not wait for a replica that is being made to it', () => {
    const bench = running('abc', { settings, policy });
    const [owner = '', , last = ''] = bench.members;
    stop(bench, last);
    start(bench, last);
    bench.persist();
    const { epoch, partition } = bench.lastSent(owner, 'grow');
    bench.says(last, { kind: 'step-down' });
    expect(bench.lastSent(owner, 'drop-grow')).to.include({ epoch });
    bench.says(owner, { kind: 'grow-dropped', partition, epoch, why: 'the copy was cancelled' });
    bench.persist();
    expect(isReleased(bench, last)).to.equal(true);
  });

  it('is let go at once if it has the only copy', () => {
    const bench = running('abc', { settings: { ...settings, replicas: 1 }, policy });
    const owner = bench.members;
    stop(bench, owner);
    expect([bench.members, sentKinds(bench).includes('grow')]).to.deep.equal([owner, false]);
  });

  it('leaves all its partitions of a ring to their other members, and gets them back', () => {
    const bench = running('abcde', { settings: { ...settings, partitions: 32 }, policy });
    const membersOf = (): readonly (readonly string[])[] =>
      bench.state.view.configurations.map(({ members }) => members.map(({ slave }) => slave));
    const before = membersOf();
    stop(bench, 'a');
    obey(bench);
    expect(membersOf()).to.deep.equal(before.map((members) => members.filter((one) => one !== 'a')));
    start(bench, 'a');
    obey(bench, 2 * policy.handBackGraceMs);
    expect(membersOf().map(([owner]) => owner)).to.deep.equal(before.map(([owner]) => owner));
  });

  it('and starts again before anybody has missed it is a slave like any other', () => {
    const bench = running('abc', { settings, policy });
    bench.says('a', { kind: 'step-down' });
    obey(bench);
    start(bench, 'a');
    obey(bench);
    expect(bench.members).to.contain('a');
  });
});
