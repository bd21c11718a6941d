import { expect } from 'chai';

import { instant } from '../../../src/common/time.ts';
import { DeadGateways } from '../../../src/coordination/reporting/dead-gateways.ts';
import { HOUR_MS, linesOf } from '../../status/diagnosis/scenes.ts';

describe('a gateway with two links', () => {
  let gateways: DeadGateways;
  const linesAt = (ms: number) => linesOf({ status: { deadGateways: gateways.listAt(instant(ms)) } });

  beforeEach(() => {
    gateways = new DeadGateways();
    for (const link of [1, 2]) gateways.onConnected(link, 'g:7100');
  });

  it('is noted for a day when both have ended', () => {
    gateways.onClosed(1, instant(0));
    expect(linesAt(1)).to.eql([]);
    gateways.onClosed(2, instant(0));
    expect(linesAt(1).join()).to.match(/^note machines: the gateway g:7100 died or was cut off at 14:02 → /);
    expect(linesAt(24 * HOUR_MS)).to.eql([]);
  });

  it('is no longer noted when it is back', () => {
    for (const link of [1, 2]) gateways.onClosed(link, instant(0));
    gateways.onConnected(3, 'g:7100');
    expect(linesAt(1)).to.eql([]);
  });

  it('is not noted if it was stopped', () => {
    gateways.onStopping(1);
    for (const link of [2, 1]) gateways.onClosed(link, instant(0));
    expect(linesAt(1)).to.eql([]);
  });
});
