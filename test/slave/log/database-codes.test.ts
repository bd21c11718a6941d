import { expect } from 'chai';

import { ABANDONED, ALL_DATABASES, FIELD_NOTES, APPLIED_OFFSETS, PAGES } from '../../../src/common/ids.ts';
import { codeOf, databaseOfCode } from '../../../src/slave/log/database-codes.ts';

describe('the codes of databases', () => {
  it('are those that earlier releases have written', () => {
    const databases = [0, 255, PAGES, ABANDONED, FIELD_NOTES, FIELD_NOTES + 255, APPLIED_OFFSETS];
    expect(databases.map(codeOf)).to.deep.equal([0, 255, 256, 257, 258, 513, 514]);
  });

  it('each stand for one database, and fit behind the slots in 16 bits', () => {
    const all = Array.from({ length: ALL_DATABASES }, (_, database) => database);
    expect(
      all.filter((one) => databaseOfCode(codeOf(one)) !== one || codeOf(one) >= ALL_DATABASES),
    ).to.deep.equal([]);
    expect(0x4000 + ALL_DATABASES).to.be.below(0x1_0000);
  });
});
