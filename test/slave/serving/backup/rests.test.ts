import { expect } from 'chai';

import { Rests } from '../../../../src/slave/serving/backup/rests.ts';
import { instant } from '../../../../src/common/time.ts';

describe('whoever reads a backup', () => {
  it('rests twelve times as long as a page has taken while clients are at work', () => {
    const rests = new Rests();
    rests.made(instant(1_000), instant(1_008), 50_000);
    expect(rests.leftMs(instant(1_008))).to.equal(96);
    expect(rests.leftMs(instant(1_100))).to.equal(4);
    expect(rests.leftMs(instant(1_104))).to.equal(0);
    rests.made(instant(1_104), instant(1_112), 50_100);
    expect(rests.leftMs(instant(1_112)), 'a hundred commands in 104 ms').to.equal(96);
  });

  it('reads on at once if there are few commands', () => {
    const rests = new Rests();
    rests.made(instant(1_000), instant(1_008), 0);
    rests.made(instant(1_008), instant(1_016), 3);
    expect(rests.leftMs(instant(1_016))).to.equal(0);
  });
});
