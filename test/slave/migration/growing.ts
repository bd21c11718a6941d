/** Steps for tests in which an owner adds a replica. */
import { epoch, type Key } from '../../../src/common/ids.ts';
import type { FromSlave } from '../../../src/common/message/control.ts';
import { partitionOf, slotOf } from '../../../src/common/slot.ts';
import type { PeerMessage } from '../../../src/slave/peers/messages.ts';
import { lookup } from '../../../src/slave/tables/tables.ts';
import { cluster, configuration, K1, P, type SlaveBench } from '../../support/fakes/slave-bench.ts';

export function grow(owner: SlaveBench, { number = 4, base = 3, names = 'ac' } = {}): void {
  const { members } = configuration(number, names);
  owner.control({
    kind: 'grow',
    epoch: epoch(number),
    partition: P,
    base: epoch(base),
    members,
    ownerNonce: 'a.1',
  });
}

/** An owner alone, and a slave that is to learn from it. */
export const pair = (): readonly [SlaveBench, SlaveBench] => {
  const [a, c] = cluster(configuration(3, 'a'), {}, 'ac') as [SlaveBench, SlaveBench];
  a.run(`SET ${K1} one`);
  return [a, c];
};

export const but =
  (...kinds: readonly PeerMessage['kind'][]) =>
  (_from: string, { message }: { readonly message: PeerMessage }): boolean =>
    kinds.includes(message.kind);

export const grown = (bench: SlaveBench): readonly FromSlave[] => bench.toldOf('grown');

export const valueAt = ({ tables, replica }: SlaveBench, name: Key): string | undefined =>
  lookup(tables, replica.table, name)?.value.toString();

/** Names of keys of the first partition. */
export const manyNames = (count: number): readonly string[] =>
  Array.from({ length: 3 * count }, (_, index) => `n${index}`)
    .filter((name) => partitionOf(slotOf(name), 2) === P)
    .slice(0, count);

/** Runs these commands, and lets what they did reach the table on disk. */
export function fillTable(bench: SlaveBench, commands: readonly string[]): void {
  bench.ask(...commands);
  bench.persist();
  bench.fill();
}
