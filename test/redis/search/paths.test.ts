import { expect } from 'chai';

import { pathOf } from '../../../src/redis/search/paths.ts';
import { SearchingSlave } from '../../slave/serving/search/searching-slave.ts';

const LONG = `$${'.a'.repeat(8_000)}`;

describe('the JSON paths of search', () => {
  it('are shared, and forgotten when there are too many', () => {
    const path = pathOf(LONG);
    expect(pathOf(LONG)).to.equal(path);
    for (let n = 0; n < 20; n += 1) pathOf(`${LONG}${n}`);
    expect(pathOf(LONG)).not.to.equal(path);
  });

  it('have a limit for their length, and one for their work on a document', () => {
    const slave = new SearchingSlave({ sliceSteps: Infinity });
    const create = (name: string, path: string, filter = '1'): string =>
      slave.say(`FT.CREATE ${name} ON JSON FILTER ${filter} SCHEMA ${path} AS x NUMERIC`)[0];
    const returned = Array.from({ length: 200 }, (_, n) => `x AS y${n}`).join(' ');
    slave.write('JSON.SET d $ {}');
    expect(create('i', LONG + LONG)).to.match(/^-LIMIT a JSON path/);
    expect([create('i', LONG), create('j', LONG, `${'exists(@x)||'.repeat(200)}1`)]).to.deep.equal([
      '+OK',
      '+OK',
    ]);
    expect(slave.say(`FT.AGGREGATE i * LOAD 600 ${returned}`)[0]).to.match(
      /^-LIMIT the JSON paths take more/,
    );
    expect(slave.say('FT.INFO j')[0]).to.include('LIMIT the JSON paths take more');
  });
});
