import { expect } from 'chai';

import type { VectorField } from '../../../../src/redis/search/schema/index-schema.ts';
import type { SearchDocument } from '../../../../src/redis/search/document.ts';
import { VectorReader } from '../../../../src/redis/search/vectors/reading.ts';
import { fieldOf, hashOf, jsonOf } from './scene.ts';

function read(document: SearchDocument, changes: Partial<VectorField> = {}): unknown {
  const vectors = new VectorReader(fieldOf({ identifier: '$.v', ...changes })).read(document);
  return typeof vectors === 'object' ? [...vectors] : vectors;
}

describe('the vectors of a document', () => {
  it('are decoded from 16 bits', () => {
    const document = hashOf(Buffer.from('00c10100', 'hex'));
    expect(read(document, { type: 'FLOAT16' })).to.deep.equal([-2.5, 2 ** -24]);
    expect(read(document, { type: 'BFLOAT16' })).to.deep.equal([-8, 2 ** -133]);
  });

  it('are rounded from JSON to the type of the field', () => {
    const document = jsonOf({ v: [0.1, -70000] });
    expect(read(document, { type: 'FLOAT64' })).to.deep.equal([0.1, -70000]);
    expect(read(document, { type: 'FLOAT16' })).to.deep.equal([0.0999755859375, -Infinity]);
    expect(read(document, { type: 'BFLOAT16' })).to.deep.equal([0.10009765625, -70144]);
  });

  it('are several only behind a path that can find several, and leave out nulls', () => {
    const document = jsonOf({ v: [[1, 2], null, [3, 4]] });
    expect(read(document, { identifier: '$.v[*]' })).to.deep.equal([1, 2, 3, 4]);
    expect(read(document, { identifier: '$..v' })).to.deep.equal([1, 2, 3, 4]);
    expect(read(document)).to.contain('needs an array of numbers');
    expect(read(jsonOf({ v: null }))).to.deep.equal([]);
    expect(read(jsonOf({}))).to.equal(undefined);
  });

  it('are refused with a reason', () => {
    expect(read(hashOf(Buffer.alloc(7)))).to.equal('Could not add vector with blob size 7 (expected size 8)');
    expect(read(jsonOf({ v: [1] }))).to.equal('Invalid vector length. Expected 2, got 1');
    expect(read(jsonOf({ v: [1, '2'] }))).to.equal('Invalid vector element at index 1');
    expect(read(jsonOf({ v: [] }))).to.contain('Empty array');
    expect(read(jsonOf({ v: 'x' }))).to.contain('String type');
  });
});
