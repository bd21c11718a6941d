/** Leadership transfers in batches: one number and one frame for all of a batch, and the next when all of it is open again. */
import { expect } from 'chai';

import { epoch, type Partition, slaveId } from '../../../src/common/ids.ts';
import type { ToSlave } from '../../../src/common/message/control.ts';
import { type CoordinatorBench, founded } from '../../support/fakes/coordinator-bench.ts';
import { type Kind, SETTINGS } from '../../support/fakes/slave-bench.ts';

const PARTITIONS = 64;

type Quiesce = Kind<ToSlave, 'calm'>;

/** `a` and `b` share 64 partitions without replicas, and `b` is to leave. */
function leaving(): CoordinatorBench {
  const { bench } = founded('ab', { ...SETTINGS, partitions: PARTITIONS, replicas: 1 });
  for (const name of 'ab') serve(bench, name);
  bench.order({ kind: 'drain', slave: slaveId('b') });
  bench.persist();
  return bench;
}

const configurationsOf = ({ state }: CoordinatorBench) => state.view.configurations;

function serve(bench: CoordinatorBench, name: string): void {
  const items = configurationsOf(bench).flatMap((configuration, index) =>
    configuration.members[0]?.slave === name
      ? [{ partition: index as Partition, epoch: configuration.epoch }] // An index of configurations.
      : [],
  );
  bench.says(name, { kind: 'serving', items });
  bench.persist();
}

/** Every grow that `b` was ordered, and has not carried out. */
function growAll(bench: CoordinatorBench): void {
  for (const { epoch: number, partition, members, ownerNonce } of bench.sent('b', 'grow')) {
    if ((configurationsOf(bench)[partition]?.epoch ?? 0) >= number) continue;
    bench.says('b', { kind: 'grown', partition, configuration: { epoch: number, members, ownerNonce } });
  }
  bench.persist();
}

function answer(bench: CoordinatorBench, name: string, { epoch: number, partitions }: Quiesce): void {
  const replies = partitions.map((partition) => ({
    partition,
    end: { epoch: epoch(0), seq: 0 },
    leases: [],
    unknownLeasesMs: 0,
    adopted: configurationsOf(bench)[partition] ?? expect.fail(),
  }));
  bench.says(name, { kind: 'fenced', epoch: number, answers: replies });
  bench.persist();
}

function answerAll(bench: CoordinatorBench, quiesce: Quiesce): void {
  answer(bench, 'b', quiesce);
  answer(bench, 'a', quiesce);
}

describe('the leadership transfers of a slave that is to leave', () => {
  it('begin with sixteen copies at a time, ordered under one number', () => {
    const grows = leaving().sent('b', 'grow');
    expect(grows).to.have.length(16);
    expect(new Set(grows.map((order) => order.epoch)).size).to.equal(1);
  });

  it('go in batches: a sixteenth of all partitions under one number, in one frame', () => {
    const bench = leaving();
    growAll(bench);
    const first = bench.lastSent('b', 'calm');
    expect(first.partitions, 'it was ready before the others').to.have.length(1);
    answerAll(bench, first);
    serve(bench, 'a');
    expect(bench.sent('b', 'calm')).to.have.length(2);
    expect(bench.lastSent('b', 'calm').partitions).to.have.length(PARTITIONS / 16);
  });

  it('wait until all of the last batch is open again, and not for ever', () => {
    const bench = leaving();
    growAll(bench);
    answerAll(bench, bench.lastSent('b', 'calm'));
    expect(bench.sent('b', 'calm')).to.have.length(1);
    bench.wait(900);
    expect(bench.sent('b', 'calm')).to.have.length(1);
    bench.wait(200);
    expect(bench.sent('b', 'calm').length).to.be.above(1);
  });
});
