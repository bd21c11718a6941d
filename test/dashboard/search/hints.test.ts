import { expect } from 'chai';

import { hintsFor } from '../../../src/dashboard/search/hints.ts';

const SCHEMA = Object.entries({
  title: 'TEXT',
  größe: 'TEXT',
  'a-b': 'TAG',
  tag: 'TAG',
  cost: 'NUMERIC',
}).map(([name, type]) => ({ name, type }));

describe('the hints for a query', () => {
  it('are none if its clauses fit their fields', () => {
    const queries = [
      '*',
      'fox',
      '@title|größe:(a|b)',
      '@tag : {a@b.c} @cost>=1',
      '"@x:y" a\\@b',
      '@a\\-b:{x}',
    ];
    for (const query of queries) expect(hintsFor(query, SCHEMA), query).to.deep.equal([]);
  });

  it('name each field that the index lacks, and a similar one', () => {
    expect(hintsFor('@größe|titel:fox -@titel:dog @COST>1 @nothing:x', SCHEMA)).to.deep.equal([
      'This index has no field @titel. Did you mean @title?',
      'This index has no field @COST. Did you mean @cost?',
      'This index has no field @nothing.',
    ]);
  });

  it("show the form that a field's type needs", () => {
    expect(hintsFor('@a\\-b:red @cost:5 @title:{fox}', SCHEMA)).to.deep.equal([
      '@a-b is a TAG field: write @a\\-b:{value}',
      '@cost is a NUMERIC field: write @cost:[1 10]',
      '@title is a TEXT field: write @title:word',
    ]);
  });

  it('say that words need a TEXT field', () => {
    expect(hintsFor('red', SCHEMA.slice(2)).join()).to.include('no TEXT field');
  });
});
