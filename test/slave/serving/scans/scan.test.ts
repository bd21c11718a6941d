/** How many keys a slave counts, for DBSIZE. */
import { expect } from 'chai';
import { contextIn, DEFAULT_CONTEXT } from '../../../../src/redis/commands/context.ts';

import { key, keyIn } from '../../../../src/common/ids.ts';
import { instant } from '../../../../src/common/time.ts';
import type { Request } from '../../../../src/slave/request.ts';
import { countOwned, databasesIn } from '../../../../src/slave/serving/scans/scan.ts';
import { ServingScene } from '../../../support/fakes/serving-scene.ts';
import {
  cluster,
  configuration,
  exchange,
  K1,
  P,
  type SlaveBench,
  textOf,
} from '../../../support/fakes/slave-bench.ts';

describe('the members of a partition that is handed over', () => {
  it('refuse to count from the fence on, until each has heard who owns it', () => {
    const benches = cluster(configuration(3, 'ab'), {}, 'ab') as [SlaveBench, SlaveBench];
    const [a, b] = benches;
    const counts = (): string =>
      benches.map(({ state, now }) => textOf(countOwned(state, 0, instant(now)))).join(' ');
    const [ticket = 0] = a.ask(`SET ${K1} x`);
    exchange(benches);
    expect([a.replies.get(ticket), counts()]).to.deep.equal(['OK', '1 0']);
    a.fence(4);
    expect(counts()).to.equal('CLUSTERDOWN 0');
    b.fence(4);
    expect(counts()).to.equal('CLUSTERDOWN CLUSTERDOWN');
    a.announce(configuration(4, 'ba'));
    expect(counts()).to.equal('0 CLUSTERDOWN');
    b.announce(configuration(4, 'ba'));
    expect(counts(), 'it is not open yet').to.equal('0 CLUSTERDOWN');
    exchange(benches);
    expect(counts()).to.equal('0 1');
  });
});

describe('an owner whose promises run out while DBSIZE waits for the commands before it', () => {
  it('asks its follower, and then counts', () => {
    const scene = new ServingScene('ab');
    const benches = [scene.bench, ...scene.others];
    scene.say(`SET ${K1} x`);
    exchange(benches);
    for (const bench of benches) bench.wait(1);
    expect(scene.client.say('DBSIZE')).to.deep.equal([]);
    for (const bench of benches) bench.wait(1_000);
    expect(scene.say()).to.deep.equal(['+OK']);
    exchange(benches);
    expect(scene.say()).to.deep.equal([':1']);
  });
});

describe('a partition', () => {
  it('tells in which databases it has keys, and how many', () => {
    const [bench] = cluster(configuration(3, 'a'), {}, 'a') as [SlaveBench];
    const { state } = bench;
    for (const [name, database] of [
      ['f', 0],
      ['g', 0],
      ['f', 5],
    ] as const)
      bench.feed({ kind: 'requests', requests: [inDatabase(bench, name, database)] });
    bench.persist();
    expect(databasesIn(state, P)).to.deep.equal([
      [0, 2],
      [5, 1],
    ]);
  });
});

const inDatabase = (bench: SlaveBench, name: string, database: number): Request =>
  bench.request(`SET ${name} x`, {
    context: contextIn(DEFAULT_CONTEXT, database),
    keys: [keyIn(database, key(Buffer.from(name)))],
  });
