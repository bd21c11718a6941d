import { expect } from 'chai';
import fc from 'fast-check';

import { elementsIn, fieldsIn } from '../../../src/common/util/json-fields.ts';

describe('the fields of an object', () => {
  it('are those that JSON.parse finds, with the same values', () => {
    fc.assert(
      fc.property(
        fc.dictionary(fc.string(), fc.jsonValue()),
        fc.constantFrom(undefined, 1),
        (object, indent) => {
          const found = fieldsIn(JSON.stringify(object, undefined, indent));
          // A name such as "__proto__" must not set anything.
          expect(
            found.map(({ name, source }): readonly unknown[] => [name, JSON.parse(source)]),
          ).to.deep.equal(Object.entries(JSON.parse(JSON.stringify(object)) as object));
        },
      ),
    );
  });

  it('are as they were written, each as often as it was written', () => {
    expect(fieldsIn('{"a":12345678901234567890, "a" : 1.0 ,"b\\"":{"a":[1,"}"]}}')).to.deep.equal([
      { name: 'a', source: '12345678901234567890' },
      { name: 'a', source: '1.0' },
      { name: 'b"', source: '{"a":[1,"}"]}' },
    ]);
  });
});

describe('the elements of an array', () => {
  it('are those that JSON.parse finds, with the same values', () => {
    fc.assert(
      fc.property(fc.array(fc.jsonValue()), fc.constantFrom(undefined, 1), (array, indent) => {
        const text = JSON.stringify(array, undefined, indent);
        expect(elementsIn(text).map((source): unknown => JSON.parse(source))).to.deep.equal(JSON.parse(text));
      }),
    );
  });

  it('are as they were written', () => {
    expect(elementsIn(' [1.0, "a,]" ,[2,{"b":3}] ]')).to.deep.equal(['1.0', '"a,]"', '[2,{"b":3}]']);
  });
});
