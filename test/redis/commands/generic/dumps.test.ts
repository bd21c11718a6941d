/** DUMP and RESTORE: replies, options and errors as in Redis 7.0, and what they leave. */
import { expect } from 'chai';

import { Crc64 } from '../../../../src/redis/rdb/crc64.ts';
import { stamp } from '../../../../src/common/time.ts';
import { SlaveDispatcher } from '../../../support/fakes/slave-dispatcher.ts';
import { argsOf, expectTalk, Model } from '../../datatypes/model.ts';

/** A payload as Redis 7.0 makes it, written as an argument. */
function sealed(value: string, version = 10): string {
  const bytes = Buffer.from(`${value}${String.fromCharCode(version)}\0`, 'latin1');
  const payload = Buffer.concat([bytes, new Crc64().update(bytes).bytes]);
  return payload.toString('hex').replaceAll(/../g, '\\x$&');
}

const STRING = sealed('\x00\x01x');
const HASH = sealed('\x04\x01\x01a\x011');

describe('RESTORE', () => {
  it('makes a key of a value, unless there is one', () => {
    expectTalk(`
      RESTORE a 0 ${STRING}            → OK
      GET a                            → "x"
      RESTORE a 0 ${STRING}            → BUSYKEY Target key name already exists.
      RESTORE a 0 ${HASH} REPLACE      → OK
      TYPE a                           → hash
      OBJECT ENCODING a                → "listpack"
      RESTORE b 0 ${sealed('\x00\x01x', 11)} → OK
    `);
  });

  it('takes a known type in a later format, unless rdb-version-check is strict', () => {
    const dispatcher = new SlaveDispatcher();
    const restore = (version: number): readonly string[] => {
      const args = argsOf(`RESTORE a 0 ${sealed('\x00\x01x', version)} REPLACE`);
      return [...dispatcher.client.sayArgs(args), ...dispatcher.say()];
    };
    expect(restore(222)).to.deep.equal(['+OK']);
    expect(dispatcher.say('CONFIG SET rdb-version-check strict')).to.deep.equal(['+OK']);
    expect(restore(222)).to.deep.equal(['-ERR DUMP payload version or checksum are wrong']);
    expect(restore(80)).to.deep.equal(['+OK']);
  });

  it('takes a time to live, or the instant at which it ends', () => {
    const model = new Model();
    model.now = stamp(1_000);
    expectTalk(
      `
      RESTORE a 500 ${HASH}                    → OK
      PEXPIRETIME a                            → 1500
      RESTORE a 5000 ${HASH} replace absttl    → OK
      PEXPIRETIME a                            → 5000
      RESTORE a 1000 ${HASH} ABSTTL REPLACE    → OK
      EXISTS a                                 → 0
      RESTORE a 9223372036854775807 ${HASH}    → ERR invalid expire time in 'restore' command
    `,
      model,
    );
  });

  it('checks everything in the order of Redis', () => {
    expectTalk(`
      SET a 1                                          → OK
      RESTORE a x bad foo                              → ERR syntax error
      RESTORE a x bad                                  → BUSYKEY Target key name already exists.
      RESTORE a x bad replace                          → ERR value is not an integer or out of range
      RESTORE a -1 bad replace                         → ERR Invalid TTL value, must be >= 0
      RESTORE a 9223372036854775807 bad replace        → ERR DUMP payload version or checksum are wrong
      RESTORE a 0 ${sealed('\x02\x02\x01a\x01a')} replace → ERR Bad data format
      RESTORE a 0 ${sealed('\x01\x00')} replace        → ERR Bad data format
      GET a                                            → "1"
    `);
  });

  it('takes how much a value was used, and checks only the number', () => {
    expectTalk(`
      RESTORE a 0 ${STRING} IDLETIME                   → ERR syntax error
      RESTORE a 0 ${STRING} IDLETIME x                 → ERR value is not an integer or out of range
      RESTORE a 0 ${STRING} IDLETIME -1                → ERR Invalid IDLETIME value, must be >= 0
      RESTORE a 0 ${STRING} FREQ 256                   → ERR Invalid FREQ value, must be >= 0 and <= 255
      RESTORE a 0 ${STRING} FREQ 2 IDLETIME 1          → ERR syntax error
      RESTORE a 0 ${STRING} FREQ 2 FREQ 255            → OK
      RESTORE a 0 ${STRING} IDLETIME 9 REPLACE         → OK
    `);
  });

  it('refuses by name what cannot be stored', () => {
    expectTalk(`
      RESTORE a 0 ${sealed('\x07\x01\0')}   → ERR this module value cannot be restored: Piazza has no such type
    `);
  });
});

describe('DUMP', () => {
  it('gives what RESTORE takes', () => {
    const model = expectTalk(`
      DUMP a                  → nil
      RESTORE a 0 ${HASH}     → OK
    `);
    const payload = model.answer(argsOf('DUMP a')) as Buffer;
    model.answer([...argsOf('RESTORE b 0'), payload]);
    expectTalk('HGETALL b → {a:"1"}', model);
    expect(model.answer(argsOf('DUMP b'))).to.deep.equal(payload);
  });
});
