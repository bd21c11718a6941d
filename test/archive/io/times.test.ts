import { expect } from 'chai';

import { durationIn, intervalText, timeIn } from '../../../src/archive/io/times.ts';

const TIME = Date.parse('2026-12-26T14:03:00Z');

describe('times of an archive', () => {
  it('are read in any zone', () => {
    const texts = [
      '2026-12-26T14:03Z',
      '2026-12-26 14:03:00 UTC',
      '2026-12-26t15:03:00,0+01',
      '2026-12-26T08:33-0530',
    ];
    for (const text of texts) expect(timeIn('at', text), text).to.equal(TIME);
  });

  it('are refused without a zone, or if there is no such time', () => {
    for (const text of ['2026-12-26T14:03:11', '2026-02-30T00:00Z', '2026-12-26T25:00Z', '14:03Z', ''])
      expect(() => timeIn('at', text), text).to.throw('--at must be a time with a zone');
  });

  it('are printed so that both ends can be restored', () => {
    expect(intervalText({ from: TIME - 500, to: TIME + 1_500 })).to.equal(
      'from 2026-12-26T14:03:00Z to 2026-12-26T14:03:01Z',
    );
  });

  it('need a unit as durations', () => {
    expect(durationIn('keep', '7d')).to.equal(7 * 86_400_000);
    for (const text of ['7', '0d', '1.5d', '-1h'])
      expect(() => durationIn('keep', text), text).to.throw('--keep');
  });
});
