import { expect } from 'chai';

import { parseSchema } from '../../../../src/redis/search/schema/parser.ts';
import { filterOf } from '../../../../src/redis/search/expressions/index-filter.ts';
import { argsOf } from '../../datatypes/model.ts';

describe('the filter of an index', () => {
  const passes = (key: string, fields: Record<string, string>, filter = '@__key=="guest"||@age>17') =>
    filterOf(parseSchema(argsOf(`FT.CREATE i FILTER ${filter} SCHEMA years AS age NUMERIC`)))?.(key, {
      kind: 'HASH',
      get: (name) => (fields[name] === undefined ? undefined : Buffer.from(fields[name])),
      all: () => [],
    });

  it('reads the key, and fields by their names in the schema', () => {
    expect([passes('guest', {}), passes('a', { years: '18' }), passes('a', { years: '9' })]).to.deep.equal([
      true,
      true,
      false,
    ]);
  });

  it('lets a missing field decide only its own term', () => {
    const passing = ['@a==1||@b==1', '@a!="gone"', '!(@a==1)', '@b==1&&(@a>0||@a!=2)', '!exists(@a)'];
    const failing = ['@a==1', '@a<1', '@a==1&&@b==1', '@a==1||@b==2', '!(@a!=1)', '(@b==1||@a==1)&&@b==2'];
    expect([...passing, ...failing].filter((filter) => passes('k', { b: '1' }, filter))).to.deep.equal(
      passing,
    );
  });

  it('takes a missing field as equal to NULL and the empty string', () => {
    const filters = ['@a==NULL', '""==@a', '@a!=NULL', '@a!=""', '!(@a=="")', '@a==0', '(@a==1)!=0'];
    expect(filters.filter((filter) => passes('k', {}, filter))).to.deep.equal(filters.slice(0, 2));
  });

  it('leaves out a document on any other error, also under a negation', () => {
    const filters = ['lower(@s,1)!="keep"', '!startswith(@s)', '!(@s<18)'];
    expect(filters.filter((filter) => passes('k', { s: 'keep' }, filter))).to.deep.equal([]);
  });

  it('leaves out a document for which it has no value', () => {
    expect([passes('a', {}), passes('a', { years: 'many' })]).to.deep.equal([false, false]);
  });
});
