/** What operators see of real clusters: in the status, and through Prometheus with the files of `deploy/monitoring`. */
/* eslint-disable eslint-js/no-restricted-syntax -- The status has the times of day of backups and archives. */
import { readFileSync, statfsSync } from 'node:fs';
import { join } from 'node:path';

import { expect } from 'chai';
import { Redis } from 'ioredis';

import { decodeStatus, type Status } from '../../../../src/common/message/admin.ts';
import { processReportsOf } from '../../../../src/common/message/process-reports.ts';
import { ClusterProcesses, HOST } from '../../../support/processes/cluster-processes.ts';
import {
  type PiazzaServer,
  piazzaServers,
  removeAll,
  untilHealthy,
} from '../../../support/processes/piazza-servers.ts';
import { programFile, until } from '../../../support/processes/program.ts';
import { Prometheus } from '../../../support/processes/prometheus.ts';
import { hasTool, toolOutput } from '../../../support/processes/tools.ts';

const KEYS = 50;

/** With the variables that Grafana would fill in. */
const grafanaQueries: readonly string[] = JSON.parse(
  readFileSync('deploy/monitoring/grafana-dashboard.json', 'utf8'),
)
  .panels.flatMap(({ targets }) => targets)
  .map(({ expr }) =>
    expr.replaceAll('$namespace', '.*').replaceAll('$job', 'piazza').replaceAll('$__rate_interval', '1m'),
  );

