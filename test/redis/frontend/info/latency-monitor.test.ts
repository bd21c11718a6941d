/** LATENCY, about commands that reached the threshold. */
import { expect } from 'chai';

import { LatencyMonitor } from '../../../../src/redis/frontend/info/latency-monitor.ts';

const args = (line: string): readonly Buffer[] => line.split(' ').map((arg) => Buffer.from(arg));

describe('the latency monitor', () => {
  it('keeps the worst time of each second, by event, until it is reset', () => {
    const monitor = new LatencyMonitor();
    const ask = (line: string) => monitor.answer(args(`LATENCY ${line}`), true);
    monitor.note(args('KEYS *'), 30.5, 1_000);
    monitor.note(args('KEYS *'), 20, 1_900);
    monitor.note(args('SORT a'), 10, 2_000);
    monitor.note(args('GET a'), 10, 2_000);
    expect(ask('HISTORY command')).to.deep.equal([
      [1, 30],
      [2, 10],
    ]);
    expect(ask('RESET fast-command nonesuch')).to.equal(1);
    expect(ask('LATEST')).to.deep.equal([[Buffer.from('command'), 2, 10, 30, 60, 3]]);
    expect([ask('RESET'), ask('LATEST')]).to.deep.equal([1, []]);
  });
});
