/** XNACK. A real Redis takes part in `system/oracles/stream-oracle.test.ts`. */
import { expect } from 'chai';

import { decodeCollection } from '../../../../src/redis/datatypes/collection.ts';
import { streamType } from '../../../../src/redis/datatypes/stream/type.ts';
import { parseRecord, recordText } from '../../../../src/transfer/files/ndjson.ts';
import { argsOf, expectTalk, Model, textOf } from '../model.ts';
import { filled, recordIn } from './streams.ts';

/** The ids 3, 1 and 2 are given back in this order. A consumer without a name has 4. */
function nacked(): Model {
  const model = filled(4);
  model.answer(argsOf('XGROUP CREATE s g 0'));
  model.answer([...argsOf('XREADGROUP GROUP g'), Buffer.of(), ...argsOf('STREAMS s >')]);
  return expectTalk(
    `XNACK s g SILENT IDS 2 3 9 → 1
     XNACK s g FATAL IDS 1 1    → 1
     XNACK s g FAIL IDS 1 2     → 1`,
    model,
  );
}

const claimedIn = (model: Model): unknown =>
  textOf(model.answer(argsOf('XREADGROUP GROUP g d CLAIM 0 STREAMS s >'))).match(/\d-0/g);

describe('an entry that XNACK gives back', () => {
  it('is pending for nobody, with the count of its mode', () => {
    const model = expectTalk(
      `XPENDING s g       → [4 "1-0" "4-0" [["" "1"]]]
       XPENDING s g - + 3 → [["1-0" "" -1 9223372036854775807] ["2-0" "" -1 1] ["3-0" "" -1 0]]`,
      nacked(),
    );
    expect(textOf(model.answer(argsOf('XINFO STREAM s FULL')))).to.include('pel-count:4 nacked-count:3');
    expect(model.answer([...argsOf('XGROUP DELCONSUMER s g'), Buffer.of()])).to.equal(1);
    expectTalk('XPENDING s g → [3 "1-0" "3-0" []]', model);
  });

  it('is claimed at once, and stays hopeless after FATAL', () => {
    expectTalk(
      `XCLAIM s g d 99999999 1 4 → [["1-0" ["f" "v"]]]
       XPENDING s g - + 1        → [["1-0" "d" 0 9223372036854775807]]`,
      nacked(),
    );
  });

  it('is claimed in the order of giving back, also after DUMP and RESTORE', () => {
    const [from, to] = [nacked(), new Model()];
    to.answer([...argsOf('RESTORE s 0'), from.answer(argsOf('DUMP s')) as Buffer]);
    for (const model of [from, to]) expect(claimedIn(model)).to.deep.equal(['3-0', '1-0', '2-0', '4-0']);
  });

  it('stays so through an export, and a restore in parts', () => {
    const value = recordIn(nacked());
    const line = recordText({ key: Buffer.from('s'), value, isCollection: true });
    expect(parseRecord(line)).to.deep.nested.include({ 'records[0].value': value });
    const to = new Model();
    for (const { args } of streamType.restore.commands(Buffer.from('s'), decodeCollection(value)))
      expect(textOf(to.answer(args.map((arg) => Buffer.from(arg))))).to.equal('OK');
    expect(recordIn(to)).to.deep.equal(value);
  });
});
