/** The situations from which the tests of the hard state begin. */
import { expect } from 'chai';
import { epoch } from '../../../src/common/ids.ts';
import type { FenceReply } from '../../../src/common/message/control.ts';
import { lookup } from '../../../src/slave/tables/tables.ts';
import type { Configuration } from '../../../src/common/view.ts';
import {
  cluster,
  configuration,
  exchange,
  FILL_MS,
  K1,
  P,
  type SlaveBench,
} from '../../support/fakes/slave-bench.ts';

export const lastReply = (bench: SlaveBench): FenceReply | undefined =>
  bench.toldOf('fenced').at(-1)?.answers[0];

export function pair(): readonly [SlaveBench, SlaveBench] {
  const [a, b] = cluster(configuration(3, 'ab'), {}, 'ab') as [SlaveBench, SlaveBench];
  return [a, b];
}

/** An owner whose learner has copied everything, and which has adopted it; the learner has not heard of that. */
export function unheardAdoption(): readonly [SlaveBench, SlaveBench] {
  const [a, c] = cluster(configuration(3, 'a'), {}, 'ac') as [SlaveBench, SlaveBench];
  a.run(`SET ${K1} one`);
  const { members } = configuration(4, 'ac');
  a.control({ kind: 'grow', epoch: epoch(4), partition: P, base: epoch(3), members, ownerNonce: 'a.1' });
  exchange([a, c], (_from, { message }) => message.kind === 'probe');
  expect(a.toldOf('grown')).to.have.length(1);
  expect(c.picture.role).to.equal('learner');
  return [a, c];
}

/** As after an order to forfeit: what was written before `since` is no part of it. */
export const forfeited = (
  number: number,
  names: string,
  { since = 7, owner = `${names.charAt(0)}.1` } = {},
): Configuration => ({
  ...configuration(number, names, owner),
  since: epoch(since),
});

/** Two members that both hold a key, in their tables' stores. */
export function filledPair(): readonly [SlaveBench, SlaveBench] {
  const [a, b] = pair();
  a.ask(`SET ${K1} before`);
  exchange([a, b]);
  for (const bench of [a, b]) {
    bench.wait(FILL_MS);
    bench.tick();
    bench.persist();
  }
  exchange([a, b]);
  for (const bench of [a, b]) expect(held(bench), bench.name).to.equal('before');
  return [a, b];
}

export const held = (bench: SlaveBench, name = K1): string | undefined =>
  lookup(bench.tables, bench.replica.table, name)?.value.toString();
