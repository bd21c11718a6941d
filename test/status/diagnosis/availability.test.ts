import { expect } from 'chai';

import { linesOf } from './scenes.ts';

describe('a cluster in which nothing is down', () => {
  it('is told to add a machine if it has too few, and not to bring one back', () => {
    expect(linesOf({ status: { state: 'degraded', replicas: 4 } }).join()).to.match(
      /^warning replicas: some keys have fewer replicas.* → add a machine, and/,
    );
  });

  it('is told to stop no machine while the votes are spread', () => {
    expect(linesOf({ status: { state: 'healing' } }).join()).to.match(
      /^warning replicas: the votes of the metadata log are being spread → stop no machine/,
    );
  });
});
