/** What a slave that was killed knows to be committed beyond its last checkpoint (N6). */
import { expect } from 'chai';

import { seal } from '../../../src/common/store/sealed.ts';
import { COMMIT_MARK_KEY } from '../../../src/slave/log/store-layout.ts';
import { cluster, configuration, exchange, K1, P, type SlaveBench } from '../../support/fakes/slave-bench.ts';

describe('the commit mark', () => {
  /** An owner and a follower after three writes, with this pause before each. */
  function afterWrites(pauseMs: number): readonly SlaveBench[] {
    const benches = cluster(configuration(3, 'ac'), { logKeepBytes: 1 << 20 }, 'ac');
    for (const value of [1, 2, 3]) {
      for (const bench of benches) bench.wait(pauseMs);
      benches[0].ask(`SET ${K1} ${value}`);
      exchange(benches);
    }
    return benches;
  }

  it('proves all entries but the last one, at the owner and at a follower', () => {
    for (const bench of afterWrites(110)) {
      const { committed, log, table } = bench.restart().replica;
      expect([committed, table.applied.seq, table.checkpointed.seq]).to.deep.equal([
        log.end.seq - 1,
        committed,
        0,
      ]);
    }
  });

  it('proves the last entry, too, a heartbeat after it was committed', () => {
    const benches = afterWrites(1);
    for (let beat = 0; beat < 2; beat += 1) {
      for (const bench of benches) bench.wait(bench.settings.heartbeatMs);
      for (const bench of benches) bench.tick();
      exchange(benches);
    }
    for (const bench of benches) {
      const { committed, log, table } = bench.restart().replica;
      expect([committed, table.checkpointed.seq]).to.deep.equal([log.end.seq, 0]);
    }
  });

  it('is not written with every commit', () => {
    const { committed, log } = afterWrites(1)[0].restart().replica;
    expect(committed).to.be.below(log.end.seq - 1);
  });

  it('counts for nothing in a log that has another entry there', () => {
    const [owner] = afterWrites(110);
    const value = seal([[P, 2, owner.replica.log.end.seq]]);
    owner.disk.commit([{ kind: 'put', key: COMMIT_MARK_KEY, value }], () => undefined);
    owner.persist();
    expect(owner.restart().replica.committed).to.equal(0);
  });
});
