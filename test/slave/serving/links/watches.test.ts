import { expect } from 'chai';

import { key } from '../../../../src/common/ids.ts';
import { merge } from '../../../../src/slave/replication/history.ts';
import { type Watch, WatchedKeys } from '../../../../src/slave/owner-state/watched-keys.ts';
import { Watches } from '../../../../src/slave/serving/links/watches.ts';
import { ServingScene } from '../../../support/fakes/serving-scene.ts';
import { K1 } from '../../../support/fakes/slave-bench.ts';

const watchOf = (among: WatchedKeys, ...names: readonly string[]): Watch =>
  among.watch(
    names.map((name) => key(name)),
    () => false,
  );

describe('watches', () => {
  it('are found all or none, until they are forgotten', () => {
    const [among, watches] = [new WatchedKeys(), new Watches()];
    for (const number of [1, 2]) watches.keep(number, () => watchOf(among, 'a'));
    expect([watches.all([1, 3]), watches.all([1, 2])?.length, watches.all([])]).to.deep.equal([
      undefined,
      2,
      [],
    ]);
    expect([watches.forget([1, 3]), among.isEmpty]).to.deep.equal([false, false]);
    expect([watches.forget(), among.isEmpty, watches.all([2])]).to.deep.equal([true, true, undefined]);
  });

  it('watch nothing once their connection has closed', () => {
    const [among, watches] = [new WatchedKeys(), new Watches()];
    watches.keep(1, () => watchOf(among, 'a'));
    watches.close();
    watches.keep(2, () => watchOf(among, 'b'));
    expect(among.isEmpty).to.equal(true);
  });

  it('remember what a number stood for first', () => {
    const [among, watches] = [new WatchedKeys(), new Watches()];
    const first = watchOf(among, 'a');
    watches.keep(1, () => first);
    watches.keep(1, () => watchOf(among, 'b'));
    expect(watches.all([1])?.[0]).to.equal(first);
  });

  it('forget the oldest beyond what two clients may watch', () => {
    const [among, watches] = [new WatchedKeys(), new Watches()];
    const names = Array<string>(1_000).fill('k'.repeat(16_000));
    for (let number = 1; number <= 34; number += 1) watches.keep(number, () => watchOf(among, ...names));
    expect([1, 2].map((number) => watches.all([number])?.length)).to.deep.equal([undefined, 1]);
  });
});

describe('an owner', () => {
  it('ends its watches when it takes in a write of another owner', () => {
    const [scene, other] = [new ServingScene(), new ServingScene()];
    const replicaOf = ({ bench }: ServingScene) =>
      bench.state.replicas.find((one) => one?.role.kind === 'owner');
    scene.say(`WATCH ${K1}`);
    expect(replicaOf(scene).role.watchedKeys.isEmpty).to.equal(false);
    other.say(`SET ${K1} 1`);
    const { log } = replicaOf(other);
    expect(merge(replicaOf(scene), [log.entryAt(log.end.seq)], scene.bench.state.host)).to.equal(true);
    expect(replicaOf(scene).role.watchedKeys).to.equal(undefined);
  });
});
