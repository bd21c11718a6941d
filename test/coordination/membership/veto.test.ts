/** An operator's veto: the order is answered when the slave has heard of it, and not before. */
import { expect } from 'chai';

import { slaveId } from '../../../src/common/ids.ts';
import type { CoordinatorBench } from '../../support/fakes/coordinator-bench.ts';
import { type Cast, cast } from '../../support/fakes/coordinator-scenes.ts';
import { SETTINGS } from '../../support/fakes/slave-bench.ts';

const voting = (): Cast => cast('abc', { ...SETTINGS, replication: 'two-phase' });

/** Gives the order, and returns what it was answered with; undefined: nothing yet. */
function order(bench: CoordinatorBench, name: string): string | undefined {
  bench.effects = [];
  bench.feed({ kind: 'order', request: 7, order: { kind: 'veto', slave: slaveId(name), isOn: true } });
  return replyOf(bench);
}

function replyOf(bench: CoordinatorBench): string | undefined {
  const reply = bench.of('order-answer').at(-1);
  return reply === undefined ? undefined : (reply.refusal ?? 'taken');
}

describe('an order to veto', () => {
  it('is answered when the slave has heard of it', () => {
    const { bench, owner } = voting();
    expect(order(bench, owner)).to.equal(undefined);
    expect(bench.sent(owner, 'veto')).to.have.length(1);
    bench.says(owner, { kind: 'vetoing', isOn: false });
    expect(replyOf(bench)).to.equal(undefined);
    bench.says(owner, { kind: 'vetoing', isOn: true });
    expect(replyOf(bench)).to.equal('taken');
  });

  it('is refused when the slave says nothing', () => {
    const { bench, owner } = voting();
    order(bench, owner);
    bench.wait(2_100);
    expect(replyOf(bench)).to.equal(`${owner} did not answer`);
  });

  it('is refused for a slave that nobody knows, and where slaves do not vote', () => {
    expect(order(voting().bench, 'z')).to.equal('there is no slave z');
    const { bench, owner } = cast();
    expect(order(bench, owner)).to.equal('with --replication successor, slaves do not vote on writes');
  });
});
