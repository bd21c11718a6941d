import { expect } from 'chai';

import { running } from '../../support/fakes/coordinator-bench.ts';

describe('another coordination server', () => {
  it('is a warning when it goes down, once, and news when it is back', () => {
    const bench = running('ab');
    for (const addresses of [['q:1'], ['q:1', 'r:1'], ['r:1']])
      bench.feed({ kind: 'absent-servers', addresses });
    const events = bench.state.chronicle.events.filter(({ kind }) => kind.startsWith('server-'));
    expect(events.map(({ level, text }) => `${level} ${text}`)).to.deep.equal([
      'warn coordination server q:1 is down, or cannot be reached',
      'warn coordination server r:1 is down, or cannot be reached',
      'info coordination server q:1 is up again',
    ]);
  });
});
