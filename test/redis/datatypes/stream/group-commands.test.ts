/** Consumer groups: their clocks, their events, and what they write. */
import { expect } from 'chai';

import { stamp } from '../../../../src/common/time.ts';
import { argsOf, expectTalk, type Model } from '../model.ts';
import { eventsOf, filled, runNamed } from './streams.ts';

function withGroup(): Model {
  const model = Object.assign(filled(3), { now: stamp(10_000) });
  return expectTalk('XGROUP CREATE s g 0 → OK', model);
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

  it('has no events for reading, claiming and acknowledging', () => {
    const model = withGroup();
    expect(eventsOf(model, 'XREADGROUP GROUP g c COUNT 1 STREAMS s >')).to.deep.equal([
      'xgroup-createconsumer',
    ]);
    for (const line of [
      'XREADGROUP GROUP g c STREAMS s >',
      'XCLAIM s g c 0 1',
      'XAUTOCLAIM s g c 0 0',
      'XACK s g 1',
    ])
      expect([eventsOf(model, line), model.effects.length], line).to.deep.equal([[], 1]);
    expect(eventsOf(model, 'XACKDEL s g IDS 1 2')).to.deep.equal(['xdel']);
    expect(eventsOf(model, 'XGROUP Destroy s g')).to.deep.equal(['xgroup-destroy']);
  });

  it('writes only once a second for a consumer that polls in vain', () => {
    const model = withGroup();
    const writesAt = (ms: number): number => {
      model.now = stamp(ms);
      model.answer(argsOf('XREADGROUP GROUP g c STREAMS s >'));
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
