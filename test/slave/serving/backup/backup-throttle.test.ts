import { expect } from 'chai';

import { BackupThrottle } from '../../../../src/slave/serving/backup/backup-throttle.ts';
import { instant } from '../../../../src/common/time.ts';

describe('whoever reads a backup', () => {
  it('rests twelve times as long as a page has taken while clients are at work', () => {
    const throttle = new BackupThrottle();
    throttle.made(instant(1_000), instant(1_008), 50_000);
    expect(throttle.leftMs(instant(1_008))).to.equal(96);
    expect(throttle.leftMs(instant(1_100))).to.equal(4);
    expect(throttle.leftMs(instant(1_104))).to.equal(0);
    throttle.made(instant(1_104), instant(1_112), 50_100);
    expect(throttle.leftMs(instant(1_112)), 'a hundred commands in 104 ms').to.equal(96);
  });

  it('reads on at once if there are few commands', () => {
    const throttle = new BackupThrottle();
    throttle.made(instant(1_000), instant(1_008), 0);
    throttle.made(instant(1_008), instant(1_016), 3);
    expect(throttle.leftMs(instant(1_016))).to.equal(0);
  });
});
