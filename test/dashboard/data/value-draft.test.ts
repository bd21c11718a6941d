import { expect } from 'chai';
import fc from 'fast-check';

import { draftOf, valueOf } from '../../../src/dashboard/data/value-draft.ts';

describe('a value that is edited', () => {
  it('is written back to the byte if nobody has changed it', () => {
    const values = fc.oneof(
      fc.uint8Array({ maxLength: 60 }).map((all) => String.fromCharCode(...all)),
      fc.json(),
      fc.json().map((json) => JSON.stringify(JSON.parse(json), undefined, 1)),
    );
    fc.assert(
      fc.property(values, (value) => {
        const bytes = Buffer.from(value).toString('latin1');
        return valueOf(draftOf(bytes)) === bytes;
      }),
    );
  });

  it('has line breaks if it is JSON that was written without them', () => {
    expect(draftOf('{"a":[1]}')).to.deep.equal({ form: 'json', text: '{\n  "a": [\n    1\n  ]\n}' });
    expect(draftOf('{ "a": 1 }').form, 'the blanks would be lost').to.equal('text');
    expect(draftOf('{"a":10000000000000000001}').form, 'the number would be rounded').to.equal('text');
  });

  it('keeps a long number and the blanks in a string that were typed into JSON', () => {
    const text = '{\n "a": 10000000000000000001,\n "b": " \\" "\n}';
    expect(valueOf({ form: 'json', text })).to.equal('{"a":10000000000000000001,"b":" \\" "}');
  });

  it('is left as it is if it is deeply nested', () => {
    expect(draftOf('['.repeat(100_000) + ']'.repeat(100_000)).form).to.equal('text');
  });

  it('may be changed from JSON to any text', () => {
    expect(valueOf({ form: 'json', text: '{\n "a": 2\n}' })).to.equal('{"a":2}');
    expect(valueOf({ form: 'json', text: 'no more' })).to.equal('no more');
  });
});
