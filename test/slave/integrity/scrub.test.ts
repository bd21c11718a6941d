/** The scrub finds damage that no client has met, and takes nothing else for damage (K1). */
import { expect } from 'chai';
import fc from 'fast-check';

import { expirySpans, sumKey } from '../../../src/slave/log/store-layout.ts';
import { wakeAt } from '../../../src/slave/slave.ts';
import { cluster, configuration, K1, K2, P, type SlaveBench } from '../../support/fakes/slave-bench.ts';
import { hide, scrub, SCRUB_MS, spoil, spoilAt, tamper } from '../../support/fakes/table-damage.ts';
import { fillTable, manyNames } from '../migration/growing.ts';

function alone(...commands: readonly string[]): SlaveBench {
  const [bench] = cluster(configuration(3, 'a'), {}, 'a') as [SlaveBench];
  fillTable(bench, commands);
  return bench;
}

const withSlicesOf = ({ state: { host } }: SlaveBench, scrubRecords: number): void =>
  void Object.assign(host, { limits: { ...host.limits, scrubRecords } });

function indexKeyOf({ tables }: SlaveBench): Buffer {
  const [first] = expirySpans(P).flatMap(({ from, to }) => tables.range(from, to, { records: 1, bytes: 0 }));
  return first?.key ?? Buffer.alloc(0);
}

describe('the scrub', () => {
  const damages: Readonly<Record<string, (bench: SlaveBench) => void>> = {
    'a changed value': (bench) => spoil(bench, K1),
    'a record that is missing': (bench) => hide(bench, K1),
    'a changed sum': (bench) => spoilAt(bench, sumKey(P)),
    'a sum that is missing': (bench) => tamper(bench, { kind: 'delete', key: sumKey(P) }),
    'an entry that the expiry index lacks': (bench) =>
      tamper(bench, { kind: 'delete', key: indexKeyOf(bench) }),
  };

  for (const [name, damage] of Object.entries(damages))
    it(`finds ${name}`, () => {
      const bench = alone(`SET ${K1} one`, `SET ${K2} two EX 9999`);
      scrub(bench);
      expect(bench.toldOf('damaged')).to.deep.equal([]);
      damage(bench);
      scrub(bench);
      expect(bench.toldOf('damaged').at(-1)?.partitions).to.deep.equal([P]);
    });

  it('reads only what is in the page cache, and misses nothing for that', () => {
    const bench = alone(`SET ${K1} one`, ...manyNames(10).map((name) => `SET ${name} x EX 9999`));
    const { tables } = bench.state.host;
    const checkedRange = tables.checkedRange.bind(tables);
    let [asked, cached] = [0, 0];
    const beyond: number[] = [];
    tables.prefetchRange = () => (cached = (asked += 1) % 4);
    tables.checkedRange = (from, to, limit) => {
      beyond.push(limit.records - cached);
      return checkedRange(from, to, limit);
    };
    scrub(bench);
    expect([bench.toldOf('damaged'), new Set(beyond)]).to.deep.equal([[], new Set([0])]);
    hide(bench, K1);
    scrub(bench);
    expect(bench.toldOf('damaged').at(-1)?.partitions).to.deep.equal([P]);
  });

  it('reports when its last pass has ended', () => {
    const bench = alone(`SET ${K1} one`);
    expect(bench.toldOf('report').at(-1)).not.to.have.property('scrubbedAt');
    scrub(bench);
    expect(bench.toldOf('report').at(-1)?.scrubbedAt).to.equal(bench.state.host.wall);
  });

  it('rests between slices, and longer after one that was slow', () => {
    const bench = alone(...manyNames(200).map((name) => `SET ${name} x`));
    withSlicesOf(bench, 40);
    bench.wait(SCRUB_MS);
    const restAfter = (tookMs: number): number => {
      bench.tick();
      expect(wakeAt(bench.state), 'the next step times it').to.equal(bench.now);
      bench.wait(tookMs);
      bench.tick();
      const restMs = bench.state.scrub.dueAt - bench.now;
      bench.wait(restMs);
      return restMs;
    };
    expect([1, 20, 500].map(restAfter)).to.deep.equal([100, 600, 2_000]);
    expect(bench.state.scrub.share).to.equal(1 / 4);
  });

  it('rests five times as long while the event loop is loaded', () => {
    const bench = alone(...manyNames(200).map((name) => `SET ${name} x`));
    withSlicesOf(bench, 40);
    bench.wait(SCRUB_MS);
    bench.feed({ kind: 'tick', isLoaded: true });
    bench.wait(1);
    bench.tick();
    expect(bench.state.scrub.dueAt - bench.now).to.equal(500);
  });

  it('comes to an end although each tick finds a checkpoint under way', () => {
    const bench = alone(...manyNames(50).map((name) => `SET ${name} x`));
    withSlicesOf(bench, 20);
    bench.wait(SCRUB_MS);
    for (let round = 0; round < 10; round += 1) {
      bench.run(`SET ${K1} ${round}`);
      bench.feed({ kind: 'checkpoint', partitions: [P] });
      bench.wait(200);
      bench.tick();
      bench.persist();
    }
    expect(bench.state.scrub.endedAt).not.to.equal(undefined);
  });

  it('finds a sound table sound, whatever is stored between its slices', () => {
    const names = fc.constantFrom(...manyNames(8), `{${K1}}${'long'.repeat(300)}`);
    const ends = fc.constantFrom(
      'SET % a',
      'SET % b EX 9999',
      'EXPIRE % 7777',
      'DEL %',
      'MOVE % 2',
      'PEXPIRE % 1',
    );
    const writes = fc.array(
      fc.tuple(names, ends).map(([name, end]) => end.replace('%', name)),
      { minLength: 1, maxLength: 5 },
    );
    fc.assert(
      fc.property(fc.array(writes, { minLength: 12, maxLength: 12 }), (rounds) => {
        const bench = alone(...manyNames(8).map((name) => `SET ${name} x EX 8888`));
        withSlicesOf(bench, 3);
        bench.wait(SCRUB_MS);
        for (const round of rounds) {
          fillTable(bench, round);
          bench.tick();
        }
        expect([bench.state.host.damage?.why, bench.state.scrub.endedAt === undefined]).to.deep.equal([
          undefined,
          false,
        ]);
      }),
      { numRuns: 10 },
    );
  });
});
