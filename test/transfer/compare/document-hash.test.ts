import { expect } from 'chai';

import { payloadOf } from '../../../src/redis/dumps/payload.ts';
import { differenceOf } from '../../../src/transfer/compare/difference.ts';
import { Digest } from '../../../src/transfer/compare/digest.ts';
import { documentRecord } from '../../redis/datatypes/json/document-records.ts';

describe('the difference between two JSON documents', () => {
  function digestOf(text: string): Digest {
    const digest = new Digest(undefined, 0);
    digest.addPayload(payloadOf({ value: documentRecord(text), isCollection: true }));
    return digest;
  }
  const between = (pair: string): string | undefined => {
    const [here, there] = pair.split(' ').map(digestOf);
    return differenceOf({ here, there });
  };

  it('is none for numbers of equal value, or members in another order', () => {
    const pairs = [
      '2 2.0',
      '[-0.0] [0]',
      '1e16 10000000000000000',
      '{"a":1,"b":{"c":[],"d":{}}} {"b":{"d":{},"c":[]},"a":1}',
    ];
    expect(pairs.map(between)).to.deep.equal(pairs.map(() => undefined));
  });

  it('is found for anything else', () => {
    const pairs = [
      '9007199254740993 9007199254740992',
      '0.3 0.30000000000000004',
      '1 "1"',
      '"1.0" "1"',
      '[] {}',
      '[1,2] [2,1]',
      '[[1],2] [[1,2]]',
      '[[]] []',
      '{"a":1,"b":2} {"a":2,"b":1}',
      '{"a":"b"} {"b":"a"}',
      '{"a":null} {}',
    ];
    expect(pairs.map(between)).to.deep.equal(pairs.map(() => 'another value'));
  });
});
