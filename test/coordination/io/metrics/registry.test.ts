/** A table of metrics, as Prometheus reads it. */
import { expect } from 'chai';

import { emptyHistogram, observe } from '../../../../src/common/histogram.ts';
import { createMetrics, type Metric, textOf } from '../../../../src/coordination/io/metrics/registry.ts';

const linesOf = (kind: Metric<void>['kind'], read: Metric<void>['read']): readonly string[] =>
  textOf({ x: { kind, help: 'Help', read } }, undefined)
    .split('\n')
    .filter(Boolean);

describe('metrics', () => {
  it('have their help, their type and their value', () => {
    expect(linesOf('counter', () => 0)).to.deep.equal([
      '# HELP piazza_x Help',
      '# TYPE piazza_x counter',
      'piazza_x 0',
    ]);
  });

  it('are absent, not 0, if they are not known', () => {
    expect(linesOf('gauge', () => undefined)).to.deep.equal([]);
    expect(linesOf('gauge', () => [[{ slave: 'a' }, undefined]])).to.deep.equal([]);
  });

  it('keep any text within its label', () => {
    const lines = linesOf('gauge', () => [[{ name: 'a"} 1\n\\', absent: undefined }, 2]]);
    expect(lines.at(-1)).to.equal(String.raw`piazza_x{name="a\"} 1\n\\"} 2`);
  });

  it('show a histogram with cumulative buckets, in seconds', () => {
    const histogram = emptyHistogram();
    for (const ms of [1, 1.5, 9_997.5]) observe(histogram, ms);
    expect(linesOf('histogram', () => [[{}, histogram]])).to.include.members([
      'piazza_x_bucket{le="0.0005"} 0',
      'piazza_x_bucket{le="0.001"} 1',
      'piazza_x_bucket{le="5"} 2',
      'piazza_x_bucket{le="+Inf"} 3',
      'piazza_x_sum 10',
      'piazza_x_count 3',
    ]);
  });

  it('of the process come along', async () => {
    const { user, system } = process.cpuUsage();
    const fresh = await createMetrics(async () => '').text();
    const seconds = Number(/^piazza_process_cpu_seconds_total (\S+)$/m.exec(fresh)?.[1]);
    expect(seconds, 'counted from the start').to.be.at.least((user + system) / 1e6);
    for (const what of ['handles', 'requests', 'resources'])
      expect(fresh).to.match(
        new RegExp(`^# TYPE (piazza_nodejs_active_${what}_total) gauge\\n\\1 \\d+$`, 'm'),
      );
    const lagSeconds = Number(/^piazza_nodejs_eventloop_lag_min_seconds (\S+)$/m.exec(fresh)?.[1]);
    expect(lagSeconds, 'measured before it is told').to.be.below(10);
  });
});
