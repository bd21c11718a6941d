import { expect } from 'chai';

import { type CoordinatorBench, founded } from '../../support/fakes/coordinator-bench.ts';

const HOUR_MS = 3_600_000;

const refuse = (bench: CoordinatorBench, client: string): unknown =>
  bench.feed({ kind: 'cross-slot', command: 'MSET', client });

const eventsOf = ({ state }: CoordinatorBench) =>
  state.chronicle.events.filter(({ kind }) => kind === 'cross-slot');

describe('the event of a CROSSSLOT', () => {
  it('names the command, the client and both remedies, also if the gateway is in a slave', () => {
    const { bench } = founded('a');
    bench.says('a', { kind: 'cross-slot', command: 'MSET', client: 'ada at 10.0.0.1:1 (web)' });
    const [{ level, text }] = eventsOf(bench);
    expect(level).to.equal('warn');
    expect(text).to.match(/^CROSSSLOT: MSET of ada at 10\.0\.0\.1:1 \(web\) .*\{tag\}.*a gateway/);
  });

  it('is not repeated for other connections of the client, not even by the next leader', () => {
    const { bench } = founded('a');
    refuse(bench, 'ada at 10.0.0.1:1');
    bench.wait(1_000);
    const next = bench.restart();
    refuse(next, 'ada at 10.0.0.1:2');
    expect(eventsOf(next)).to.have.length(1);
    refuse(next, 'ada at 10.0.0.2:2');
    expect(eventsOf(next)).to.have.length(2);
  });

  it('comes at most ten times an hour, and thirty times a day', () => {
    const { bench } = founded('a');
    const counts = [0, 1, 2, 3, 24].map((hour) => {
      bench.now = (1 + hour) * HOUR_MS;
      for (let client = 0; client < 50; client += 1) refuse(bench, `user-${hour}-${client}`);
      return eventsOf(bench).length;
    });
    expect(counts).to.deep.equal([10, 20, 30, 30, 40]);
  });
});
