/** Members report digests of the same positions (K7). */
import { expect } from 'chai';

import type { TableDigest } from '../../../src/common/message/control.ts';
import {
  cluster,
  configuration,
  exchange,
  K1,
  K2,
  P,
  type SlaveBench,
} from '../../support/fakes/slave-bench.ts';
import { SCRUB_MS } from '../../support/fakes/table-damage.ts';

const lastOf = (bench: SlaveBench): readonly TableDigest[] =>
  bench.toldOf('digests').at(-1)?.items[0]?.digests ?? [];

describe('the digests of two members', () => {
  let a: SlaveBench;
  let b: SlaveBench;

  beforeEach(() => {
    [a, b] = cluster(configuration(3, 'ab'), {}, 'ab') as [SlaveBench, SlaveBench];
  });

  function pass(ms: number, ...commands: readonly string[]): void {
    for (const bench of [a, b]) bench.wait(ms);
    if (commands.length > 0) a.ask(...commands);
    exchange([a, b]);
    for (const bench of [a, b]) bench.tick();
    exchange([a, b]);
  }

  it('are equal while the partition is idle', () => {
    pass(100, `SET ${K1} one`, `SET ${K2} two`);
    for (let round = 0; round < 8; round += 1) pass(SCRUB_MS / 4);
    expect(lastOf(a)).to.deep.equal(lastOf(b));
    expect(lastOf(a).map(({ count }) => count)).to.deep.equal([2]);
  });

  it('have a position in common while it is busy, although their other checkpoints differ', () => {
    b.wait(3_300);
    for (let round = 0; round < 100; round += 1) pass(1_000, `INCR ${K1}`);
    const [ofA, ofB] = [a, b].map(({ replica }) => replica.table.agreed);
    expect(ofA).to.be.an('object').and.to.deep.equal(ofB);
    expect(lastOf(a)).to.have.length(2);
  });

  it('are not reported of a position that a full sync may have been ahead of', () => {
    pass(100, `SET ${K1} one`);
    pass(SCRUB_MS / 2);
    pass(SCRUB_MS / 2 - 200);
    a.ask(`SET ${K1} two`);
    a.wait(200);
    a.tick();
    expect([a.replica.table.checkpointed.seq > 0, a.toldOf('digests')]).to.deep.equal([true, []]);
  });

  it('make the one damaged that a majority contradicts', () => {
    b.control({ kind: 'diverged', partition: P });
    expect(b.toldOf('damaged').map(({ partitions }) => partitions)).to.deep.equal([[P]]);
  });
});
