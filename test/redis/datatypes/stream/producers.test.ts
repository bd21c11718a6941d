/** Idempotent producers. A real Redis takes part in `system/oracles/stream-oracle.test.ts`. */
import { expect } from 'chai';

import { parseRecord, recordText } from '../../../../src/transfer/files/ndjson.ts';
import { key } from '../../../../src/common/ids.ts';
import { stamp } from '../../../../src/common/time.ts';
import { WriteSet } from '../../../../src/redis/keyspace/write-set.ts';
import { decodeCollection } from '../../../../src/redis/datatypes/collection.ts';
import { Stream } from '../../../../src/redis/datatypes/stream/stream.ts';
import { streamType } from '../../../../src/redis/datatypes/stream/type.ts';
import { argsOf, expectTalk, Model, textOf } from '../model.ts';
import { eventsOf, recordIn } from './streams.ts';

const at = (ms: number, model = new Model()): Model => Object.assign(model, { now: stamp(ms) });

const infoOf = (model: Model): string => textOf(model.answer(argsOf('XINFO STREAM s')));

describe('a message of an idempotent producer', () => {
  it('is added once, until its time is over or later ones take its place', () => {
    const model = expectTalk(
      `XADD s IDMP p a * f 1         → "5-0"
       XCFGSET s IDMP-MAXSIZE 2      → OK
       XADD s IDMP p a * f 1         → "5-1"
       XADD s MAXLEN 0 IDMP p b * f 2 → "5-2"
       XADD s IDMP p a * f 3         → "5-1"
       XADD s IDMP q a * f 1         → "5-3"
       XADD s IDMP p c * f 1         → "5-4"
       XADD s IDMP p a * f 1         → "5-5"`,
      at(5),
    );
    expect(eventsOf(at(100_005, model), 'XADD s IDMP q a * f 1')).to.deep.equal([]);
    expect(infoOf(model)).to.include('pids-tracked:2 iids-tracked:3 iids-added:6 iids-duplicates:2');
    expectTalk('XADD s IDMP q a * f 1 → "100006-0"', at(100_006, model));
    expect(infoOf(model)).to.include('pids-tracked:1 iids-tracked:1');
  });

  it('leaves no rows for ever, though its producer never comes again', () => {
    const model = new Model();
    for (let second = 1; second <= 300; second += 1)
      at(second * 10_000, model).answer(argsOf(`XADD s MAXLEN 0 IDMP p${second} a * f v`));
    expect(new WriteSet(model).open(key('s'), Stream).rows.size).to.be.below(50);
  });

  it('is a duplicate during a move only if it was one at the source', () => {
    const model = expectTalk(
      `XADD s IDMP p a 1-1 f v → "1-1"
       XADD s IDMP p a 2-2 f v → "2-2"`,
      Object.assign(at(5), { isFromSource: true }),
    );
    at(500_000, model).answer(argsOf('XADD s IDMP p a * f v'));
    expectTalk('XLEN s → 2', model);
  });

  it('is remembered through an export, and a restore in parts', () => {
    const from = expectTalk('XADD s IDMP p\\x00 a * f v → "5-0"\nXADD s IDMPAUTO q * f v → "5-1"', at(5));
    const value = recordIn(from);
    const line = recordText({ key: Buffer.from('s'), value, isCollection: true });
    expect(parseRecord(line)).to.deep.nested.include({ 'records[0].value': value });
    const to = at(5);
    for (const { args } of streamType.restore.commands(Buffer.from('s'), decodeCollection(value)))
      expect(textOf(to.answer(args.map((arg) => Buffer.from(arg))))).to.equal('OK');
    expect(recordIn(to)).to.deep.equal(value);
  });
});
