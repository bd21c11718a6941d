/** When a machine is ready, and when it is safe to lose one. Each machine has a coordination server and a slave of its name. */
import { expect } from 'chai';

import { slaveId, type StoreId } from '../../../src/common/ids.ts';
import type { ClusterSettings } from '../../../src/common/view.ts';
import type { Contacts, ServerContact } from '../../../src/coordination/reporting/machines.ts';
import { whyNotReady, whyNotSafe, whyNotZoneSafe } from '../../../src/coordination/reporting/probes.ts';
import { type CoordinatorBench, founded, obey } from '../../support/fakes/coordinator-bench.ts';
import { summaryOf } from '../../support/fakes/index-summaries.ts';
import { SETTINGS, storeOf } from '../../support/fakes/slave-bench.ts';
import { ringText } from '../../../src/common/text/phrase.ts';
import { report } from '../../support/fakes/slave-reports.ts';

/** Of the coordination server of a machine. */
const directoryOf = (name: string): StoreId => storeOf(name.toUpperCase());

function cluster(names = 'abc', settings: Partial<ClusterSettings> = {}) {
  const { bench, roles } = founded(names, { ...SETTINGS, partitions: 1, replicas: 3, ...settings });
  for (const name of names) report(bench, name);
  const [owner = '', copy = ''] = roles;
  return { bench, owner, copy };
}

interface Circumstances {
  /** The machines with a coordination server. */
  readonly servers?: string;
  /** Capitals are coordination servers, small letters slaves. */
  readonly votes?: string;
  readonly silent?: string;
  readonly behind?: string;
  readonly down?: string;
  /** For separate programs: the host of each machine's name. Otherwise all are piazza-servers on one host. */
  readonly hostOf?: (name: string) => string;
  /** A letter for the zone of each coordination server; a blank for none. */
  readonly zones?: string;
}

function contactsOf({ state }: CoordinatorBench, circumstances: Circumstances): Contacts {
  const {
    servers = 'abc',
    votes = servers.toUpperCase(),
    silent = '',
    behind = '',
    down = '',
    hostOf,
    zones = '',
  } = circumstances;
  if (hostOf !== undefined) {
    const slaves = [...state.view.slaves].map(([id, one]) => [id, { ...one, host: hostOf(id) }] as const);
    state.view = { ...state.view, slaves: new Map(slaves) };
  }
  const contactOf = (name: string) => ({
    host: hostOf?.(name.toLowerCase()) ?? 'host',
    voter: storeOf(name),
    isHeard: !(silent + down).includes(name),
    isUpToDate: !behind.includes(name),
  });
  const serverOf = (name: string): ServerContact => ({
    ...contactOf(name.toUpperCase()),
    address: `${name}:1`,
    zone: zones.charAt(servers.indexOf(name)).trim() || undefined,
    state: down.includes(name.toUpperCase()) ? 'down' : 'standby',
    beside: hostOf === undefined ? slaveId(name) : undefined,
  });
  return {
    servers: servers.split('').map(serverOf),
    slaves: new Map([...state.view.slaves.keys()].map((id) => [id, contactOf(id)])),
    lists: [votes.split('').map((name) => storeOf(name))],
  };
}

const safe = (bench: CoordinatorBench, circumstances: Circumstances = {}, at = 'a'): string =>
  ringText(whyNotSafe(bench.state, contactsOf(bench, circumstances), directoryOf(at)) ?? 'ok');

const ready = (bench: CoordinatorBench, circumstances: Circumstances = {}, at = 'a'): string =>
  ringText(whyNotReady(bench.state, contactsOf(bench, circumstances), directoryOf(at)) ?? 'ok');

const apart = (name: string): string => name;

