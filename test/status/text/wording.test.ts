import { expect } from 'chai';

import type { ClusterEvent } from '../../../src/common/message/admin.ts';
import { wordedEvents, wordingOf } from '../../../src/status/text/wording.ts';
import { statusOf } from '../diagnosis/scenes.ts';
import {
  joined,
  named,
  namedSlave,
  partitionsPhrase,
  partsOf,
  phrase,
  ringText,
} from '../../../src/common/text/phrase.ts';

describe('the words for one Redis', () => {
  const worded = wordingOf(statusOf());

  it('have one name for a slave and its coordination server', () => {
    const said = phrase`${namedSlave('a-6379')}: ${joined(['coordination server b:16379', 'c-6379'].map(named))}.`;
    expect(worded(said)).to.equal('a:6379: b:6379, c:6379.');
  });

  it('leave other names, plain texts, and a ring, as they are', () => {
    const others = joined(['slave s1', 'a:16379', 'aa-6379', 'a-63790', 'a-6379-x'].map(named));
    const said = phrase`${others}, the user a-6379, ${partitionsPhrase(11)}`;
    expect(worded(said)).to.equal(ringText(said));
    expect(wordingOf(statusOf({ status: { partitions: 2 } }))(namedSlave('a-6379'))).to.equal('slave a-6379');
  });

  it('render an event from its parts, and name the slave of one that has none', () => {
    const said = phrase`${named('a-6379')} has damaged data in ${partitionsPhrase(1)}`;
    const earlier: ClusterEvent = {
      number: 1,
      at: 1,
      level: 'warn',
      kind: 'damaged',
      slave: 'a-6379',
      text: ringText(said),
    };
    const events = wordedEvents([{ ...earlier, parts: partsOf(said) }, earlier], statusOf());
    expect(events.map(({ text }) => text)).to.deep.equal([
      'a:6379 has damaged data in the data',
      'a:6379 has damaged data in 1 partition',
    ]);
  });

  it('tell a failover by its machines, also one that is stored as plain text', () => {
    const event: ClusterEvent = {
      number: 1,
      at: 1,
      level: 'info',
      kind: 'promoted',
      text: '',
      shares: { 'a-6379': 1 },
    };
    const texts = wordedEvents([{ ...event, previousOwner: 'b-6379' }, event], statusOf()).map(
      ({ text }) => text,
    );
    expect(texts).to.deep.equal(['a:6379 took over from b:6379', 'a:6379 took over from the master']);
  });
});
