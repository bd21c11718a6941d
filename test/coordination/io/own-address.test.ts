import { hostname } from 'node:os';

import { expect } from 'chai';

import type { CoordinationConfig } from '../../../src/common/config/schema.ts';
import { ownPlaceOf } from '../../../src/coordination/io/own-address.ts';

describe('the place of a coordination server that listens at an address, in a list of names', () => {
  const coordination = [hostname(), 'second.invalid'].map((host) => ({ host, port: 16_379 }));
  const config = { coordination, host: '10.0.0.5', peerPort: 16_379 } as unknown as CoordinationConfig;

  it('is that of its host name', () => {
    expect(ownPlaceOf(config).place).to.equal(0);
  });

  it('is that of its entry if that is known, although its host has the name of another one', () => {
    const own = ownPlaceOf({ ...config, listedHost: 'second.invalid' });
    expect(own).to.include({ place: 1, address: 'second.invalid:16379' });
  });
});
