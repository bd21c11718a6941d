/** Dumps of an archive whose partitions have different clocks, while money moves between them (Y9). */
import { expect } from 'chai';
import fc from 'fast-check';

import { type ConsistentCut, CUT_MARGIN_MS } from '../../src/archive/consistent-cut.ts';
import { Replay } from '../../src/archive/replay.ts';
import { rollForward } from '../../src/archive/roll-forward.ts';
import { below, prng } from '../../src/common/util/prng.ts';
import { commitKeyOf } from '../../src/redis/keyspace/locks/records.ts';
import { dataKey } from '../../src/slave/log/store-layout.ts';
import { valueIn } from '../../src/slave/tables/record.ts';
import { MemoryScratch } from '../support/archive/memory-scratch.ts';
import { ACCOUNT, bytesOf, deletion, type Logged, TransferLogs } from '../support/archive/transfer-logs.ts';

const HEAD = { cluster: '', level: 14 };
const TICK_MS = CUT_MARGIN_MS / 20;
const SKEW_TICKS = 4;

/** What an archive has of one partition. Its log begins after `first`, and its part is as of `highest`. */
interface Archived {
  readonly log: readonly Logged[];
  readonly first: number;
  readonly highest: number;
  readonly shiftMs: number;
}

const seqAt = (log: readonly Logged[], at: number): number => log.filter(({ time }) => time <= at).length;

function archiveOf(seed: number): { archive: readonly Archived[]; at: number } {
  const random = prng(seed);
  const model = new TransferLogs(random, 5);
  for (let tick = 1; tick <= 70; tick += 1) model.tick(tick * TICK_MS);
  const within = (from: number, ticks: number): number => (from + below(random, ticks + 1)) * TICK_MS;
  const wanted = 20 + (below(random, 2) === 0 ? 0 : below(random, 40));
  const archive = model.logs.map((log) => ({
    log: log.slice(0, seqAt(log, within(wanted, 6))),
    first: seqAt(log, within(10, 5)),
    highest: seqAt(log, within(15, 5)),
    shiftMs: within(-SKEW_TICKS, 2 * SKEW_TICKS),
  }));
  // A base backup is usable from the date of the last entry that it reflects.
  const usable = archive.map((one) => {
    const leftMs = wanted * TICK_MS - (one.log[one.highest - 1]?.time ?? 0);
    return { ...one, shiftMs: Math.min(one.shiftMs, leftMs) };
  });
  return { archive: usable, at: wanted * TICK_MS };
}

function restored(
  archive: readonly Archived[],
  at: number,
  cut?: ConsistentCut,
): { replay: Replay; total: number } {
  const store = new MemoryScratch();
  const tracks = archive.map(({ first }) => ({
    epoch: 1,
    seq: first,
    since: 0,
    complete: 0,
    time: 0,
    aheadMs: 0,
  }));
  const manifest = { ...HEAD, tracks, highest: archive.map(({ highest }) => highest), settings: { time: 0 } };
  const replay = new Replay(store, manifest, at, cut);
  for (const [index, { log, highest }] of archive.entries()) {
    const last = new Map(
      log.slice(0, highest).flatMap(({ effects }) => effects.map((one) => [one.key, one])),
    );
    const effects = [...last.values()].filter(({ kind }) => kind === 'put');
    replay.takePart(bytesOf(index, highest + 1, { time: 0, effects }));
  }
  for (const [partition, { log, first, shiftMs }] of archive.entries()) {
    const payload = Buffer.concat(log.map((one, index) => bytesOf(partition, index + 1, one)).slice(first));
    const frame = { partition, bytes: payload.length, shiftMs, from: 0, to: Infinity };
    replay.takeSegment({ ...HEAD, tracks, frames: [frame] }, payload);
  }
  replay.end();
  const better = replay.betterCut();
  if (better !== undefined) return restored(archive, at, better);
  rollForward(store, replay.tables);
  const balances = replay.tables.map(({ id }) => {
    const record = store.get(dataKey(id, ACCOUNT));
    return record === undefined ? 0 : Number(valueIn(dataKey(id, ACCOUNT), record).value);
  });
  return { replay, total: balances.reduce((sum, one) => sum + one) };
}

describe('a dump of an archive with cross-partition transactions', () => {
  it('keeps the total, and is no further from its time than the clocks are', () => {
    fc.assert(
      fc.property(fc.noBias(fc.noShrink(fc.nat())), (seed) => {
        const { archive, at } = archiveOf(seed);
        const { replay, total } = restored(archive, at);
        expect([total, replay.isTorn]).to.deep.equal([0, false]);
        const skewMs = SKEW_TICKS * TICK_MS;
        for (const [index, { log }] of archive.entries())
          expect(replay.tables[index]?.position.seq).to.be.within(
            seqAt(log, at - skewMs),
            seqAt(log, at + skewMs),
          );
      }),
    );
  });

  it('leaves out a recent FINISH whose decision is missing, and reports an old one', () => {
    const log = [{ time: 1, effects: [deletion(commitKeyOf('g.1'))] }];
    const outcomes = [CUT_MARGIN_MS, 2 * CUT_MARGIN_MS].map((at) => {
      const { replay } = restored([{ log, first: 0, highest: 0, shiftMs: 0 }], at);
      return [replay.tables[0]?.position.seq, replay.isTorn];
    });
    expect(outcomes).to.deep.equal([
      [0, false],
      [1, true],
    ]);
  });
});
