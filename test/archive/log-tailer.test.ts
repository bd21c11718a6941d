import { expect } from 'chai';

import { BaseReader } from '../../src/archive/base-reader.ts';
import { entriesIn, framesIn } from '../../src/archive/entries.ts';
import { LogTailer } from '../../src/archive/log-tailer.ts';
import { timeOfEntry } from '../../src/archive/objects.ts';
import { encodeProposals, entryBytes } from '../../src/slave/log/entry.ts';

const HOUR = 3_600_000;
const slaves = ['a', 'b', 'c'].map((id) => ({ id, isDead: false }));
const VIEW = { cluster: 'one', slaves, members: [['a', 'b']] };
const HEAD = { epoch: 1, seq: 0, since: 0, aheadMs: 0 };

const following = (): LogTailer =>
  new LogTailer(VIEW, [{ epoch: 1, seq: 10, since: 0, complete: 1_000, time: 0, aheadMs: 0 }]);

const entryAt = (seq: number, stamp = 0, previousEpoch = 1): Buffer =>
  entryBytes(encodeProposals([{ partition: 0, epoch: 1, seq, previousEpoch, stamp, effects: [] }])[0]);

/** The slave whose turn it is answers at once. */
function exchange(tailer: LogTailer, at: number, { entries = Buffer.alloc(0), ...said } = {}) {
  const slave = tailer.routes.slaveOf(0);
  const item = { partition: 0, isFound: true, hasMore: false, bytes: entries.length, clock: at, ...said };
  const question = tailer.questionFor(slave);
  return { slave, question, reply: { wall: at, log: [item] }, entries, askedAt: at, heardAt: at };
}

const hear = (tailer: LogTailer, at: number, said = {}): boolean =>
  tailer.onReply(exchange(tailer, at, said));

function timesIn(tailer: LogTailer): readonly number[] {
  const { frames, payload } = tailer.cut();
  return [...framesIn(frames, Buffer.concat(payload))].flatMap(([frame, bytes]) =>
    entriesIn(bytes).map((entry) => timeOfEntry(entry, frame)),
  );
}

describe('following a log', () => {
  it('takes a reply once, and no entry that does not continue the log', () => {
    const tailer = following();
    const twice = exchange(tailer, 2_000, { entries: entryAt(11), head: HEAD });
    tailer.onReply(twice);
    tailer.onReply(twice);
    for (const entries of [entryAt(13), entryAt(12, 0, 2)])
      expect(() => hear(tailer, 3_000, { entries, head: HEAD })).to.throw('does not continue');
    expect([tailer.tracks[0].seq, timesIn(tailer).length]).to.deep.equal([11, 1]);
  });

  it('is complete only by the word of an owner that has no more', () => {
    const tailer = following();
    hear(tailer, 2_000);
    hear(tailer, 3_000, { head: HEAD, hasMore: true });
    expect(tailer.tracks[0].complete).to.equal(1_000);
    hear(tailer, 4_000, { head: HEAD });
    expect(tailer.tracks[0].complete).to.equal(4_000);
  });

  it("dates entries by our clock if the partition's is an hour ahead, and never into what is complete", () => {
    const tailer = following();
    hear(tailer, 5_000, { entries: entryAt(11, HOUR + 4_500), clock: HOUR + 5_000, head: HEAD });
    hear(tailer, 6_000, { entries: entryAt(12, HOUR + 5_500), clock: 2 * HOUR, head: HEAD });
    expect(timesIn(tailer)).to.deep.equal([4_500, 5_001]);
  });

  it("doubts the times of a catch-up if the partition's clock has jumped meanwhile, and no others", () => {
    const misdatedAfter = (awayMs: number, jumpMs: number): unknown => {
      const tailer = following();
      hear(tailer, 2_000, { head: HEAD });
      hear(tailer, 2_000 + awayMs, {
        entries: entryAt(11, 2_100),
        clock: 2_000 + awayMs + jumpMs,
        head: HEAD,
      });
      return tailer.cut().misdated;
    };
    expect(misdatedAfter(HOUR, HOUR)).to.deep.equal({ from: 2_001, to: 2_000 + HOUR });
    expect([misdatedAfter(HOUR, 0), misdatedAfter(200, HOUR)]).to.deep.equal([undefined, undefined]);
  });

  it('asks every slave before it declares a gap', () => {
    const tailer = following();
    const asked = [{ head: HEAD }, {}, {}].map((said) => {
      const [slave, gap] = [tailer.routes.slaveOf(0), tailer.gap];
      hear(tailer, 2_000, { isFound: false, ...said });
      return gap ?? slave;
    });
    expect(asked).to.deep.equal(['a', 'b', 'c']);
    expect(tailer.gap).to.include('no server has the log');
  });

  it('declares none while a slave has the entries, and no room for them in its replies', () => {
    const tailer = following();
    hear(tailer, 2_000, { isFound: false, head: HEAD });
    hear(tailer, HOUR, { hasMore: true });
    expect([tailer.gap, tailer.routes.slaveOf(0)]).to.deep.equal([undefined, 'b']);
  });

  it('declares none while no owner answers, but at once after a forfeit', () => {
    const tailer = following();
    for (let minute = 1; minute < 9; minute += 1) hear(tailer, 60_000 * minute, { isFound: false });
    expect(tailer.gap).to.equal(undefined);
    hear(tailer, HOUR, { head: { ...HEAD, since: 7 } });
    expect([tailer.gap, tailer.tracks[0].complete]).to.deep.equal([
      'partition 0 was forfeited, or the quorum forced',
      1_000,
    ]);
  });

  it('makes a base backup usable only when it has reached its last part', () => {
    const tailer = following();
    const reader = new BaseReader(tailer);
    reader.onReply({ reply: { part: { restMs: 0 } }, entries: entryAt(11), heardAt: 2_000 });
    hear(tailer, 3_000, { head: HEAD });
    expect(reader.usableAt).to.equal(undefined);
    hear(tailer, 4_000, { entries: entryAt(11, 1_900), head: HEAD });
    expect(reader.usableAt).to.equal(3_001);
  });
});
