/** Counting the visible docs of a long list. */
import { expect } from 'chai';

import { DocumentFrequencies } from '../../../../src/redis/search/text/document-frequencies.ts';
import { accountOf, finished } from '../structures/scopes.ts';

/** Every third doc has the term, and every second is visible. */
function countBelow(end: number, frequencies: DocumentFrequencies, onPause?: () => void): number {
  const docIds = new Uint32Array(end / 3).map((_, at) => 3 * at);
  const visible = new Uint32Array(end / 32).fill(0x5555_5555);
  return finished(frequencies.of(docIds, 'term', { visible, end, count: end / 2 }), onPause);
}

describe('the document frequency of a common term', () => {
  it('is right for newer and older snapshots', () => {
    const frequencies = new DocumentFrequencies(accountOf());
    expect([48_000, 96_000, 19_200].map((end) => countBelow(end, frequencies))).to.eql([8000, 16_000, 3200]);
  });

  it('takes a pass over the list only once', () => {
    const frequencies = new DocumentFrequencies(accountOf());
    countBelow(96_000, frequencies);
    let steps = 0;
    countBelow(96_000, frequencies, () => steps++);
    expect(steps).to.equal(1);
  });
});
