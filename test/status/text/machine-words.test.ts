import { expect } from 'chai';

import type { ClusterEvent } from '../../../src/common/message/admin.ts';
import { wordedEvents, wordingOf } from '../../../src/status/text/machine-words.ts';
import { statusOf } from '../diagnosis/scenes.ts';

describe('the words for one Redis', () => {
  const worded = wordingOf(statusOf());

  it('have one name for a slave and its coordination server', () => {
    expect(worded('slave a-6379: coordination server b:16379, c:16379 leads c-6379.')).to.equal(
      'a:6379: b:6379, c:6379 leads c:6379.',
    );
  });

  it('leave other names, and a ring, as they are', () => {
    const text = 'slave s1 at a:6379, the port a:16379, client aa-6379, a-63790, a-6379-x, 11 partitions';
    expect(worded(text)).to.equal(text);
    expect(wordingOf(statusOf({ status: { partitions: 2 } }))('slave a-6379')).to.equal('slave a-6379');
  });

  it('tell a failover by its machines, also one that an earlier version has noted', () => {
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
