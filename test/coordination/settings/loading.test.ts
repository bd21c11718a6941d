/** Machines with files of a Redis: when the leader keeps clients out for them, and how the event log words their orders. */
import { expect } from 'chai';

import { statusOf } from '../../../src/coordination/reporting/status.ts';
import { dumpText } from '../../../src/coordination/settings/loading.ts';
import { CoordinatorBench, founded } from '../../support/fakes/coordinator-bench.ts';

describe('a slave that expects a dump', () => {
  it('keeps the clients of all machines out before the cluster is founded', () => {
    const bench = new CoordinatorBench({});
    bench.register('a');
    bench.register('b', { expectsDump: true });
    bench.persist();
    expect(bench.sent('a', 'users').at(-1)?.dump).to.deep.equal({ by: 'b', stage: 'claimed', offers: [] });
    expect(statusOf(bench.state).dump).to.equal('choosing');
  });

  it('does not disturb a cluster that may have data', () => {
    const { bench } = founded('ab');
    bench.register('c', { expectsDump: true });
    bench.persist();
    expect(statusOf(bench.state).dump).to.equal(undefined);
  });
});

describe('an order that names the files of a Redis', () => {
  it('is an offer only before they are loaded', () => {
    const offers = [{ by: 'a', age: { savedAt: 1, changedAt: 1, print: 1 } }];
    expect(dumpText({ by: 'a', stage: 'claimed', offers })).to.include('offers');
    expect(dumpText({ by: 'a', stage: 'loading', offers })).to.include('"loading"');
  });
});
