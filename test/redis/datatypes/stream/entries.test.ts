/** Adding, trimming and reading the entries of a stream. */
import { expect } from 'chai';

import { key } from '../../../../src/common/ids.ts';
import { isList } from '../../../../src/common/reply.ts';
import { stamp } from '../../../../src/common/time.ts';
import { keysOf } from '../../../../src/redis/commands/check.ts';
import { commandOf, type CommandSpec } from '../../../../src/redis/commands/registry.ts';
import { encodeReply } from '../../../../src/redis/resp/writer.ts';
import { ENCODING_LIMITS_PRESET } from '../../../../src/redis/keyspace/encoding-limits.ts';
import { REPLY_TOO_LONG } from '../../../../src/redis/keyspace/result-budget.ts';
import { argsOf, expectTalk, Model } from '../model.ts';
import { eventsOf, filled, pagesReadBy } from './streams.ts';

/** How many entries a read of one stream has returned. */
const entryCountIn = (reply: unknown): number =>
  (reply as { entries: [Buffer, unknown[]][] }).entries[0][1].length;

describe('XADD', () => {
  it('takes its ids from the wall clock, though the clock of the partition is an hour ahead', () => {
    const model = Object.assign(new Model(), { now: stamp(3_605_000.5), aheadMs: 3_600_000 });
    expectTalk('XADD s * f v → "5000-0"', model);
  });

  it('lets ids rise when the clock stands or goes back, also behind the entries that are gone', () => {
    const model = Object.assign(new Model(), { now: stamp(5) });
    expectTalk(
      `XADD s * f v                          → "5-0"
       XADD s * f v                          → "5-1"
       XADD s MAXLEN 0 9-18446744073709551615 f v → "9-18446744073709551615"
       XADD s 9-* f v                        → ERR The ID specified in XADD is equal or smaller than the target stream top item
       XADD s * f v                          → "10-0"
       XDEL s 10                             → 1
       TYPE s                                → stream
       XADD s * f v                          → "10-1"`,
      model,
    );
  });

  it('refuses an entry of more than 129 MiB, and makes no stream', () => {
    const half = Buffer.alloc(65 << 20);
    const model = new Model();
    expect(model.answer([...argsOf('XADD s * a'), half, ...argsOf('b'), half]))
      .to.have.property('text')
      .that.matches(/^LIMIT/);
    expect(model.entries.size).to.equal(0);
  });

  it('tells whether it has trimmed', () => {
    const model = filled(1);
    expect(eventsOf(model, 'XADD s MAXLEN 2 * f v')).to.deep.equal(['xadd']);
    expect(eventsOf(model, 'XADD s MAXLEN 2 * f v')).to.deep.equal(['xadd', 'xtrim']);
  });
});

describe('XTRIM with ~', () => {
  it('removes whole nodes, within its limit', () => {
    expectTalk(
      `XTRIM s MAXLEN ~ 901           → 0
       XTRIM s MAXLEN ~ 750           → 200
       XTRIM s MAXLEN ~ 100 LIMIT 199 → 100
       XTRIM s MINID ~ 550            → 200
       XTRIM s MAXLEN ~ 20 LIMIT 150  → 100
       XTRIM s MAXLEN ~ 20            → 300
       XTRIM s MINID ~ 990            → 0
       XTRIM s MINID ~ 2000           → 100`,
      filled(1_000),
    );
  });

  it('follows stream-node-max-entries, and begins with what is left of a node', () => {
    const encodingLimits = { ...ENCODING_LIMITS_PRESET, streamNode: { entries: 10, bytes: 0 } };
    expectTalk(
      `XTRIM s MAXLEN ~ 75 → 20
       XTRIM s MAXLEN 77   → 3
       XTRIM s MAXLEN ~ 71 → 0
       XTRIM s MAXLEN ~ 55 → 17`,
      Object.assign(filled(100), { encodingLimits }),
    );
  });

  it('ends nodes where Valkey does, with integers of each width and names that change', () => {
    const model = filled(0);
    for (let at = 1; at <= 400; at += 1) {
      const fields = `${at % 4 > 0 ? 'job' : 'event'} ${(-at) ** 3} text ${'v'.repeat(1 + (at % 70))}`;
      model.answer(argsOf(`XADD s ${50 * at}-${at % 3} ${fields}`));
    }
    for (const count of [79, 62, 76, 72]) expectTalk(`XTRIM s MAXLEN ~ 0 LIMIT 100 → ${count}`, model);
  });

  it('reads no page behind the entries that may go, though the first node has lost some', () => {
    const pagesAfter = (lost: number): number => {
      const model = filled(0);
      for (let id = 1; id <= 200; id += 1) model.answer(argsOf(`XADD s ${id} f ${'v'.repeat(500)}`));
      model.answer(argsOf(`XTRIM s MAXLEN ${200 - lost}`));
      return pagesReadBy(model, `XTRIM s MAXLEN ~ ${199 - lost}`);
    };
    expect(pagesAfter(1)).to.be.at.most(pagesAfter(0));
  });

  it('keeps few entries too many if they are long', () => {
    const model = filled(0);
    for (let added = 0; added < 50; added += 1)
      model.answer(argsOf(`XADD s MAXLEN ~ 5 * f ${'v'.repeat(1_500)}`));
    expectTalk('XLEN s → 6', model);
  });
});

