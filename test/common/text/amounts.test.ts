import { expect } from 'chai';

import { bytesText, counted, durationText } from '../../../src/common/text/amounts.ts';

describe('amounts', () => {
  it('of things have their noun', () => {
    expect([counted(1, 'key', 'keys'), counted(2, 'key', 'keys')]).to.deep.equal(['1 key', '2 keys']);
  });

  it('of bytes have the unit that fits', () => {
    const amounts = [0, 1_023, 1_024, 1_536, 5 * 1_024 ** 3, 2 ** 60].map(bytesText);
    expect(amounts).to.deep.equal(['0 B', '1023 B', '1.0 KiB', '1.5 KiB', '5.0 GiB', '1048576.0 TiB']);
  });

  it('of time have two units', () => {
    expect([5_000, 65_000, 7_260_000].map(durationText)).to.deep.equal(['5 s', '1 min 5 s', '2 h 1 min']);
  });
});
