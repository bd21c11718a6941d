/** What a compact encoding lets a client see, also beyond the size of a record, and for data of earlier versions. */
import { expect } from 'chai';

import { isHidden, key } from '../../../src/common/ids.ts';
import { PAGE_ID_BYTES } from '../../../src/redis/keyspace/pages/page.ts';
import { bytesOfEffect } from '../../../src/redis/keyspace/entry.ts';
import { rootsOf } from '../../../src/redis/keyspace/pages/large.ts';
import { encodeCollection } from '../../../src/redis/datatypes/collection.ts';
import { SlaveDispatcher } from '../../support/fakes/slave-dispatcher.ts';
import { argsOf, expectTalk, Model, textOf } from '../datatypes/model.ts';

const K = key(Buffer.from('k'));

/** Falling, so that they come in no order of the store. */
const namesOf = (count: number, length = 60): readonly string[] =>
  Array.from({ length: count }, (_, at) => `${count - at}`.padStart(length, 'n'));

const ask = (model: Model, line: string): string => textOf(model.answer(argsOf(line)));
const textsIn = (reply: string): readonly string[] => reply.match(/(?<=[ []")[^"]*/g) ?? [];
const pairsOf = (names: readonly string[]): string => names.map((name) => `${name} ${name}`).join(' ');

function modelWith(line: string): Model {
  const model = new Model();
  ask(model, line);
  return model;
}

describe('an intset', () => {
  it('is sorted in every reply, and so are its members when a text follows them', () => {
    expectTalk(`
      SADD s 30 1 20 -5 -40      → 5
      SADD t 25 20 1             → 3
      SMEMBERS s                 → ~["-40" "-5" "1" "20" "30"]
      SINTER s t                 → ~["1" "20"]
      SUNION s t                 → ~["-40" "-5" "1" "20" "25" "30"]
      SDIFF s t                  → ~["-40" "-5" "30"]
      SORT s BY nosort           → ["-40" "-5" "1" "20" "30"]
      SADD t x 2                 → 2
      SSCAN t 0 COUNT 1          → ["0" ["1" "20" "25" "x" "2"]]
    `);
  });

  it('is sorted if an earlier version has stored it as it came', () => {
    const model = new Model();
    const texts = argsOf('30 9223372036854775807 1 9223372036854775806 -2');
    const value = encodeCollection({ type: 'set', isOutgrown: false, texts, scores: [] });
    model.entries.set(K, { value, isCollection: true, expiresAt: 0 });
    expectTalk(
      `SADD k 7    → 1
       SMEMBERS k  → ~["-2" "1" "7" "30" "9223372036854775806" "9223372036854775807"]`,
      model,
    );
  });
});

describe('a listpack on pages', () => {
  const names = namesOf(70);

  it('keeps the order of a hash through a copy and a dump, and is scanned at once', () => {
    const model = modelWith(`HSET k ${pairsOf(names)}`);
    ask(model, 'COPY k copy');
    model.answer([...argsOf('RESTORE restored 0'), model.answer(argsOf('DUMP k')) as Buffer]);
    for (const name of ['k', 'copy', 'restored']) {
      expect(textsIn(ask(model, `HKEYS ${name}`))).to.deep.equal(names);
      expect(textsIn(ask(model, `HSCAN ${name} 0 NOVALUES`))).to.deep.equal(['0', ...names]);
    }
  });

  it('scans a sorted set at once', () => {
    const members = namesOf(100, 36);
    const model = modelWith(`ZADD k ${members.map((member, at) => `${at} ${member}`).join(' ')}`);
    expect(textsIn(ask(model, 'ZSCAN k 0 NOSCORES'))).to.deep.equal(['0', ...members]);
  });

  it('puts new fields behind those whose order an earlier version has not kept', () => {
    const model = modelWith(`HSET k ${pairsOf(names)}`);
    const stored = model.entries.get(K);
    model.entries.set(K, { ...stored, value: stored.value.subarray(0, -PAGE_ID_BYTES) });
    const before = textsIn(ask(model, 'HKEYS k'));
    ask(model, 'HSET k z 1 a 2 m 3');
    expect(before).to.have.members(names);
    expect(textsIn(ask(model, 'HKEYS k'))).to.deep.equal([...before, 'z', 'a', 'm']);
  });

  it('writes a few pages for a small change, as a hash table does', () => {
    const model = modelWith(`HSET k ${pairsOf(namesOf(511))}`);
    for (const [line, bytesMax] of [
      [`HSET k ${namesOf(1)[0]} new`, 2_500],
      ['HSET k new new', 4_000],
      ['HDEL k new', 4_000],
    ] as const) {
      ask(model, line);
      expect(
        model.effects.reduce((sum, one) => sum + bytesOfEffect(one), 0),
        line,
      ).to.be.below(bytesMax);
    }
  });

  for (const change of [`HSET k long ${'x'.repeat(65)}`, `HEXPIRE k 1000 FIELDS 1 ${names[0]}`])
    it(`leaves no page of its order behind after ${change.slice(0, 12)}`, () => {
      const dispatcher = new SlaveDispatcher();
      const { bench } = dispatcher;
      const more = `HSET k ${pairsOf(namesOf(440, 9))}`;
      dispatcher.say(`HSET k ${pairsOf(names)}`, 'MULTI', more, change, 'EXEC');
      dispatcher.say('DEL k');
      bench.control({ kind: 'users', version: 1, lines: [], maxmemory: { bytes: 1, policy: 'noeviction' } });
      bench.tick();
      bench.persist();
      bench.fill();
      expect(bench.replica.table.bytes).to.equal(0);
    });
});

describe('the limits of encodings', () => {
  it('are those that CONFIG SET has given, also for RESTORE and lists', () => {
    const dispatcher = new SlaveDispatcher();
    dispatcher.say('CONFIG SET hash-max-ziplist-entries 1 list-max-listpack-size 2');
    dispatcher.say(
      'HSET h a 1 b 2',
      'RPUSH l a b c',
      "EVAL redis.call('restore','r',0,redis.call('dump','h')) 0",
    );
    const encodings = dispatcher.say(...['h', 'r', 'l'].map((name) => `OBJECT ENCODING ${name}`));
    expect(encodings).to.deep.equal(['$9 hashtable', '$9 hashtable', '$9 quicklist']);
  });
});

describe('a hash table', () => {
  for (const [adding, scanning] of [
    [(names: readonly string[]) => `SADD k ${names.join(' ')}`, 'SSCAN k @'],
    [(names: readonly string[]) => `HSET k ${names.join(' v ')} v`, 'HSCAN k @ NOVALUES'],
    [(names: readonly string[]) => `ZADD k 0 ${names.join(' 0 ')}`, 'ZSCAN k @ NOSCORES'],
  ] as const) {
    it(`gives ${scanning} pages of COUNT, also while it moves from a record to pages`, () => {
      const names = [...namesOf(30, 3), 'x'.repeat(65)];
      const model = modelWith(adding(names));
      const pageAt = (cursor: string, count: number): readonly string[] =>
        textsIn(ask(model, `${scanning.replace('@', cursor)} COUNT ${count}`));
      expect([...model.entries.keys()].some(isHidden)).to.equal(false);
      const [cursor = '', ...first] = pageAt('0', 7);
      ask(model, adding(namesOf(12_000, 9)));
      const [end, ...rest] = pageAt(cursor, 1_000_000);
      expect([first.length, end, pageAt('0', 11_000).length]).to.deep.equal([7, '0', 11_001]);
      expect([...first, ...rest].filter((name) => name.length !== 9)).to.have.members(names);
    });
  }

  it('stays one when a set shrinks', () => {
    const model = new Model();
    ask(model, `SADD k ${namesOf(200).join(' ')}`);
    expect(rootsOf(model.entries.get(K).value)).to.have.length(1);
    ask(model, 'SPOP k 190');
    expect(ask(model, 'OBJECT ENCODING k')).to.equal('"hashtable"');
  });
});
