/** What INFO says of keys, while some are in the store and some only in a memtable. */
import { expect } from 'chai';

import { withExpiring } from '../../../../src/redis/frontend/info/info.ts';
import { expiringKeysOf, KeyspaceStats } from '../../../../src/slave/serving/scans/keyspace-stats.ts';
import { ServingScene } from '../../../support/fakes/serving-scene.ts';
import { WALL_AT_START } from '../../../support/fakes/slave-bench.ts';

describe('the figures of a keyspace', () => {
  let scene: ServingScene;
  let stats: KeyspaceStats;

  beforeEach(() => {
    scene = new ServingScene();
    stats = new KeyspaceStats(scene.bench.state);
  });

  /** For each database: its number, keys, those that expire, and their mean time to live in hours. */
  function shown(): readonly string[] {
    const { replica, now } = scene.bench;
    return stats
      .of([replica], WALL_AT_START + now)
      .map(([database, { keys, expiring, meanTtlMs = NaN }]) =>
        [database, keys, expiring, Math.round(meanTtlMs / 3_600_000)].join(' '),
      );
  }

  function store(): void {
    while (scene.bench.replica.table.memtables.size > 0) scene.bench.fill();
  }

  it('follow each write, before and after it is stored', () => {
    scene.say(
      'SET {f}a 1',
      'SET {f}b 1 EX 3600',
      'SET {f}c 1 EX 10800',
      'SELECT 2',
      'SET {f}a 1 EX 7200',
      'SELECT 0',
    );
    expect(shown()).to.deep.equal(['0 3 2 2', '2 1 1 2']);
    store();
    expect(shown()).to.deep.equal(['0 3 2 2', '2 1 1 2']);
    scene.say('PERSIST {f}b');
    expect(shown()).to.deep.equal(['0 3 1 3', '2 1 1 2']);
    scene.say('EXPIRE {f}b 36000', 'EXPIRE {f}a 72000', 'DEL {f}c');
    expect(shown()).to.deep.equal(['0 2 2 15', '2 1 1 2']);
    store();
    expect(shown()).to.deep.equal(['0 2 2 15', '2 1 1 2']);
  });

  it('cost no read, and no look at a key, that an earlier INFO has made', () => {
    for (let at = 0; at < 300; at += 1) scene.say(`SET {f}${at} 1 EX 3600`);
    store();
    for (let at = 0; at < 100; at += 1) scene.say(`SET {f}${at} 1`, `SET {f}new${at} 1 EX 3600`);
    expect(shown()).to.deep.equal(['0 400 300 1']);
    const { tables } = scene.bench.state.host;
    tables.get = tables.has = tables.range = () => expect.fail('the store is read');
    const { active } = scene.bench.replica.table.memtables;
    expect(active.size).to.equal(200);
    active.keyAt = active.expiryAt = () => expect.fail('a row is looked at');
    expect(shown()).to.deep.equal(['0 400 300 1']);
  });

  it('are added up by a gateway from what slaves have stored', () => {
    scene.say('SET {f}a 1', 'SET {f}b 1 EX 3600');
    store();
    const [own] = expiringKeysOf(scene.bench.state, WALL_AT_START);
    const other = { database: 0, keys: 3, meanTtlMs: 0 };
    expect(
      withExpiring([[0, { keys: 9, expiring: 0 }]], [own ?? other, other])[0]?.[1].meanTtlMs,
    ).to.be.within(900_000, 910_000);
    expect(own).to.include({ database: 0, keys: 1 });
  });

  it('stand still while clients are paused', () => {
    scene.say('SET {f}a 1 PX 10');
    scene.bench.feed({ kind: 'client-pause', isOn: true });
    scene.bench.fill();
    expect(shown()).to.deep.equal(['0 1 1 0']);
    scene.bench.feed({ kind: 'client-pause', isOn: false });
    scene.bench.fill();
    expect(shown()).to.deep.equal([]);
  });

  it('take the mean from a fair sample, and not from the keys that expire first', () => {
    for (let at = 0; at < 2_000; at += 1) scene.say(`SET {f}${at} 1 EX ${3_600 * (at % 2 === 0 ? 1 : 99)}`);
    store();
    const [database, keys, expiring, hours] = (shown()[0] ?? '').split(' ').map(Number);
    expect([database, keys, expiring]).to.deep.equal([0, 2_000, 2_000]);
    expect(hours).to.be.within(35, 65);
  });
});
