/** Beside Valkey, these commands are tried with random arguments (`test/system/oracles/redis-oracle.test.ts`). */
import { expect } from 'chai';

import { encodeReply } from '../../../../src/redis/resp/writer.ts';
import { argsOf, expectTalk, type Model } from '../model.ts';

const sicily = (): Model =>
  expectTalk('GEOADD a 13.361389 38.115556 Palermo 15.087269 37.502669 Catania → 2');

describe('the GEO commands', () => {
  it('keep positions as the scores of a sorted set', () => {
    expectTalk(
      `
      ZSCORE a Palermo                       → 3479099956230698
      GEOHASH a Palermo Rome                 → ["sqc8b49rny0" nil]
      GEODIST a Palermo Catania km           → "166.2742"
      GEOADD a XX CH 1 1 Palermo 2 2 Rome    → 1
      GEOADD a 1 1 Rome 0 86 Pole            → ERR invalid longitude,latitude pair 0.000000,86.000000
      ZCARD a                                → 2
    `,
      sicily(),
    );
  });

  it('write coordinates with 17 decimals, which are doubles in RESP3', () => {
    const reply = sicily().answer(argsOf('GEOPOS a Palermo Rome'));
    expect(encodeReply(reply, 3).toString()).to.equal(
      '*2\r\n*2\r\n,13.36138933897018433\r\n,38.11555639549629859\r\n_\r\n',
    );
  });

  it('search in a circle, a box or a polygon', () => {
    expectTalk(
      `
      GEOSEARCH a FROMLONLAT 15 37 BYRADIUS 100 km WITHDIST    → [["Catania" "56.4413"]]
      GEOSEARCH a FROMMEMBER Palermo BYBOX 400 100 km          → ["Palermo"]
      GEOSEARCH a BYPOLYGON 3 14 37 16 37 15 39                → ["Catania"]
      GEORADIUS_RO a 15 37 200 km DESC                         → ["Palermo" "Catania"]
      GEORADIUS a 15 37 200 km COUNT 1                         → ["Catania"]
      GEORADIUSBYMEMBER a Rome 1 km                            → ERR member Rome does not exist
    `,
      sicily(),
    );
  });

  it('search across the date line', () => {
    expectTalk(`
      GEOADD a 179.99 0 west -179.98 0 east            → 2
      GEOSEARCH a FROMMEMBER west BYRADIUS 5 km ASC    → ["west" "east"]
    `);
  });

  it('store positions or distances, and delete the destination if nothing is found', () => {
    expectTalk(
      `
      GEOSEARCHSTORE b a FROMLONLAT 15 37 BYRADIUS 200 km STOREDIST    → 2
      ZRANGEBYSCORE b 56.4 56.5                                        → ["Catania"]
      GEORADIUSBYMEMBER a Palermo 1 km STORE b                         → 1
      GEOHASH b Palermo                                                → ["sqc8b49rny0"]
      GEORADIUS a 0 0 1 km STORE b                                     → 0
      EXISTS b                                                         → 0
    `,
      sicily(),
    );
  });

  it('search in a polygon whose centroid is a pole', () => {
    expectTalk(`
      GEOADD p 0 45 a 10 -20 b 0 -60 c                         → 3
      GEOSEARCH p BYPOLYGON 4 -90 -30 90 -30 90 85 -90 85 ASC  → ["a" "b"]
      GEOSEARCH p BYPOLYGON 4 -90 -1 90 -1 90 -85 -90 -85 ASC  → ["c" "b"]
    `);
  });

  it('give no position to a member whose score cannot be a geohash', () => {
    expectTalk(`
      ZADD p -5 low 1e30 high                    → 2
      GEOPOS p low high                          → [nil nil]
      GEOHASH p low high                         → [nil nil]
      GEODIST p low high                         → nil
      GEOSEARCH p FROMMEMBER low BYRADIUS 1 km   → ERR member low does not exist
    `);
  });
});