/** Three gauges of prom-client are named like counters. Dashboards for Node.js know them by these names. */
const checkMetrics = (page: string): Promise<string> =>
  toolOutput('promtool', ['check', 'metrics'], {
    input: page.replaceAll(/^(# \w+ )?piazza_nodejs_active_\w+_total .*\n/gm, ''),
  });

async function write(redis: Redis): Promise<void> {
  for (let number = 0; number < KEYS; number += 1) await redis.set(`key:${number}`, 'x'.repeat(1_000));
}

describe('three machines that Prometheus watches', function () {
  let servers: readonly PiazzaServer[] = [];
  let prometheus: Prometheus | undefined;
  let redis: Redis | undefined;
  let [beforeBackup, backupAt] = [0, 0];

  const valuesOf = async (query: string): Promise<readonly number[]> =>
    (await prometheus.query(query)).map(({ value }) => Number(value[1]));
  const untilIs = (query: string, value: number): Promise<void> =>
    until(`${query} is ${value}`, async () => String(await valuesOf(query)) === `${value}`);
  const statusAt = async (server: PiazzaServer): Promise<Status> =>
    decodeStatus((await server.get('/status')).text);

  async function leaderAmong(some: readonly PiazzaServer[]): Promise<PiazzaServer | undefined> {
    for (const server of some)
      if (/^piazza_leader 1$/m.test((await server.get('/metrics')).text)) return server;
    return undefined;
  }

  /** Whether or not it has held for long enough. The disk of the tests may really be low. */
  async function alertsThatHold(): Promise<readonly string[]> {
    const { bavail, blocks } = statfsSync(servers[0].dir);
    const names: string[] = [];
    for (const { name, query } of await prometheus.rules())
      if ((await valuesOf(query)).length > 0) names.push(name);
    return names.filter((name) => name !== 'PiazzaDiskLow' || bavail / blocks > 0.11);
  }

  before(async function () {
    if (!hasTool('prometheus') || !hasTool('promtool')) this.skip();
    servers = piazzaServers(3);
    for (const [place, server] of servers.entries())
      server.args = [...server.args, '--zone', `zone-${place}`];
    prometheus = new Prometheus();
    await prometheus.start(servers.map(({ host, httpPort }) => `${host}:${httpPort}`));
    await Promise.all(servers.map((server) => server.start()));
    await untilHealthy(servers);
    const { host, port, dir } = servers[0];
    await untilIs(
      'min(count_over_time(piazza_has_leader[1m])) > bool 1 and count(piazza_has_leader) == 3',
      1,
    );
    redis = new Redis({ host, port, retryStrategy: () => undefined });
    await write(redis);
    await redis.call('CF.COUNT', 'a', 'b').catch(() => undefined);
    await untilIs('piazza_last_backup_timestamp_seconds', 0);
    const backup = ['--connect', `${host}:${port}`, 'backup', join(dir, 'backup.rdb')];
    beforeBackup = Date.now();
    await toolOutput(process.execPath, [programFile('piazza-client'), ...backup]);
    backupAt = (await statusAt(servers[0])).lastBackupAt;
    await untilIs('piazza_last_backup_timestamp_seconds', backupAt / 1_000);
    await untilIs('piazza_keys', KEYS);
    await untilIs('piazza_safe', 1);
  });

  after(async () => {
    redis?.disconnect();
    await Promise.all([prometheus?.end(), removeAll(servers)]);
  });

  it('each have a report in the status', async () => {
    const reports = async () => processReportsOf(await statusAt(servers[0]));
    await until('reported', async () => (await reports())[0].usage.unknownCommands.length > 0);
    const all = await reports();
    expect(all.map(({ server }) => server.state).sort()).to.deep.equal(['leads', 'standby', 'standby']);
    expect(all[0].usage.unknownCommands).to.deep.equal([{ name: 'cf.count', count: 1 }]);
    expect(await redis.info('stats')).to.include(`evicted_keys:${all[0].usage.evictedKeys}\r\n`);
    for (const { usage } of all) {
      expect(usage.disk.freeBytes).to.be.within(1, usage.disk.totalBytes);
      expect(usage.memoryBytes).to.be.within(1e7, usage.memoryLimitBytes);
      expect(usage.fsyncMs).to.be.above(0);
      expect(usage.clockOffsetMs).to.be.within(-1_000, 1);
    }
    expect(backupAt).to.be.within(beforeBackup, Date.now());
  });

  it('pass promtool, and count the clients and commands of their own port', async () => {
    const pages = await Promise.all(servers.map(async (server) => (await server.get('/metrics')).text));
    for (const page of pages) await checkMetrics(page);
    const figures = (name: string) =>
      pages.map((page) => Number(new RegExp(`^${name}(?:\\{.*\\})? (\\S+)$`, 'm').exec(page)?.[1]));
    expect(figures('piazza_connected_clients')).to.deep.equal([1, 0, 0]);
    expect(figures('piazza_commands_total')[0]).to.be.above(KEYS);
    for (const bytes of figures('piazza_data_bytes')) expect(bytes).to.be.within(KEYS * 1_000, 1e6);
    expect(figures('piazza_healthy').sort()).to.deep.equal([1, NaN, NaN]);
  });

  it('have every metric that an alert names, and data for every panel', async () => {
    const alerts = (await prometheus.rules()).flatMap(
      ({ query }) => query.match(/piazza_\w+(\{.*?\})?/g) ?? [],
    );
    expect(alerts).to.include('piazza_has_leader');
    // Only a cluster with an archiver has its metrics.
    const { cluster } = JSON.parse(String(await redis.call('PIAZZA', 'ARCHIVE', 'VIEW')));
    await redis.call('PIAZZA', 'ARCHIVE', 'REPORT', JSON.stringify({ cluster, upTo: Date.now() }));
    await redis.pipeline(Array.from({ length: KEYS }, (_, at) => ['get', `key:${at}`])).exec();
    for (const query of [...alerts, ...grafanaQueries])
      await until(query, async () => (await valuesOf(query)).some(Number.isFinite));
  });

  it('meet the condition of no alert', async () => {
    expect(await alertsThatHold()).to.deep.equal([]);
  });

  it('name a leader that was killed, and still know the last backup', async () => {
    const leader = await leaderAmong(servers);
    await leader.kill();
    await untilIs(`piazza_process_up{machine="${leader.host}:${leader.port}"}`, 0);
    await untilIs('piazza_machines{state="alive"}', 2);
    await untilIs('piazza_keys', KEYS);
    expect(await alertsThatHold()).to.include.members(['PiazzaProcessDown', 'PiazzaNoFaultTolerance']);
    expect(await valuesOf('piazza_last_backup_timestamp_seconds')).to.deep.equal([backupAt / 1_000]);
    servers = [...servers.filter((server) => server !== leader), leader];
  });

  it('say nothing of the cluster at a leader without a quorum', async () => {
    const living = servers.slice(0, 2);
    const leader = await leaderAmong(living);
    living.find((server) => server !== leader).program.signal('SIGSTOP');
    await untilIs('piazza_has_leader', 0);
    const { text } = await leader.get('/metrics');
    expect(text).not.to.match(/^piazza_(healthy|safe|keys|machines|partitions|process_up)/m);
    expect(text).to.match(/^piazza_disk_free_bytes\{/m);
    expect(await alertsThatHold()).to.include('PiazzaNoLeader');
  });
});

describe('a ring that Prometheus watches', function () {
  let cluster: ClusterProcesses | undefined;
  after(() => cluster?.end());

  it("has the figures of its living slaves in the coordination server's metrics", async function () {
    if (!hasTool('promtool')) this.skip();
    cluster = await ClusterProcesses.start({ slaves: 3, coordination: ['--partitions', '16'] });
    const metrics = async (): Promise<string> =>
      (await fetch(`http://${HOST}:${cluster.ports.httpPort}/metrics`)).text();
    const redis = new Redis({ host: HOST, port: cluster.ports.port });
    await write(redis);
    await redis.evalsha('0'.repeat(40), 0).catch(() => undefined);
    redis.disconnect();
    await until('counted', async () => (await metrics()).includes(`piazza_keys ${KEYS}\n`));
    const page = await metrics();
    await checkMetrics(page);
    expect(page).to.include('piazza_error_replies_total{code="NOSCRIPT"} 1\n');
    expect(page.match(/^piazza_disk_free_bytes\S*/gm)).to.have.lengthOf(4);
    await cluster.slave('s1').kill();
    await until('gone', async () => !(await metrics()).includes('piazza_disk_free_bytes{slave="s1"}'));
  });
});
