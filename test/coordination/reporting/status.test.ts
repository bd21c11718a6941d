/** What an observer may see: `healthy` is a strong word, and `lost` names who could bring it back. */
import { expect } from 'chai';

import { slaveId } from '../../../src/common/ids.ts';
import { close } from '../../../src/coordination/reporting/outages.ts';
import {
  healthOf,
  newsOf,
  ringPictureOf,
  statusOf,
  waitingOf,
  whereOf,
} from '../../../src/coordination/reporting/status.ts';
import { viewOf } from '../../../src/common/view.ts';
import { CLUSTER_ID, CoordinatorBench, founded } from '../../support/fakes/coordinator-bench.ts';
import { configuration, P, SETTINGS, wireView } from '../../support/fakes/slave-bench.ts';
import { report } from '../../support/fakes/slave-reports.ts';

describe('the keys of a cluster', () => {
  it('are known only while the reports of the owners fit the view', () => {
    const { bench } = founded('ab');
    const [owner, copy] = bench.members;
    const keysAfter = (slave: string, ownPartitions: number): number | undefined => {
      report(bench, slave, { ownPartitions, ownKeys: 5 });
      return statusOf(bench.state).keys;
    };
    expect([keysAfter(copy, 1), keysAfter(owner, 0), keysAfter(owner, 1)]).to.deep.equal([
      undefined,
      undefined,
      5,
    ]);
  });
});

describe('the health of a cluster', () => {
  it('is unavailable before its partitions were ever founded', () => {
    const bench = new CoordinatorBench();
    expect(healthOf(bench.state)).to.equal('unavailable');
    bench.register('a');
    bench.persist();
    expect(healthOf(bench.state)).to.equal('unavailable');
  });

  it('is healthy when every partition is open and has all its replicas', () => {
    expect(healthOf(founded('abc').bench.state)).to.equal('healthy');
  });

  it('is healing while a partition is not open yet', () => {
    const bench = new CoordinatorBench();
    bench.register('a');
    bench.beating.add('a');
    bench.wait(2 * SETTINGS.failureTimeoutMs);
    expect(healthOf(bench.state)).to.equal('healing');
  });

  it('is logged with the reason why a partition takes no writes', () => {
    const { state } = founded('abc').bench;
    close(state, P, { isPlanned: true });
    expect(newsOf(state, 'healing')).to.match(/take no writes for now: a planned move/);
    close(state, P);
    expect(newsOf(state, 'healing')).to.match(/take no writes for now: .*has failed/);
  });

  it('is healing while copies are being made, and healthy when they are', () => {
    const { bench, roles } = founded('abc');
    const [owner = '', copy = ''] = roles;
    bench.kill(copy);
    bench.persist();
    expect(healthOf(bench.state)).to.equal('healing');
    bench.answers(owner);
    bench.persist();
    bench.serves(owner);
    bench.persist();
    expect(healthOf(bench.state)).to.equal('healing');
    const { epoch, members, ownerNonce } = bench.lastSent(owner, 'grow');
    bench.says(owner, { kind: 'grown', partition: P, configuration: { epoch, members, ownerNonce } });
    bench.persist();
    expect(healthOf(bench.state)).to.equal('healthy');
  });

  it('is degraded when it serves with fewer copies, and there is nobody to make more on', () => {
    const { bench, roles } = founded('ab');
    const [owner = '', copy = ''] = roles;
    bench.kill(copy);
    bench.persist();
    bench.answers(owner);
    bench.persist();
    bench.serves(owner);
    expect(healthOf(bench.state)).to.equal('degraded');
  });

  it('is degraded with a single slave where two replicas are asked for', () => {
    expect(healthOf(founded('a').bench.state)).to.equal('degraded');
  });

  it('is unavailable while a partition has no live full copy; who could bring it back is named', () => {
    const { bench, roles } = founded('abc');
    const [owner = '', copy = ''] = roles;
    for (const name of [owner, copy]) bench.kill(name);
    bench.wait(100);
    expect(healthOf(bench.state)).to.equal('unavailable');
    expect(statusOf(bench.state).lost).to.deep.equal([{ partition: P, slaves: [owner, copy] }]);
    expect(bench.of('view-changed').at(-1)?.unavailable).to.deep.equal(new Set([P]));
  });

  it('is told to the log when it changes, and only then', () => {
    const { bench } = founded('ab');
    bench.wait(500);
    expect(bench.of('event').filter(({ text }) => text.includes('the cluster is'))).to.deep.equal([]);
  });
});

