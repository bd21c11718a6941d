import { expect } from 'chai';

import { indented, stepText, textIn } from '../../../../src/dashboard/data/tree/text.ts';
import { draftOf, valueOf } from '../../../../src/dashboard/data/value-draft.ts';
import { bytesOf } from '../../../../src/dashboard/keys.ts';

describe('the text of a value in a document', () => {
  it('gets lines, and keeps its order, its digits and its strings', () => {
    expect(indented(String.raw`{"2":1.0,"1":[9007199254740993,{},[]],"a\\":"\",[:{"}`)).to.equal(
      String.raw`{
  "2": 1.0,
  "1": [
    9007199254740993,
    {},
    []
  ],
  "a\\": "\",[:{"
}`,
    );
  });

  it('is saved as it was shown', () => {
    for (const json of ['1.0', '-0.0', '18446744073709551615', '[1e300,1.0]', '{}', bytesOf('"é 🍕"')])
      expect(valueOf(draftOf(indented(json)))).to.equal(indented(json));
  });

  it('stays compact if it is long, and grows little if it is deep', () => {
    const long = `[${'0,'.repeat(50_000)}0]`;
    expect(indented(long)).to.equal(long);
    expect(indented(`${'['.repeat(128)}${'0,'.repeat(999)}0${']'.repeat(128)}`)).to.have.length.below(50_000);
  });

  it('is taken out of the list of matches, and is never binary', () => {
    expect(textIn('[["\x7f"]]')).to.equal(String.raw`["\u007f"]`);
    expect(textIn({ start: '["ab', bytes: 900, sha1: 'x' })).to.include({ start: '"ab', bytes: 898 });
  });

  it('has a name that is one short line, and no index', () => {
    expect([undefined, 0, '0', '', bytesOf('é\n"')].map(stepText)).to.deep.equal([
      '$',
      '0',
      '"0"',
      '""',
      String.raw`"é\n\""`,
    ]);
    expect(stepText('n'.repeat(100_000))).to.have.length.below(300);
  });
});