describe('whether it is safe to lose a machine', () => {
  it('is so with three machines that have all copies and all votes, also if they share a host', () => {
    expect(safe(cluster().bench)).to.equal('ok');
    expect(safe(cluster().bench, { hostOf: apart })).to.equal('ok');
    expect(safe(cluster('abc', { replicas: 2 }).bench)).to.equal('ok');
  });

  it('is never so with one machine, or with one replica', () => {
    expect(safe(cluster('a', { replicas: 1 }).bench, { servers: 'a' })).to.equal(
      'everything runs on one machine, and no key has a second replica',
    );
    expect(safe(cluster().bench, { servers: 'a', hostOf: () => 'host' })).to.equal(
      'everything runs on one machine',
    );
    expect(safe(cluster('abc', { replicas: 1 }).bench)).to.equal('no key has a second replica');
  });

  it('is not so while anybody does not answer, although nobody has been declared dead', () => {
    expect(safe(cluster().bench, { silent: 'c' })).to.equal('slave c does not answer');
    expect(safe(cluster().bench, { silent: 'C' })).to.equal('coordination server c:1 does not answer');
  });

  it('is not so from the moment at which a slave begins to stop', () => {
    const { bench } = cluster();
    report(bench, 'c', { isStopping: true });
    expect(safe(bench)).to.equal('slave c is stopping');
  });

  it('is not so after a quick restart of a replica, until that start says that it is in sync', () => {
    const { bench, copy } = cluster();
    bench.reboot(copy);
    bench.register(copy);
    expect(safe(bench, {}, copy)).to.equal(`slave ${copy} is not registered`);
    bench.persist();
    expect(safe(bench, {}, copy)).to.equal(`slave ${copy} has not reported yet what it holds`);
    report(bench, copy, { outOfSync: 1 });
    expect(safe(bench, {}, copy)).to.equal(`slave ${copy} has not caught up on 1 partition`);
    report(bench, copy);
    obey(bench);
    expect(safe(bench, {}, copy)).to.equal('ok');
  });

  it('is not so while any member builds a search index, but does not wait for one that has no room', () => {
    const { bench, owner, copy } = cluster();
    for (const name of 'abc'.replace(copy, '')) report(bench, name, { indexes: summaryOf({}) });
    expect(safe(bench, {}, owner)).to.equal(`slave ${copy} has not reported its search indexes yet`);
    report(bench, copy, { indexes: summaryOf({ state: 'building' }) });
    expect(safe(bench, {}, owner)).to.equal(`slave ${copy} is still building 1 search index`);
    expect(ready(bench, {}, copy)).to.equal('ok');
    report(bench, copy, { indexes: summaryOf({ state: 'over-limit' }) });
    expect(safe(bench, {}, copy)).to.equal('ok');
  });

  it('is not so for the master while a follower has no room for one of its search indexes', () => {
    const { bench, owner, copy } = cluster();
    for (const name of 'abc') report(bench, name, { indexes: summaryOf({ state: 'over-limit' }) });
    expect(safe(bench, {}, owner)).to.equal('ok');
    for (const name of 'abc'.replace(copy, '')) report(bench, name, { indexes: summaryOf({}) });
    expect(safe(bench, {}, owner)).to.equal(
      `slave ${copy} has fewer search indexes loaded than slave ${owner}`,
    );
  });

  it('is not so after a quick restart of the master, until it serves again', () => {
    const { bench, owner } = cluster();
    bench.reboot(owner);
    bench.register(owner);
    bench.persist();
    report(bench, owner);
    expect(safe(bench, {}, owner)).to.equal('1 partition is changing owner or members');
    obey(bench);
    expect(safe(bench, {}, owner)).to.equal('ok');
  });

  it('is not so at any machine from a death until the slave has its copy again', () => {
    const { bench, owner, copy } = cluster();
    bench.kill(copy);
    obey(bench);
    expect(safe(bench, { down: copy.toUpperCase() }, owner)).to.equal(
      `1 partition has fewer than 3 replicas (down: coordination server ${copy}:1, slave ${copy})`,
    );
    bench.reboot(copy);
    bench.register(copy);
    bench.beating.add(copy);
    bench.wait(100);
    report(bench, copy);
    expect(safe(bench, {}, copy)).to.equal(`slave ${copy} still lacks 1 partition`);
    expect(safe(bench, {}, owner)).to.equal('1 partition has fewer than 3 replicas');
    obey(bench);
    expect([safe(bench, {}, copy), safe(bench, {}, owner)]).to.deep.equal(['ok', 'ok']);
  });

  it('is so again when the others have made up for a dead slave, but not at its own machine', () => {
    const { bench, owner, copy } = cluster('abc', { replicas: 2 });
    bench.kill(copy);
    obey(bench);
    expect(safe(bench, { hostOf: apart }, owner)).to.equal('ok');
    expect(safe(bench, { hostOf: apart }, copy)).to.match(/^slave . is dead/);
  });

  it('is not so if all copies of a partition are on one machine', () => {
    const { bench, owner, copy } = cluster('abc', { replicas: 2 });
    const hostOf = (name: string): string => (name === copy ? owner : name);
    expect(safe(bench, { hostOf })).to.equal(`without machine ${owner}, 1 partition would be lost`);
  });

  it('is not so with raft if a majority of the members is on one machine', () => {
    const hostOf = (name: string): string => (name === 'c' ? 'b' : name);
    const { bench } = cluster();
    expect(safe(bench, { hostOf, votes: 'A' }, 'b')).to.match(/^without machine a, the metadata log/);
    const raft = { ...bench.state.view.settings, replication: 'raft' } as const;
    bench.state.view = { ...bench.state.view, settings: raft };
    expect(safe(bench, { hostOf, votes: 'B' })).to.equal('without machine b, 1 partition would be lost');
  });

  it('is not so if writes would be refused for good', () => {
    expect(safe(cluster('abc', { minCopies: 3 }).bench)).to.match(
      /too few slaves would be left for --min-replicas$/,
    );
  });

  it('is not so with one coordination server', () => {
    expect(safe(cluster().bench, { servers: 'a', votes: 'Abc', hostOf: apart })).to.equal(
      'without machine a, no coordination server would be left',
    );
  });

  const votes: readonly (readonly [string, Circumstances])[] = [
    ['a voter is down', { down: 'C' }],
    ['a voter lacks a change', { behind: 'C' }],
    ['one machine has most votes', { votes: 'AAaBC' }],
    ['a new server has no vote yet', { votes: 'AAB' }],
  ];
  for (const [what, circumstances] of votes)
    it(`is not so if ${what}`, () => {
      expect(safe(cluster().bench, circumstances)).to.contain('the metadata log would have no quorum');
    });
});

