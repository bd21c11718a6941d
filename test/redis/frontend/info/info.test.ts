/** INFO: what every process tells, and what its role adds. */
import { expect } from 'chai';

import {
  infoSections,
  keyspaceSection,
  type ProcessFacts,
  renderInfo,
} from '../../../../src/redis/frontend/info/info.ts';
import { searchSections } from '../../../../src/redis/frontend/info/search-sections.ts';

const facts: ProcessFacts = {
  version: '0.1.0',
  role: 'slave',
  pid: 42,
  port: 7001,
  uptimeMs: 90_000_500,
  sockets: 'epoll',
  clientsMax: 10_000,
  connectionsReceived: 5,
  connectionsRejected: 0,
  dismissals: { evicted: 0, overLimit: 0 },
  executable: '/usr/bin/slave-server',
  commandsProcessed: 99,
  commandsPerSecond: 7,
  system: 'Linux 6.1 x64',
  runId: 'a'.repeat(40),
  wallMs: 5_000,
  traffic: { read: 10, written: 20 },
  reads: 3,
  trafficPerSecond: { read: 1_536, written: 0 },
  memory: { used: 3 << 20, resident: 6 << 20, peak: 7 << 20, ofMachine: 2 ** 34 },
  processor: { user: 1.5, system: 0.25 },
};

describe('INFO', () => {
  it('has the words by which clients decide', () => {
    const lines = renderInfo(infoSections(facts, []), []).split('\r\n');
    expect(lines).to.include.members([
      'redis_version:7.4.0',
      'redis_mode:cluster',
      'cluster_enabled:1',
      'role:master',
      'piazza_version:0.1.0',
      'piazza_role:slave',
      'uptime_in_seconds:90000',
      'uptime_in_days:1',
    ]);
  });

  it('has the sections of search only on request, as Redis 8 does', () => {
    const summary = (ready: number) => ({
      counts: { failed: 0, 'over-limit': 0, building: 1, ready },
      bytes: 5,
      listed: [],
    });
    const sections = infoSections(facts, searchSections([summary(2), summary(1)]));
    for (const name of ['SEARCH', 'modules', 'everything'])
      expect(renderInfo(sections, [name]))
        .to.include('search_number_of_indexes:3')
        .and.include('search_used_memory_indexes:10');
    for (const wanted of [[], ['all']]) expect(renderInfo(sections, wanted)).not.to.include('search_');
    expect(renderInfo(sections, ['search'])).not.to.include('# Modules');
  });

  it('has what exporters, dashboards and libraries read, as numbers where they want numbers', () => {
    const text = renderInfo(infoSections(facts, [keyspaceSection([[0, { keys: 12, expiring: 5 }]])]), []);
    const found = new Map([...text.matchAll(/^(\w+):(.*)\r$/gm)].map(([, name, value]) => [name, value]));
    expect(Object.fromEntries(found)).to.include({
      db0: 'keys=12,expires=5,avg_ttl=0',
      maxclients: '10000',
      used_memory: '3145728',
      used_memory_human: '3.00M',
      used_memory_rss: '6291456',
      maxmemory: '0',
      used_memory_peak_human: '7.00M',
      total_system_memory_human: '16.00G',
      maxmemory_human: '0B',
      maxmemory_policy: 'noeviction',
      mem_fragmentation_ratio: '2.00',
      used_cpu_sys: '0.250000',
      used_cpu_user: '1.500000',
      uptime_in_seconds: '90000',
      role: 'master',
      total_connections_received: '5',
      total_commands_processed: '99',
      instantaneous_ops_per_sec: '7',
      total_net_input_bytes: '10',
      total_net_output_bytes: '20',
      instantaneous_input_kbps: '1.50',
      rejected_connections: '0',
      evicted_keys: '0',
      redis_mode: 'cluster',
      process_id: '42',
    });
    expect(renderInfo(infoSections(facts, [keyspaceSection([])]), ['keyspace'])).to.equal('# Keyspace\r\n');
  });

  it('adds the fields of a role to a section, or a section of its own', () => {
    const sections = infoSections(facts, [
      ['Cluster', [['more', 0]]],
      ['Keyspace', [['db0', 'keys=1']]],
    ]);
    expect(renderInfo(sections, ['cluster', 'KEYSPACE'])).to.equal(
      '# Cluster\r\ncluster_enabled:1\r\nmore:0\r\n\r\n# Keyspace\r\ndb0:keys=1\r\n',
    );
  });

  it('has the sections of Redis in its order, and counts for each command only if they are asked for', () => {
    const sections = infoSections(facts, [['Commandstats', [['cmdstat_get', 'calls=1']]]]);
    const namesFor = (...args: readonly string[]): string =>
      [...renderInfo(sections, args).matchAll(/^# (\w+)/gm)].map(([, name]) => name).join(' ');
    const usual = 'Server Clients Memory Persistence Stats Replication CPU Modules Errorstats Cluster';
    const all = usual.replace('Errorstats', 'Commandstats Errorstats Latencystats');
    expect([namesFor(), namesFor('Default')]).to.deep.equal([usual, usual]);
    expect([namesFor('all'), namesFor('everything')]).to.deep.equal([all, all]);
    expect(namesFor('commandstats', 'latencystats', 'DEFAULT')).to.equal(all);
    expect([namesFor('commandstats', 'cpu'), namesFor('nonesuch')]).to.deep.equal(['CPU Commandstats', '']);
  });
});
