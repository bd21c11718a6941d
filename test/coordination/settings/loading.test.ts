/** How the event log words the orders of machines with files of a Redis. */
import { expect } from 'chai';

import { dumpText } from '../../../src/coordination/settings/loading.ts';

describe('an order that names the files of a Redis', () => {
  it('is an offer only before they are loaded', () => {
    const offers = [{ by: 'a', age: { savedAt: 1, changedAt: 1, print: 1 } }];
    expect(dumpText({ by: 'a', stage: 'claimed', offers })).to.include('offers');
    expect(dumpText({ by: 'a', stage: 'loading', offers })).to.include('"loading"');
  });
});
