/** The coordination server's metrics, as Prometheus reads them. */
import { expect } from 'chai';

import type { Status } from '../../../../src/common/message/admin.ts';
import type { Metrics } from '../../../../src/coordination/io/metrics/registry.ts';
import { Happenings, serverMetrics } from '../../../../src/coordination/io/metrics/server-metrics.ts';
import { statusOf } from '../../../../src/coordination/reporting/status.ts';
import { founded } from '../../../support/fakes/coordinator-bench.ts';

const metricsOf = (status: Status, errors = new Map<string, number>()): Metrics =>
  serverMetrics({
    happenings: new Happenings(),
    status: () => status,
    links: () => ({ open: 0, unregistered: 0, turnedAway: 0, malformed: 0 }),
    heartbeatsMalformed: () => 0,
    heartbeatsForged: () => 0,
    gateway: () => ({ commands: 9, errors, waiting: 0, inFlight: 0, clients: 1, messagesMissed: 0 }),
  });

describe("the coordination server's metrics", () => {
  it('count errors by code, and unknown outcomes by their cause', async () => {
    const status = statusOf(founded('ab').bench.state);
    const errors = new Map([
      ['CLUSTERDOWN', 2],
      ['UNCERTAIN copy-slow', 3],
    ]);
    const { text } = metricsOf(status, errors);
    await text();
    errors.set('UNCERTAIN copy-slow', 5).set('UNCERTAIN disk-slow', 1);
    const lines = (await text()).split('\n').filter((line) => line.startsWith('piazza_errors_total'));
    expect(lines).to.deep.equal([
      'piazza_errors_total{code="CLUSTERDOWN"} 2',
      'piazza_errors_total{code="UNCERTAIN",cause="copy-slow"} 5',
      'piazza_errors_total{code="UNCERTAIN",cause="disk-slow"} 1',
    ]);
  });

  it('count the unknown outcomes of which slaves have told their own clients, by cause', async () => {
    const status = statusOf(founded('ab').bench.state);
    const uncertain = [{ cause: 'changed-hands', count: 3 }];
    const slaves = status.slaves.map((slave, place) => (place === 0 ? { ...slave, uncertain } : slave));
    const { text } = metricsOf({ ...status, slaves });
    expect((await text()).split('\n')).to.include(
      'piazza_slave_uncertain_total{slave="a",cause="changed-hands"} 3',
    );
  });

  it('say how long writes take, as the slaves have measured it', async () => {
    const status = statusOf(founded('ab').bench.state);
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