describe('XREAD', () => {
  it('answers with pairs in RESP2 and in scripts, and with a map in RESP3', () => {
    const model = filled(1);
    const reply = model.answer(argsOf('XREAD STREAMS s 0'));
    expect(`${encodeReply(reply, 2)}`).to.match(/^\*1\r\n\*2\r\n\$1\r\ns\r\n\*1\r\n/);
    expect(`${encodeReply(reply, 3)}`).to.match(/^%1\r\n\$1\r\ns\r\n\*1\r\n/);
    expectTalk(`EVAL return(redis.call('xread','streams','s','+')) 1 s → [["s" [["1-0" ["f" "v"]]]]]`, model);
  });

  it('gives all entries up to the limit of results, and LIMIT beyond it', () => {
    const model = new Model();
    for (const id of [1, 2, 3]) model.answer([...argsOf(`XADD s ${id} f`), Buffer.alloc(65 << 20)]);
    expect(entryCountIn(model.answer(argsOf('XREAD STREAMS s 0')))).to.equal(3);
    expect(model.answer(argsOf('XREAD STREAMS s s s 0 0 0'))).to.equal(REPLY_TOO_LONG.failure);
    model.answer(argsOf('XGROUP CREATE s g 0'));
    expect(model.answer(argsOf('XREADGROUP GROUP g c STREAMS s s s > 0 0')))
      .to.have.property('text')
      .that.matches(/^LIMIT .* with COUNT/);
    expect(model.effects, 'nothing is delivered').to.deep.equal([]);
    expect(entryCountIn(model.answer(argsOf('XREADGROUP GROUP g c COUNT 1 STREAMS s >')))).to.equal(1);
  });
});

describe("a consumer's backlog", () => {
  it('is read whole, with or without COUNT, as are its new and its idle entries', () => {
    const model = filled(0);
    model.answer(argsOf('XGROUP CREATE s g 0 MKSTREAM'));
    for (let id = 1; id <= 200; id += 1) model.answer([...argsOf(`XADD s ${id} f`), Buffer.alloc(100_000)]);
    const read = (rest: string): number => entryCountIn(model.answer(argsOf(`XREADGROUP GROUP g c ${rest}`)));
    expect([read('STREAMS s >'), read('CLAIM 0 STREAMS s >')]).to.deep.equal([200, 200]);
    expect([read('STREAMS s 0'), read('COUNT 190 STREAMS s 0')]).to.deep.equal([200, 190]);
  });
});

describe('the keys of XREADGROUP', () => {
  it('are found behind a group and a consumer that are named streams', () => {
    const args = argsOf('XREADGROUP COUNT 1 GROUP streams STREAMS STREAMS a b > >');
    expect(keysOf(commandOf(args[0] as Buffer) as CommandSpec, args)).to.deep.equal([key('a'), key('b')]);
  });
});

describe('a long stream with many pending ids', () => {
  it('is read and changed on a few pages', () => {
    const model = filled(5_000);
    model.answer(argsOf('XGROUP CREATE s g 0'));
    model.answer(argsOf('XREADGROUP GROUP g c COUNT 4000 STREAMS s >'));
    for (const line of [
      'XADD s MAXLEN ~ 5000 * f v',
      'XACK s g 2000',
      'XPENDING s g',
      'XPENDING s g 3000 + 1 c',
      'XREADGROUP GROUP g c COUNT 1 STREAMS s >',
      'XAUTOCLAIM s g d 0 1000 COUNT 1',
      'XINFO STREAM s',
      'XINFO STREAM s FULL',
      'XINFO GROUPS s',
      'XTRIM s MAXLEN 2500',
    ])
      expect(pagesReadBy(model, line), line).to.be.within(2, 20);
    const summary = model.answer(argsOf('XPENDING s g'));
    expect(isList(summary) && summary[0]).to.equal(4_000);
  });
});
