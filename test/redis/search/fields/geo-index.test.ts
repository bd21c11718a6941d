import { expect } from 'chai';

import { GeoIndex } from '../../../../src/redis/search/fields/geo-index.ts';
import { distanceOf } from '../../../../src/redis/datatypes/geo/shapes.ts';
import { accountOf, finished, forSeeds, scopeOf, upTo } from '../structures/scopes.ts';

const DOC_IDS = 1_500;

describe('a geo index', () => {
  it('finds to a metre what a scan finds, also across the date line and the poles, while it grows', () => {
    forSeeds(3, (draw) => {
      const degrees = (max: number): number => (draw(2) ? max : -max) * (1 - (draw(100) / 100) ** 3);
      const point = () => ({ longitude: degrees(180), latitude: degrees(85.05112878) });
      const index = new GeoIndex(accountOf());
      const points = upTo(DOC_IDS).map(point);
      points.forEach((one, docId) => finished(index.add(docId, [one])));
      let next = DOC_IDS;
      const grow = (): void => finished(index.add(next++, upTo(5).map(point)));
      for (const turn of upTo(46)) {
        const query = { meters: 1.5 ** turn, ...points[draw(DOC_IDS)] };
        const among = draw(3) ? undefined : new Uint32Array(upTo(200));
        const found = new Set(finished(index.match(query, among, scopeOf(DOC_IDS)), grow));
        const wrong = points.slice(0, among?.length).filter((one, docId) => {
          const beyond = distanceOf(query, one) - query.meters;
          return found.has(docId) ? beyond > 1 : beyond < -1;
        });
        expect(wrong).to.deep.equal([]);
      }
    });
  });
});
