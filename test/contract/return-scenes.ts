/** An owner `a`, and a slave `c` that is left out and comes back. */
import { expect } from 'chai';

import { epoch } from '../../src/common/ids.ts';
import type { Position } from '../../src/slave/log/position.ts';
import { isRetired } from '../../src/slave/replication/replica.ts';
import { grow as orderGrow, valueAt } from '../slave/migration/growing.ts';
import {
  cluster,
  configuration,
  exchange,
  K1,
  K2,
  K3,
  P,
  type SlaveBench,
} from '../support/fakes/slave-bench.ts';

export const KEEP = { logKeepBytes: 1 << 20 };

/** `a` owns and `c` copies; then `c` is left out, and the world goes on without it. */
export function separated(options: Parameters<typeof cluster>[1] = KEEP): readonly [SlaveBench, SlaveBench] {
  const [a, c] = cluster(configuration(3, 'ac'), options, 'ac') as [SlaveBench, SlaveBench];
  for (const name of [K1, K2]) a.ask(`SET ${name} old`);
  exchange([a, c]);
  told(a);
  exchange([a, c]);
  a.fence(4);
  a.persist();
  a.announce(configuration(4, 'a'));
  exchange([a, c]);
  expect(a.run(`DEL ${K1}`)).to.equal('1');
  expect(a.run(`SET ${K2} new`)).to.equal('OK');
  expect(a.run(`SET ${K3} new`)).to.equal('OK');
  return [a, c];
}

/** Copies hear of commits with the tick. */
export function told(bench: SlaveBench): void {
  bench.wait(50);
  bench.tick();
}

export function leftOut(bench: SlaveBench): SlaveBench {
  bench.announce(configuration(4, 'a'));
  bench.persist();
  return bench;
}

export const grow = (owner: SlaveBench, number = 5, base = 4): void => orderGrow(owner, { number, base });

/** Lets the two talk, and counts the parts of a snapshot that were sent. */
export function talk(a: SlaveBench, c: SlaveBench): number {
  let parts = 0;
  exchange([a, c], (_, { message }) => {
    if (message.kind === 'copy-part') parts += 1;
    return false;
  });
  return parts;
}

/** `a` has asked `c` what it has, and nothing that `c` says has arrived. */
export function asked(): readonly [SlaveBench, SlaveBench] {
  const [a, c] = separated();
  leftOut(c);
  grow(a);
  exchange([a, c], (from) => from === 'c');
  return [a, c];
}

/** What `c` says it has, whenever that reaches the owner. */
export function offer(owner: SlaveBench, has: Position): void {
  owner.from('c', { kind: 'copy-offer', partition: P, epoch: epoch(4), grow: epoch(5), has });
}

/** So much later it has given up what it kept. */
export function giveUp(former: SlaveBench): void {
  former.wait(400_000);
  told(former);
  former.persist();
  expect(isRetired(former.replica)).to.equal(false);
}

export function expectWhole(a: SlaveBench, c: SlaveBench, number = 5): void {
  expect(a.replica.configuration.epoch).to.equal(number);
  told(a);
  talk(a, c);
  expect([K1, K2, K3].map((name) => valueAt(c, name))).to.deep.equal([undefined, 'new', 'new']);
  expect(c.picture).to.include({ role: 'follower', committed: a.replica.committed });
}

export function checkpointAndTrim(bench: SlaveBench): void {
  for (let round = 0; round < 3; round += 1) bench.fill();
}
