/** A table of metrics, as Prometheus reads it. */
import { expect } from 'chai';

import { createMetrics } from '../../../../src/coordination/io/metrics/registry.ts';

describe('metrics', () => {
  let accepted = 3;
  let states = ['alive', 'dead'];
  const metrics = createMetrics({
    links_total: { kind: 'counter', help: 'Links accepted.', read: () => accepted },
    slaves: {
      kind: 'gauge',
      help: 'Slaves by state.',
      labels: ['state'],
      readEach: () => states.map((state) => [{ state }, 3]),
    },
  });

  it('are read whenever they are collected', async () => {
    expect(await metrics.text()).to.match(/^piazza_links_total 3$/m);
    accepted = 5;
    states = ['alive'];
    const text = await metrics.text();
    expect(text).to.include('# HELP piazza_links_total Links accepted.');
    expect(text).to.match(/^piazza_links_total 5$/m);
    expect(text).to.include('piazza_slaves{state="alive"} 3');
    expect(text).not.to.include('state="dead"');
  });

  it('of the process come along', async () => {
    const fresh = await createMetrics({}).text();
    expect(fresh).to.include('piazza_process_cpu_seconds_total');
    const lagSeconds = Number(/^piazza_nodejs_eventloop_lag_min_seconds (\S+)$/m.exec(fresh)?.[1]);
    expect(lagSeconds, 'measured before it is told').to.be.below(10);
  });
});
