/** No full sync takes damage over (K5). */
import { expect } from 'chai';

import { NEVER } from '../../../src/common/time.ts';
import { noteSalvaged } from '../../../src/slave/replication/table-damage.ts';
import {
  cluster,
  configuration,
  exchange,
  K1,
  K2,
  K3,
  type SlaveBench,
  wireView,
} from '../../support/fakes/slave-bench.ts';
import { hide, spoil } from '../../support/fakes/table-damage.ts';
import { fillTable, grow, grown, manyNames, pair, valueAt } from './growing.ts';

describe('a full sync', () => {
  for (const [name, damage] of Object.entries({ hidden: hide, changed: spoil }))
    it(`from a table with a ${name} record is never adopted`, () => {
      const [a, c] = pair();
      fillTable(a, [`SET ${K2} two`]);
      damage(a, K1);
      grow(a);
      exchange([a, c]);
      expect([grown(a).length, a.replica.table.isDamaged]).to.deep.equal([0, true]);
    });

  it('of a large table is adopted when all of that is checked, and holds no write back meanwhile', () => {
    const [a, c] = pair();
    fillTable(
      a,
      manyNames(1_500).map((name) => `SET ${name} x`),
    );
    grow(a);
    exchange([a, c]);
    expect([grown(a).length, a.run(`SET ${K2} two`)]).to.deep.equal([0, 'OK']);
    a.tick();
    exchange([a, c]);
    expect(grown(a)).to.have.length(1);
  });

  it('is adopted although each checkpoint adds more than a slice of the check reads', () => {
    const [a, c] = pair();
    Object.assign(a.state.host, { limits: { ...a.state.host.limits, scrubRecords: 4 } });
    const inserts = manyNames(3_000).map((name) => `SET ${name} x`);
    fillTable(a, inserts.splice(0, 200));
    grow(a);
    exchange([a, c]);
    while (inserts.length > 0 && grown(a).length === 0) {
      a.ask(...inserts.splice(0, a.replica.table.memtables.size === 0 ? 100 : 1));
      exchange([a, c]);
      // Only checkpoints go by this time.
      a.state.checkpointedAt = a.replica.checkpointedAt = NEVER;
      a.tick();
      exchange([a, c]);
    }
    expect(grown(a)).to.have.length(1);
  });

  it('is not begun at a damaged slave', () => {
    const [a, c] = pair();
    c.feed({ kind: 'damaged', why: 'a page is damaged' });
    grow(a);
    exchange([a, c]);
    expect(c.replica.role.kind).to.equal('absent');
  });
});

describe('a former member of a partition whose last replica is damaged', () => {
  function parted(logKeepBytes: number, isSalvaged = false): readonly [SlaveBench, SlaveBench] {
    const [a, c] = cluster(configuration(3, 'ac'), { logKeepBytes }, 'ac') as [SlaveBench, SlaveBench];
    for (const text of [`SET ${K1} one`, `SET ${K2} two`]) {
      a.ask(text);
      exchange([a, c]);
    }
    for (const bench of [a, c]) bench.announce(configuration(4, 'a'));
    exchange([a, c]);
    for (const value of ['x', 'three']) fillTable(a, [`SET ${K3} ${value}`]);
    a.fill();
    spoil(a, K1);
    a.run(`GET ${K1}`);
    if (isSalvaged) noteSalvaged(a.state.host, [], 'its WAL is cut off');
    grow(a, { number: 5, base: 4 });
    exchange([a, c]);
    return [a, c];
  }

  it('catches up from the WAL', () => {
    const [a, c] = parted(1 << 20);
    expect([grown(a).length, valueAt(c, K1), c.replica.log.end.seq]).to.deep.equal([
      1,
      'one',
      a.replica.log.end.seq,
    ]);
  });

  it('gets nothing from a salvaged WAL', () => {
    const [a, c] = parted(1 << 20, true);
    expect([grown(a).length, c.replica.role.kind, valueAt(c, K1)]).to.deep.equal([0, 'absent', 'one']);
  });

  it('is not wiped if the WAL is too short', () => {
    const [a, c] = parted(0);
    expect([grown(a).length, valueAt(c, K1)]).to.deep.equal([0, 'one']);
  });

  for (const state of [{ sick: 'damaged' }, { sick: 'disk-hung' }, { stage: 'dead' }] as const)
    it(`keeps its data while the only member is ${Object.values(state).join()}`, () => {
      const [, c] = parted(0);
      const view = wireView(configuration(4, 'a'));
      const isKeptAfter = (slaves: typeof view.slaves): boolean => {
        c.control({ kind: 'view', epoch: view.epoch, slaves, gone: [], configurations: [] });
        c.feed({ kind: 'space', isLow: true });
        c.wait(310_000);
        c.tick();
        return valueAt(c, K1) !== undefined;
      };
      c.announce(configuration(6, 'a'));
      const slaves = view.slaves.slice(0, 1);
      expect(isKeptAfter(slaves.map((record) => ({ ...record, ...state })))).to.equal(true);
      expect(isKeptAfter(slaves)).to.equal(false);
    });
});
