import { tmpdir } from 'node:os';

import { expect } from 'chai';

import { withScratch } from '../../src/archive/io/scratch.ts';
import { writeTables } from '../../src/archive/io/tables-dump.ts';
import { Replay } from '../../src/archive/replay.ts';
import { rollForward } from '../../src/archive/roll-forward.ts';
import { partition } from '../../src/common/ids.ts';
import { encoded } from '../../src/common/wire/layout.ts';
import { encodeCollection } from '../../src/redis/datatypes/collection.ts';
import { DumpReader } from '../../src/redis/dumps/reader.ts';
import { FLUSH_KEY } from '../../src/redis/keyspace/database-map.ts';
import { DECISION, decisionKeyOf } from '../../src/redis/keyspace/locks/records.ts';
import { LEDGER, LEDGER_KEY, SEAL, SEAL_KEY } from '../../src/redis/rounds/records.ts';
import { dataKey } from '../../src/slave/log/store-layout.ts';
import { mapCluster, stringWorld } from '../cli/string-world.ts';
import { MemoryScratch } from '../support/archive/memory-scratch.ts';
import { ACCOUNT, bytesOf, deletion, lockOf, put } from '../support/archive/transfer-logs.ts';

const EXPIRES_AT = 4e12;
const TRACK = { epoch: 1, seq: 0, since: 0, complete: 0, time: 0, aheadMs: 5_000 };
const MANIFEST = { cluster: '', level: 14, tracks: [TRACK, TRACK], highest: [0, 0], settings: { time: 0 } };

describe('a dump of a decided transaction on copies', () => {
  it('has a large copy with its expiry time, and neither hidden records nor those of an earlier replay', async () => {
    const texts = Array.from({ length: 2_000 }, () => Buffer.from('element'.padEnd(1_000)));
    const value = encodeCollection({ type: 'list', isOutgrown: true, texts, scores: [] });
    const effects = [{ ...put(ACCOUNT, value), isCollection: true, expiresAt: EXPIRES_AT }];
    const writes = [{ partition: partition(1), effects, changes: [] }];
    const decision = encoded(DECISION, { at: 0, others: [partition(1)], replies: [], writes });
    const parts: Buffer[] = [];
    const sink = { write: (bytes: Buffer) => Promise.resolve(void parts.push(bytes)) };
    const { keys } = await withScratch(tmpdir(), (store) => {
      const replay = new Replay(store, MANIFEST, 0);
      store.transact(() => replay.takePart(bytesOf(0, 1, { time: 0, effects })));
      store.clear();
      store.transact(() => {
        replay.takePart(bytesOf(0, 1, { time: 0, effects: [put(decisionKeyOf('g.1'), decision)] }));
        replay.takePart(bytesOf(1, 1, { time: 0, effects: [lockOf('g.1', partition(0), [])] }));
        rollForward(store, replay.tables);
      });
      const onlooker = { world: stringWorld(mapCluster()), signal: new AbortController().signal };
      return writeTables(onlooker, sink, { store, tables: replay.tables, at: 0, family: undefined });
    });
    const dump = Buffer.concat(parts);
    const [record] = new DumpReader({ bytesMax: 8 << 20 }).push(dump);
    expect([keys, record?.expiresAtMs]).to.deep.equal([1, EXPIRES_AT]);
    expect(dump.toString('latin1').match(/element/g)).to.have.length(texts.length);
  });
});

describe('a dump of a store with seals', () => {
  it('has the effects of a seal only if the ledger names its round for that partition', () => {
    const store = new MemoryScratch();
    const tracks = [TRACK, TRACK, TRACK];
    const replay = new Replay(store, { ...MANIFEST, tracks, highest: [0, 0, 0] }, 0);
    const ledger = encoded(LEDGER, [{ round: 'decided', partitions: [0, 1] }]);
    replay.takePart(bytesOf(0, 1, { time: 0, effects: [put(LEDGER_KEY, ledger)] }));
    for (const [index, round] of ['open', 'decided', 'decided'].entries()) {
      const effects = [put(ACCOUNT, Buffer.from('sealed'))];
      const seal = encoded(SEAL, { round, hasAllKeys: false, keys: [], effects, planted: [], staged: [] });
      replay.takePart(bytesOf(index, 1, { time: 0, effects: [put(SEAL_KEY, seal)] }));
    }
    rollForward(store, replay.tables);
    const written = replay.tables.map(({ id }) => store.get(dataKey(id, ACCOUNT)) !== undefined);
    expect(written).to.deep.equal([false, true, false]);
  });

  it('is empty after a decided flush, also in the partitions after that of the ledger', () => {
    const store = new MemoryScratch();
    const replay = new Replay(store, MANIFEST, 0);
    const ledger = put(LEDGER_KEY, encoded(LEDGER, [{ round: 'r', partitions: [0, 1] }]));
    const effects = [deletion(FLUSH_KEY)];
    const seal = encoded(SEAL, { round: 'r', hasAllKeys: true, keys: [], effects, planted: [], staged: [] });
    const records = [put(ACCOUNT, Buffer.from('old')), put(SEAL_KEY, seal)];
    replay.takePart(bytesOf(0, 1, { time: 0, effects: [ledger, ...records] }));
    replay.takePart(bytesOf(1, 1, { time: 0, effects: records }));
    rollForward(store, replay.tables);
    expect(replay.tables.map(({ id }) => store.get(dataKey(id, ACCOUNT)))).to.deep.equal([
      undefined,
      undefined,
    ]);
  });
});
