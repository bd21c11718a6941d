import { expect } from 'chai';

import { linkTo, type Run, runOf, sane } from '../../../src/dashboard/lab/link.ts';

describe('a link to a run', () => {
  it('holds all of it', () => {
    const run: Run = {
      setup: {
        seed: 7,
        hasFaults: true,
        replication: 'chain',
        slaves: 5,
        copies: 3,
        servers: 2,
        partitions: 8,
        kinds: 'crash,pause',
      },
      deeds: [
        { kind: 'cut-off', slave: 2, at: 5_000.5 },
        { kind: 'write', slave: 0, at: 5_400 },
      ],
      at: 5_600,
      isSearch: false,
      build: 'abc',
    };
    expect(runOf(linkTo(run))).to.deep.equal(run);
  });

  it('gives a cluster that can be simulated, whatever it says', () => {
    const { setup } = runOf('#slaves=99&copies=0');
    expect(sane(setup)).to.include({ slaves: 7, copies: 1 });
    expect(sane(runOf('').setup).slaves, 'the seed’s').to.equal(undefined);
  });

  it('may leave out everything, and be damaged', () => {
    const { setup, deeds, at } = runOf('#slaves=many&do=crash.1,@3,x&at=-2');
    expect(setup).to.include({ seed: 1, hasFaults: false, slaves: undefined });
    expect([deeds, at]).to.deep.equal([[], undefined]);
    expect(runOf('#seed=7&faults&find')).to.include({ isSearch: true });
  });
});