describe('whether a machine is ready', () => {
  it('is so while another machine is gone, and during the failover', () => {
    const { bench, owner, copy } = cluster();
    bench.kill(owner);
    expect(ready(bench, { down: owner.toUpperCase() }, copy)).to.equal('ok');
  });

  it('is not so unless its own slave is registered, answers, and stays', () => {
    const { bench } = cluster();
    expect(ready(bench, { silent: 'a' })).to.equal('slave a does not answer');
    report(bench, 'a', { isStopping: true });
    expect(ready(bench)).to.equal('slave a is stopping');
    bench.kill('a');
    expect(ready(bench)).to.equal('slave a is not registered');
    expect(ready(bench, { hostOf: apart })).to.equal('ok');
  });

  it('is not so with a hung disk, unless no other machine is sound', () => {
    const { bench } = cluster();
    const hang = (name: string): void => {
      const slaves = bench.state.view.slaves as Map<string, object>;
      slaves.set(name, { ...slaves.get(name), sick: 'disk-hung' });
    };
    hang('a');
    expect(ready(bench)).to.match(/^slave a .*disk/);
    for (const name of 'bc') hang(name);
    expect(ready(bench)).to.equal('ok');
  });

  it('is not so if the leader hears no majority, or a partition is lost', () => {
    const { bench } = cluster();
    expect(ready(bench, { silent: 'BC' })).to.match(/^unavailable: .* no quorum/);
    for (const name of 'abc') bench.kill(name);
    bench.wait(100);
    expect(ready(bench, { hostOf: apart })).to.equal(
      'unavailable: some partitions have no live, complete replica',
    );
  });
});

describe('whether it is safe to lose a zone', () => {
  const zoneSafe = (bench: CoordinatorBench, circumstances: Circumstances): string =>
    ringText(whyNotZoneSafe(bench.state, contactsOf(bench, circumstances)) ?? 'ok');

  it('is so with a replica and a vote in each of three zones, also if one of them has no name', () => {
    for (const zones of ['xyz', 'xy ']) expect(zoneSafe(cluster().bench, { zones })).to.equal('ok');
  });

  it('names the one of two zones that has the quorum, while machines may still be lost', () => {
    const { bench } = cluster();
    expect(zoneSafe(bench, { zones: 'xyy' })).to.equal(
      'without y, the metadata log would have no quorum; add a coordination server in a third zone',
    );
    expect(safe(bench, { zones: 'xyy' })).to.equal('ok');
  });

  it('goes by the votes that are in force', () => {
    const circumstances = { servers: 'abcd', zones: 'xxyz' };
    const { bench } = cluster('abcd', { replicas: 4 });
    expect(zoneSafe(bench, { ...circumstances, votes: 'ABCCD' })).to.equal('ok');
    expect(zoneSafe(bench, { ...circumstances, votes: 'AABCD' })).to.equal(
      'without x, the metadata log would have no quorum',
    );
  });

  it('goes by the replicas that are there', () => {
    const { bench, owner, copy } = cluster('abcd', { replicas: 2 });
    const others = ['y', 'z'];
    const zones = [...'abcd'].map((name) => ([owner, copy].includes(name) ? 'x' : others.pop())).join('');
    expect(zoneSafe(bench, { servers: 'abcd', zones })).to.equal('without x, 1 partition would be lost');
  });

  it('is not so in one zone, or if a machine claims to be in two', () => {
    const { bench } = cluster();
    expect(zoneSafe(bench, { zones: 'xxx' })).to.equal('everything runs in one zone');
    expect(zoneSafe(bench, { zones: 'xyz', hostOf: (name) => (name === 'c' ? 'c' : 'a') })).to.equal(
      'machine a has programs of the zones x, y',
    );
  });
});
