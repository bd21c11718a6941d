/** Newcomers: reached, then heard, and only then given anything. */
import { expect } from 'chai';

import { type CoordinatorBench, founded } from '../../support/fakes/coordinator-bench.ts';
import { SETTINGS } from '../../support/fakes/slave-bench.ts';

const FAILURE_TIMEOUT_MS = SETTINGS.failureTimeoutMs;

/** A cluster of `a` and `b`, with more partitions than one, to which others may come. */
const cluster = (): CoordinatorBench => founded('ab', { ...SETTINGS, partitions: 16 }).bench;

const refusals = (bench: CoordinatorBench): readonly string[] =>
  bench.state.chronicle.events.filter(({ kind }) => kind === 'refused').map(({ text }) => text);

const isTarget = (bench: CoordinatorBench, name: string): boolean =>
  bench.state.target.some((slaves) => slaves.some((slave) => slave === name));

describe('a newcomer that cannot be reached', () => {
  it('is refused for now, and is no slave of the cluster', () => {
    const bench = cluster();
    bench.unreachable.add('c');
    bench.register('c');
    bench.persist();
    expect(bench.lastSent('c', 'refused')).to.deep.include({ why: 'nobody is there', isFinal: false });
    expect([bench.stageOf('c'), isTarget(bench, 'c')]).to.deep.equal([undefined, false]);
  });

  it('is told of once, however often it tries, and comes in as soon as it is reached', () => {
    const bench = cluster();
    bench.unreachable.add('c');
    for (let tries = 0; tries < 50; tries += 1, bench.wait(500)) bench.register('c');
    expect(refusals(bench)).to.deep.equal(['c refused for now: nobody is there']);
    bench.unreachable.delete('c');
    bench.register('c');
    bench.persist();
    expect([bench.stageOf('c'), isTarget(bench, 'c')]).to.deep.equal(['joining', true]);
  });

  it('is forgotten with its link', () => {
    const bench = cluster();
    const link = bench.register('c');
    bench.feed({ kind: 'link-closed', link });
    bench.feed({ kind: 'dialled', link, trouble: 'nobody is there' });
    expect(refusals(bench)).to.deep.equal([]);
  });
});

describe('a slave that was reached before', () => {
  const dials = (bench: CoordinatorBench): number => bench.of('dial').length;

  it('is not dialled when it merely comes back over another link, nor when it was declared dead meanwhile', () => {
    const bench = cluster();
    bench.register('a');
    bench.beating.delete('b');
    bench.wait(3 * FAILURE_TIMEOUT_MS);
    expect(bench.stageOf('b')).to.equal('dead');
    bench.register('b');
    expect(dials(bench)).to.equal(0);
    expect(bench.stageOf('b')).to.equal('alive');
  });

  it('is not dialled by a coordination server that starts again', () => {
    const bench = cluster().restart();
    bench.register('a');
    bench.persist();
    expect([dials(bench), bench.sent('a', 'registered').length]).to.deep.equal([0, 1]);
  });

  it('is dialled when it has started again, or is somewhere else', () => {
    const bench = cluster();
    bench.reboot('a');
    bench.register('a');
    bench.register('b', { port: 7_009 });
    expect(dials(bench)).to.equal(2);
  });
});

describe('a newcomer of which no heartbeat comes', () => {
  const muted = (): CoordinatorBench => {
    const bench = cluster();
    bench.mute.add('c');
    bench.register('c');
    bench.persist();
    return bench;
  };

  it('is given nothing, and joins until it is heard', () => {
    const bench = muted();
    expect([bench.stageOf('c'), isTarget(bench, 'c')]).to.deep.equal(['joining', false]);
    bench.beat('c');
    expect(isTarget(bench, 'c')).to.equal(true);
  });

  it('dies, is told why, and stays away until one has come', () => {
    const bench = muted();
    for (let tries = 0; tries < 14; tries += 1) {
      bench.wait(FAILURE_TIMEOUT_MS);
      if (bench.stageOf('c') === 'dead') bench.register('c');
    }
    const deaths = bench.state.chronicle.events.filter(({ kind }) => kind === 'declared-dead');
    expect(deaths.map(({ text }) => text)).to.deep.equal([
      'c declared dead: no heartbeat has arrived since it registered',
    ]);
    expect(bench.lastSent('c', 'refused').why).to.match(/^its heartbeats do not arrive: allow UDP/);
    expect(refusals(bench)).to.have.length(1);
    bench.beat('c');
    bench.register('c');
    bench.persist();
    expect([bench.stageOf('c'), isTarget(bench, 'c')]).to.deep.equal(['joining', true]);
  });

  it('may try again after a while: its welcome may have been lost, and who was not welcomed does not beat', () => {
    const bench = muted();
    bench.wait(2 * FAILURE_TIMEOUT_MS);
    expect(bench.stageOf('c')).to.equal('dead');
    bench.register('c');
    bench.wait(10_000);
    bench.register('c');
    bench.persist();
    expect(bench.stageOf('c')).to.equal('joining');
  });
});

describe('a slave that returns with data', () => {
  it('counts as soon as it has registered: it may be the last that holds a partition', () => {
    const bench = cluster();
    bench.kill('a');
    bench.reboot('a');
    bench.mute.add('a');
    bench.register('a');
    expect(isTarget(bench, 'a')).to.equal(true);
  });
});
