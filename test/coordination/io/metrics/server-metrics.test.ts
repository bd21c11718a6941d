/** The coordination server's metrics, as Prometheus reads them. */
import { expect } from 'chai';

import type { Status } from '../../../../src/common/message/admin.ts';
import type { Metrics } from '../../../../src/coordination/io/metrics/registry.ts';
import {
  EventCounters,
  serverMetrics,
  type Sources,
} from '../../../../src/coordination/io/metrics/server-metrics.ts';
import { statusOf } from '../../../../src/coordination/reporting/status.ts';
import { founded } from '../../../support/fakes/coordinator-bench.ts';
import { USAGE } from '../../../support/fakes/usage.ts';

const twoSlaves = (): Status => ({
  ...statusOf(founded('ab').bench.state),
  coordination: { pid: 1, uptimeMs: 1_000, version: '1.0.0' },
  journal: { keepers: ['h:1'], away: 0, critical: [] },
  machines: [{ address: 'h', servers: [{ address: 'h:1', state: 'leads' }], slaves: ['a', 'b'] }],
  safety: { isSafe: true },
});

const metricsOf = (
  status: Status,
  errors = new Map<string, number>(),
  more: Partial<Sources> = {},
): Metrics =>
  serverMetrics({
    eventCounters: new EventCounters(),
    leader: () => 'here',
    status: () => status,
    findings: () => [],
    links: () => ({ open: 0, unregistered: 0, turnedAway: 0, malformed: 0 }),
    heartbeatsMalformed: () => 0,
    heartbeatsForged: () => 0,
    own: async () => ({
      slave: undefined,
      usage: USAGE,
      gateway: { commands: 9, errors, waiting: 0, inFlight: 0, clients: 1 },
    }),
    ...more,
  });

describe("the coordination server's metrics", () => {
  for (const leader of ['elsewhere', 'none'] as const)
    it(`are only its own if the leader is ${leader}`, async () => {
      const text = await metricsOf(twoSlaves(), undefined, {
        leader: () => leader,
      }).text();
      expect(text).not.to.match(/^piazza_(healthy|slaves|partitions|epoch|waiting|machines|last_backup)/m);
      expect(text.split('\n')).to.include.members([
        'piazza_leader 0',
        `piazza_has_leader ${Number(leader === 'elsewhere')}`,
        'piazza_connected_clients 2',
      ]);
    });

  it('count the findings of the diagnosis from 0 on, without notes', async () => {
    const found = { level: 'error', check: 'damage', text: '', advice: '', machine: 'a:6379' } as const;
    const findings = () => [found, found, { ...found, level: 'note' as const }];
    const text = await metricsOf(twoSlaves(), undefined, { findings }).text();
    expect(text.match(/^piazza_findings.*damage.*/gm)).to.deep.equal([
      'piazza_findings{check="damage",level="error"} 0',
      'piazza_findings{check="damage",level="warning"} 0',
      'piazza_findings{check="damage",level="error",machine="a:6379"} 2',
    ]);
  });

  it('have the usage of separate slaves, but not of other piazza-servers', async () => {
    const status = twoSlaves();
    const slaves = status.slaves.map((slave) => ({ ...slave, usage: USAGE }));
    const servers = [{ address: 'h:1', state: 'standby', slave: 'a' }] as const;
    const machines = [{ address: 'h', servers, slaves: ['a', 'b'] }];
    const text = await metricsOf({ ...status, slaves, machines }, undefined, {
      own: async () => undefined,
    }).text();
    expect(text.match(/^piazza_(memory_bytes|clients|process_up).*/gm)).to.deep.equal([
      'piazza_process_up{machine="h",server="h:1",slave="a"} 1',
      'piazza_process_up{machine="h",slave="b"} 1',
      'piazza_memory_bytes{slave="b"} 100000000',
    ]);
  });

  it('count errors by code, and unknown outcomes by their cause', async () => {
    const status = twoSlaves();
    const errors = new Map([
      ['CLUSTERDOWN', 2],
      ['UNCERTAIN copy-slow', 3],
    ]);
    const { text } = metricsOf(status, errors);
    await text();
    errors.set('UNCERTAIN copy-slow', 5).set('UNCERTAIN disk-slow', 1);
    const lines = (await text()).split('\n').filter((line) => /^piazza_errors_total.* [1-9]/.test(line));
    expect(lines).to.deep.equal([
      'piazza_errors_total{code="CLUSTERDOWN"} 2',
      'piazza_errors_total{code="UNCERTAIN",cause="copy-slow"} 5',
      'piazza_errors_total{code="UNCERTAIN",cause="disk-slow"} 1',
    ]);
  });

  it('count the unknown outcomes of which slaves have told their own clients, by cause', async () => {
    const status = twoSlaves();
    const uncertain = [{ cause: 'changed-hands', count: 3 }];
    const slaves = status.slaves.map((slave, place) => (place === 0 ? { ...slave, uncertain } : slave));
    const { text } = metricsOf({ ...status, slaves });
    expect((await text()).split('\n')).to.include(
      'piazza_slave_uncertain_total{slave="a",cause="changed-hands"} 3',
    );
  });

  it('have the counters of errors at 0 before the first, so that a rate sees it', async () => {
    const status = twoSlaves();
    const slaves = status.slaves.map((slave) => ({ ...slave, commands: slave.id === 'a' ? 0 : undefined }));
    const text = await metricsOf({ ...status, slaves }).text();
    expect(text.split('\n')).to.include.members([
      'piazza_errors_total{code="CLUSTERDOWN"} 0',
      'piazza_errors_total{code="UNCERTAIN",cause="copy-slow"} 0',
      'piazza_slave_uncertain_total{slave="a",cause="disk-slow"} 0',
    ]);
    expect(text, 'a slave that has not reported').not.to.include('uncertain_total{slave="b"');
  });

  it('say how long writes take, as the slaves have measured it', async () => {
    const status = twoSlaves();
    const [first] = status.slaves;
    const writeTimes = { writes: 4, loggedUs: 1_000, storedUs: 8_000, committedUs: 12_000 };
    const slaves = first === undefined ? [] : [{ ...first, writeTimes }];
    const { text } = metricsOf({ ...status, slaves });
    const lines = (await text()).split('\n').filter((line) => /^piazza_writes?_/.test(line));
    expect(lines).to.deep.equal([
      'piazza_writes_measured_total{slave="a"} 4',
      'piazza_write_seconds_total{slave="a",until="logged"} 0.001',
      'piazza_write_seconds_total{slave="a",until="stored"} 0.008',
      'piazza_write_seconds_total{slave="a",until="committed"} 0.012',
    ]);
  });
});
