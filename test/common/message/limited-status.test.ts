import { expect } from 'chai';

import { limitedMetrics, limitedStatus } from '../../../src/common/message/limited-status.ts';
import { processTable } from '../../../src/coordination/io/metrics/process-metrics.ts';
import { textOf } from '../../../src/coordination/io/metrics/registry.ts';
import { linesOf, statusOf } from '../../status/diagnosis/scenes.ts';

const SLOW = { ms: 2_000, command: 'function "acme\\"} payroll"' };

const status = statusOf({
  a: {
    usage: {
      unknownCommands: [
        { name: 'hunter2', count: 2 },
        { name: 'hunter3', count: 1 },
      ],
      rounds: { completed: 1, jobs: 1, abandoned: 0, running: SLOW, slowest: SLOW },
    },
  },
});
const [{ usage }] = status.slaves;

describe('the status for a limited user', () => {
  it('names no function and no unknown command, of a slave or of a gateway', () => {
    const withGateway = { ...status, machines: statusOf({ b: { server: { usage } } }).machines };
    expect(JSON.stringify(limitedStatus(withGateway))).not.to.match(/acme|payroll|hunter/);
  });

  it('still says that a command was slow, and how many were unknown', () => {
    expect(linesOf({ status: limitedStatus(status) }).join())
      .to.match(/held up by a command: .* give it less to do/)
      .and.include('does not know: (hidden) (3)');
  });
});

describe('the metrics for a limited user', () => {
  const slowestIn = (slave: string | undefined, slowest: object) =>
    limitedMetrics(
      textOf(processTable, [
        { slave, version: '1', usage: { ...usage, rounds: { ...usage.rounds, slowest } } },
      ]),
    ).match(/(?<=^piazza_slowest_round_seconds).*/gm);

  it('name the slaves that have held up a round, but no function', () => {
    expect(slowestIn('s1', SLOW)).to.eql(['{slave="s1",cause="a command"} 2']);
    expect(slowestIn(undefined, SLOW)).to.eql(['{cause="a command"} 2']);
    expect(slowestIn('s1', { ms: 2_000, slaves: ['s2'] })).to.eql(['{slave="s1",cause="slave s2"} 2']);
  });
});
