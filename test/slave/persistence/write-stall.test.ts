/** When commits wait for a checkpoint of many small keys, and what that says about the disk. */
import { expect } from 'chai';

import { instant } from '../../../src/common/time.ts';
import { CommitWatch } from '../../../src/slave/persistence/commit-watch.ts';
import { isStalled, stallBytesOf } from '../../../src/slave/persistence/write-stall.ts';
import { cluster, configuration, K1, type SlaveBench } from '../../support/fakes/slave-bench.ts';

/** Its log goes on, and its tables do not. */
function write(bench: SlaveBench, name: string, thousands: number): void {
  for (let batch = 0; batch < thousands; batch += 1) {
    bench.ask(`MSET ${Array.from({ length: 1_000 }, (_, at) => `{${K1}}${name}${batch}:${at} x`).join(' ')}`);
    while (bench.disk.pending > 0) bench.disk.completeNext();
  }
  bench.tick();
}

function checkpointing(thousands: number): SlaveBench {
  const [bench] = cluster(configuration(3, 'a'), { logKeepBytes: 64 << 20 }, 'a') as [SlaveBench];
  write(bench, 'first', thousands);
  expect(isStalled(bench.state), 'with no checkpoint to wait for').to.equal(false);
  expect(bench.replica.table.checkpointing).not.to.equal(undefined);
  return bench;
}

describe('a write stall', () => {
  it('begins when many keys wait behind a checkpoint, however large that is, and ends with it', () => {
    const bench = checkpointing(50);
    write(bench, 'second', 24);
    expect([isStalled(bench.state), stallBytesOf(bench.state)]).to.deep.equal([false, 0]);
    write(bench, 'third', 1);
    expect(isStalled(bench.state)).to.equal(true);
    expect(bench.state.host.holdsMuch, 'so an owner of `raft` waits for its own log').to.equal(true);
    bench.persist();
    expect([isStalled(bench.state), stallBytesOf(bench.state)]).to.deep.equal([false, 0]);
  });

  it('leaves an owner of `raft` to wait for its own log while a full memtable cannot be checkpointed', () => {
    const bench = checkpointing(13);
    write(bench, 'second', 25);
    bench.replica.table.checkpointing = undefined;
    bench.replica.durable -= 1;
    bench.tick();
    const { waitingKeys, holdsMuch } = bench.state.host;
    expect({ waitingKeys, holdsMuch }).to.deep.equal({ waitingKeys: 0, holdsMuch: true });
  });

  it('begins when more than 128 MiB wait for checkpoints', () => {
    const [{ state }] = cluster(configuration(3, 'a'), {}, 'a') as [SlaveBench];
    const stallAt = (mib: number): readonly unknown[] => {
      state.host.heldBytes = mib << 20;
      return [isStalled(state), stallBytesOf(state) >> 20];
    };
    expect(stallAt(100)).to.deep.equal([false, 0]);
    expect(stallAt(128)).to.deep.equal([false, 0]);
    expect(stallAt(129)).to.deep.equal([true, 129]);
  });

  it('lets 4 MiB pass the checkpoint of the largest value, which still excuses the disk', () => {
    const [bench] = cluster(configuration(3, 'a'), { logKeepBytes: 64 << 20 }, 'a') as [SlaveBench];
    const stallsAt = (name: string, bytes: number): boolean => {
      const request = bench.request(`SET {${K1}}${name} x`);
      const args = [...request.args.slice(0, 2), Buffer.alloc(bytes)];
      bench.feed({ kind: 'requests', requests: [{ ...request, args }] });
      const stalls = isStalled(bench.state);
      while (!stalls && bench.disk.pending > 0) bench.disk.completeNext();
      bench.tick();
      return stalls;
    };
    expect([stallsAt('large', 128 << 20), stallsAt('a', 10), stallsAt('b', 3 << 20)]).to.not.include(true);
    expect(bench.replica.table.memtables.frozen.bytes).to.be.above(128 << 20);
    expect(stallBytesOf(bench.state)).to.be.above(128 << 20);
    expect(stallsAt('c', 2 << 20)).to.equal(true);
    bench.persist();
    expect(isStalled(bench.state)).to.equal(false);
  });

  it('makes the slave busy for as long as a page for each key may take, and then its disk counts as hung', () => {
    const bench = checkpointing(13);
    write(bench, 'second', 25);
    const watch = new CommitWatch(() => stallBytesOf(bench.state));
    watch.begun('log', 100, instant(0));
    expect(watch.isHeldUp).to.equal(true);
    expect([9_000, 11_000].map((ms) => watch.isHung(instant(ms), 600))).to.deep.equal([false, true]);
  });

  it('excuses no disk while a checkpoint would have to wait for the log', () => {
    const bench = checkpointing(13);
    write(bench, 'second', 25);
    bench.replica.durable -= 1;
    expect([isStalled(bench.state), stallBytesOf(bench.state)]).to.deep.equal([false, 0]);
  });
});
