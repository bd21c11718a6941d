import { expect } from 'chai';

import { troublesOf } from '../../src/archive/io/s3/bucket-rules.ts';
import { troubleLineOf } from '../../src/archive/problems.ts';
import { TROUBLE_LENGTH_MAX } from '../../src/common/message/archive.ts';

describe("the line about a bucket's troubles", () => {
  it('is absent if there are none', () => {
    expect(troubleLineOf([])).to.equal(undefined);
  });

  it('names both the versions and a lock of 30 days, if 7 are to be kept', () => {
    const rules = { isVersioned: true, lock: '<Days>30</Days>' };
    const line = troubleLineOf(troublesOf(rules, { prefix: '', neededMs: 8 * 86_400_000 }));
    expect(line).to.match(
      /^the bucket keeps versions.*; Object Lock holds each object for 30 days.* to match$/,
    );
  });

  it('counts those that do not fit', () => {
    const [a, b, c] = ['a', 'b', 'c'].map((letter) => letter.repeat(200));
    expect(troubleLineOf([a, b, c, 'd'])).to.equal(`${a}; ${b}; and 2 more`);
  });

  it('cuts a first one that is too long', () => {
    const line = troubleLineOf(['a'.repeat(2 * TROUBLE_LENGTH_MAX), 'b']);
    expect(line)
      .to.have.length(TROUBLE_LENGTH_MAX)
      .and.match(/^a+; and 1 more$/);
  });
});