describe('the partitions that answer nobody', () => {
  const NONE = { partitions: 0, readOnly: 0, sinceMs: 0 };

  it('are all of them until they are given out and opened', () => {
    const bench = new CoordinatorBench();
    bench.register('a');
    bench.beating.add('a');
    bench.wait(2 * SETTINGS.failureTimeoutMs);
    expect(waitingOf(bench.state)).to.deep.equal({
      partitions: 1,
      readOnly: 0,
      sinceMs: 2 * SETTINGS.failureTimeoutMs,
    });
    bench.serves('a');
    expect(waitingOf(bench.state)).to.deep.equal(NONE);
  });

  it('are counted from a fence on, until the next owner has opened them', () => {
    const { bench, roles } = founded('abc');
    const [owner = '', copy = ''] = roles;
    expect(waitingOf(bench.state)).to.deep.equal(NONE);
    bench.kill(owner);
    bench.wait(150);
    expect(waitingOf(bench.state)).to.deep.equal({ partitions: 1, readOnly: 0, sinceMs: 150 });
    bench.answers(copy);
    bench.wait(600);
    bench.serves(copy);
    expect(waitingOf(bench.state)).to.deep.equal(NONE);
  });

  it('are not those whose copy died: their owner answers reads until it is open again', () => {
    const { bench, roles } = founded('abc');
    bench.kill(roles[1] ?? '');
    bench.wait(150);
    expect(waitingOf(bench.state)).to.deep.equal({ partitions: 0, readOnly: 1, sinceMs: 150 });
    bench.feed({ kind: 'link-closed', link: bench.links.get(roles[0] ?? '') ?? 0 });
    expect(waitingOf(bench.state), 'it could ask nobody whether it may').to.include({ partitions: 1 });
  });

  it('have waited for a window already when their owner is declared dead for its silence', () => {
    const { bench, roles } = founded('abc');
    bench.beating.delete(roles[0] ?? '');
    while (bench.stageOf(roles[0] ?? '') !== 'dead') bench.wait(50);
    expect(waitingOf(bench.state).sinceMs).to.be.at.least(SETTINGS.failureTimeoutMs);
  });

  it('are none that a coordination server that has just started has heard nothing of', () => {
    expect(waitingOf(founded('ab').bench.restart().state)).to.deep.equal(NONE);
  });
});

describe('the status', () => {
  it('lists slaves as people count them, whoever came first', () => {
    const bench = new CoordinatorBench();
    for (const name of ['s10', 's2', 's1']) bench.register(name);
    bench.persist();
    expect(statusOf(bench.state).slaves.map(({ id }) => id)).to.deep.equal(['s1', 's2', 's10']);
  });

  it('counts the partitions of each slave, and the keys that it reported', () => {
    const { bench, roles } = founded('ab');
    const [owner = '', copy = ''] = roles;
    report(bench, owner, {
      ownPartitions: 1,
      ownKeys: 5,
      isLowOnSpace: true,
      commands: 9,
      uncertain: [{ cause: 'copy-slow', count: 2 }],
    });
    const status = statusOf(bench.state);
    expect(status).to.deep.include({
      replicas: 2,
      partitions: 1,
      state: 'healthy',
      healing: { partitions: 0, copiedBytes: 0, bytesPerSecond: 0 },
    });
    const slaves = new Map(status.slaves.map((slave) => [slave.id, slave]));
    expect(slaves.get(owner)).to.deep.include({
      own: { partitions: 1, keys: 5 },
      previous: { partitions: 0, keys: 0 },
      space: 'low',
      commands: 9,
      uncertain: [{ cause: 'copy-slow', count: 2 }],
    });
    expect(slaves.get(copy)).to.deep.include({
      own: { partitions: 0, keys: 0 },
      previous: { partitions: 1, keys: 0 },
    });
  });

  it('says so where everybody is to hold everything', () => {
    expect(
      statusOf(founded('ab', { ...SETTINGS, partitions: 1, replicas: 0 }).bench.state).replicas,
    ).to.equal('all');
  });
});

describe('what an observer sees of the view', () => {
  const view = viewOf(CLUSTER_ID, wireView(configuration(3, 'ab')));

  it('tells where a key lives', () => {
    expect(whereOf(view, Buffer.from('f'))).to.deep.include({
      key: 'f',
      partition: 0,
      epoch: 3,
      owner: 'a',
      copies: ['b'],
    });
    expect(whereOf(view, Buffer.from('a'))).to.not.have.property('owner');
  });

  it('draws the ring of those who are not dead', () => {
    const dead = viewOf(CLUSTER_ID, {
      ...wireView(configuration(3, 'ab')),
      slaves: wireView(configuration(3, 'ab')).slaves.map((slave) =>
        slave.id === slaveId('b') ? { ...slave, stage: 'dead' } : slave,
      ),
    });
    const picture = ringPictureOf(dead);
    expect(picture.owners).to.deep.equal([0, -1]);
    expect(new Set(picture.tokens.map(({ slave }) => slave))).to.deep.equal(new Set(['a', 'c', 'd']));
  });
});
