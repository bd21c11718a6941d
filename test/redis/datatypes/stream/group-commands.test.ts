/** Consumer groups: their clocks, their events, and what they write. */
import { expect } from 'chai';

import { key } from '../../../../src/common/ids.ts';
import { MODIFIED } from '../../../../src/common/key-change.ts';
import { stamp } from '../../../../src/common/time.ts';
import { contentsOf } from '../../../../src/redis/datatypes/sorted-rows.ts';
import { wholeStreamOf } from '../../../../src/redis/datatypes/stream/dumps/contents.ts';
import { ID_MAX } from '../../../../src/redis/datatypes/stream/id.ts';
import { encodePosition, keyOf, ROW, UNKNOWN } from '../../../../src/redis/datatypes/stream/layout.ts';
import { messagesOf } from '../../../../src/redis/frontend/pubsub/event-messages.ts';
import { argsOf, expectTalk, type Model, textOf } from '../model.ts';
import { eventsOf, filled, recordIn, runNamed } from './streams.ts';

function withGroup(): Model {
  const model = Object.assign(filled(3), { now: stamp(10_000) });
  return expectTalk('XGROUP CREATE s g 0 → OK', model);
}

const READING = 'XREADGROUP GROUP g c STREAMS s >';

/** The group's count of entries read, and its lag. */
function figuresAfter(model: Model, ...lines: readonly string[]): string | undefined {
  for (const line of lines) model.answer(argsOf(line));
  const found = /entries-read:(\S+) lag:([^ }]+)/.exec(textOf(model.answer(argsOf('XINFO GROUPS s'))));
  return found?.slice(1).join(' ');
}

