/** The commands that give a value another key. */
import { expect } from 'chai';

import { argsOf, expectTalk, textOf } from '../../datatypes/model.ts';

describe('RENAME and RENAMENX', () => {
  it('take the value and its time along, over what was there or not', () => {
    expectTalk(`
      SET a 1 PXAT 100      → OK
      SET b 2               → OK
      RENAMENX a b          → 0
      RENAME a b            → OK
      PEXPIRETIME b         → 100
      EXISTS a              → 0
      RENAME a b            → ERR no such key
      RENAME b b            → OK
    `);
  });
});

describe('COPY', () => {
  it('leaves the source, and what is there unless it may replace it', () => {
    expectTalk(`
      MSET a 1 b 2          → OK
      COPY a c              → 1
      COPY a b              → 0
      COPY a b REPLACE      → 1
      MGET a b c            → ["1" "1" "1"]
      COPY a a              → ERR source and destination objects are the same
      COPY a a DB 1         → 1
      COPY a a DB 1         → 0
      COPY a b DB 16        → ERR DB index is out of range
      COPY a b DB x         → ERR value is not an integer or out of range
    `);
  });
});

describe('MOVE', () => {
  it('takes a key to another database, unless it is there', () => {
    const model = expectTalk(`
      SET a 1 PXAT 4102444800000 → OK
      MOVE a 0              → ERR source and destination objects are the same
      MOVE a 16             → ERR DB index is out of range
      MOVE a x              → ERR value is not an integer or out of range
      MOVE a 2              → 1
      MOVE a 2              → 0
      GET a                 → nil
      SET a 3               → OK
      MOVE a 2              → 0
    `);
    expect(textOf(model.answer(argsOf('PEXPIRETIME a'), 2))).to.equal('4102444800000');
    expect(textOf(model.answer(argsOf('MOVE a 0'), 2))).to.equal('0');
    expect(textOf(model.answer(argsOf('MOVE a 1'), 2))).to.equal('1');
    expect(textOf(model.answer(argsOf('COPY a b DB 0'), 1))).to.equal('1');
    expect(textOf(model.answer(argsOf('MGET a b')))).to.equal('["3" "1"]');
  });
});