describe('a consumer group', () => {
  it('gives each entry to one consumer, until that acknowledges it or another claims it', () => {
    expectTalk(
      `XREADGROUP GROUP g ann COUNT 2 STREAMS s > → {s:[["1-0" ["f" "v"]] ["2-0" ["f" "v"]]]}
       XREADGROUP GROUP g bob STREAMS s >         → {s:[["3-0" ["f" "v"]]]}
       XREADGROUP GROUP g bob STREAMS s >         → nil
       XACK s g 3 3 9                             → 1
       XDEL s 1                                   → 1
       XREADGROUP GROUP g ann STREAMS s 0         → {s:[["1-0" nil] ["2-0" ["f" "v"]]]}
       XAUTOCLAIM s g bob 0 0 JUSTID              → ["0-0" ["2-0"] ["1-0"]]
       XPENDING s g - + 9                         → [["2-0" "bob" 0 2]]
       XGROUP DELCONSUMER s g bob                 → 1
       XPENDING s g                               → [0 nil nil nil]`,
      withGroup(),
    );
  });

  it('counts idle times by the clock of the partition, and names instants by the wall clock', () => {
    const model = withGroup();
    model.aheadMs = 4_000;
    expectTalk('XCLAIM s g ann 0 1 FORCE JUSTID TIME 5000 → ["1-0"]', model);
    expect(JSON.stringify(model.answer(argsOf('XINFO STREAM s FULL')))).to.contain(',5000,1]');
    // The next owner's wall clock is ahead of the first one's.
    model.aheadMs = 0;
    expectTalk(
      `XPENDING s g - + 1                → [["1-0" "ann" 1000 1]]
       XAUTOCLAIM s g bob 1001 0 JUSTID  → ["0-0" [] []]
       XAUTOCLAIM s g bob 1000 0 JUSTID  → ["0-0" ["1-0"] []]`,
      model,
    );
  });

  it('has the replies kept that deliver entries, so that a failover loses none', () => {
    for (const name of ['xreadgroup', 'xclaim', 'xautoclaim'])
      expect(runNamed(name), name).to.include({ takes: true });
  });

  it('has read no more entries than were added', () => {
    const model = expectTalk('XGROUP CREATE s g $ ENTRIESREAD 99 → OK', filled(6));
    expect(figuresAfter(model)).to.equal('6 0');
    expect(figuresAfter(model, 'XADD s 7 f v')).to.equal('6 1');
    expect(figuresAfter(model, 'XGROUP SETID s g $ ENTRIESREAD 99', 'XADD s 8 f v')).to.equal('7 1');
    expect(figuresAfter(model, 'XGROUP SETID s g 2 ENTRIESREAD 8', READING, 'XADD s 9 f v')).to.equal('8 1');
    const lowering = [READING, 'XTRIM s MAXLEN 2', 'XSETID s 9 ENTRIESADDED 2', 'XADD s 10 f v'];
    expect(figuresAfter(model, ...lowering)).to.equal('2 1');
  });

  for (const [stored, shown] of [
    [99n, 3n],
    [-7n, UNKNOWN],
  ] as const)
    it(`shows and dumps ${shown} entries read if ${stored} are stored`, () => {
      const model = filled(3);
      const row = [
        keyOf(ROW.group, Buffer.from('g')),
        encodePosition({ lastId: ID_MAX, entriesRead: stored }),
      ];
      model.answer([...argsOf('XRESTORE s'), ...row]);
      expect(figuresAfter(model)).to.equal(shown === UNKNOWN ? 'nil nil' : '3 0');
      expect(wholeStreamOf(contentsOf(recordIn(model))).groups[0]?.entriesRead).to.equal(shown);
    });

  it('does not lag by entries that were trimmed before it has read them', () => {
    const model = filled(6);
    const first = ['XGROUP CREATE s g 0', 'XREADGROUP GROUP g c COUNT 1 STREAMS s >'];
    expect(figuresAfter(model, ...first, 'XTRIM s MAXLEN 2')).to.equal('1 2');
    expect(figuresAfter(model, 'XTRIM s MAXLEN 0')).to.equal('1 0');
  });

  it('keeps no entry that is not there', () => {
    expectTalk(
      `XDELEX s ACKED IDS 2 1 9          → [2 -1]
       XGROUP CREATE s h 0               → OK
       XCLAIM s g c 0 1 2 FORCE JUSTID   → ["1-0" "2-0"]
       XDEL s 1                          → 1
       XACKDEL s g ACKED IDS 2 1 2       → [1 2]`,
      withGroup(),
    );
  });

  it('is modified by reading, claiming and acknowledging, which have no keyspace events', () => {
    const model = withGroup();
    expect(eventsOf(model, 'XREADGROUP GROUP g c COUNT 1 STREAMS s >')).to.deep.equal([
      'xgroup-createconsumer',
      MODIFIED,
    ]);
    for (const line of [
      'XREADGROUP GROUP g c STREAMS s >',
      'XREADGROUP GROUP g c STREAMS s 0',
      'XCLAIM s g c 0 9 LASTID 9',
      'XNACK s g FAIL IDS 1 1',
      'XCLAIM s g c 0 1',
      'XAUTOCLAIM s g c 0 0',
      'XACK s g 1',
    ])
      expect([eventsOf(model, line), model.effects.length], line).to.deep.equal([[MODIFIED], 1]);
    expect([...messagesOf({ key: key('s'), events: [MODIFIED] }, 'AKE')]).to.deep.equal([]);
    expect(eventsOf(model, 'XACKDEL s g IDS 1 2')).to.deep.equal(['xdel']);
    expect(eventsOf(model, 'XGROUP Destroy s g')).to.deep.equal(['xgroup-destroy']);
  });

  it('writes only once a second for a consumer that polls in vain', () => {
    const model = withGroup();
    const writesAt = (ms: number): number => {
      model.now = stamp(ms);
      expect(eventsOf(model, READING).includes(MODIFIED)).to.equal(ms === 10_000);
      return model.effects.length;
    };
    expect([10_000, 10_001, 10_999, 11_000, 11_001].map(writesAt)).to.deep.equal([1, 0, 0, 1, 0]);
  });

  it('refuses a name of more than 64 KiB before it changes anything', () => {
    const name = 'n'.repeat(65_537);
    for (const line of [
      `XGROUP CREATE t ${name} 0 MKSTREAM`,
      `XREADGROUP GROUP g ${name} STREAMS s >`,
      `XCLAIM s g ${name} 0 1`,
    ])
      expect(withGroup().answer(argsOf(line)))
        .to.have.property('text')
        .that.matches(/^LIMIT/);
  });
});
