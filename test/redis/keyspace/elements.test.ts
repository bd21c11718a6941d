/** Keys that hold a collection, with the commands that are not about its type. */
import { expect } from 'chai';

import { decodeCollection, encodeCollection } from '../../../src/redis/datatypes/collection.ts';
import { key } from '../../../src/common/ids.ts';
import { stamp } from '../../../src/common/time.ts';
import { WriteSet } from '../../../src/redis/keyspace/write-set.ts';
import { Hash } from '../../../src/redis/datatypes/hash/hash.ts';
import { ELEMENTS_MAX } from '../../../src/common/limits.ts';
import { runOn } from '../../../src/redis/commands/run.ts';
import { expectTalk, Model, textOf } from '../datatypes/model.ts';

const WRONG = 'WRONGTYPE Operation against a key holding the wrong kind of value';
const [H, F, V] = ['h', 'f', 'v'].map((text) => Buffer.from(text)) as [Buffer, Buffer, Buffer]; // Three texts.

const withHash = (): Model => expectTalk('HSET h f v → 1');

describe('a key with a hash', () => {
  it('is refused by commands on strings, which change nothing', () => {
    const model = withHash();
    for (const command of [
      'GET h',
      'INCR h',
      'APPEND h x',
      'GETSET h x',
      'GETDEL h',
      'SET h x GET',
      'STRLEN h',
    ])
      expectTalk(`${command} → ${WRONG}`, model);
    expectTalk(
      `
      BITOP OR x h → ${WRONG}
      LCS h x      → ERR The specified keys must contain string values
      SETNX h x    → 0
      MSETNX h x y x → 0
      SET h x NX   → nil
      MGET h x     → [nil nil]
      HGET h f     → "v"
    `,
      model,
    );
  });

  it('is moved, copied, replaced and deleted like any other, and keeps its time to live', () => {
    const model = withHash();
    model.now = stamp(1);
    expectTalk(
      `
      EXPIRE h 100    → 1
      HSET h g w      → 1
      TTL h           → 100
      RENAME h i      → OK
      COPY i j        → 1
      PERSIST i       → 1
      TTL j           → 100
      TTL i           → -1
      EXISTS h i j    → 2
      HGET j g        → "w"
      SET i x         → OK
      TYPE i          → string
      TYPE j          → hash
      DEL j           → 1
    `,
      model,
    );
  });

  it('can be changed by a script, which meets the same refusals', () => {
    expectTalk(
      `
      EVAL redis.call('hset',KEYS[1],'g','w')return{redis.pcall('get',KEYS[1]).err,redis.call('hget',KEYS[1],'g')} 1 h → ["${WRONG}" "w"]
      HGET h g → "w"
    `,
      withHash(),
    );
  });

  it('is gone with its last field', () => {
    const model = expectTalk(
      `
      HDEL h f    → 1
      EXISTS h    → 0
      HDEL h f    → 0
    `,
      withHash(),
    );
    expect(model.effects).to.deep.equal([]);
  });

  it('is told from a string by OBJECT ENCODING, and so is a large one from a small one', () => {
    expectTalk(
      `
      OBJECT ENCODING h            → "listpack"
      HSET h g ${'x'.repeat(64)}   → 1
      OBJECT ENCODING h            → "listpack"
      HSET h g ${'x'.repeat(65)}   → 0
      HDEL h g                     → 1
      OBJECT ENCODING h            → "hashtable"
      MEMORY USAGE h               → 85
    `,
      withHash(),
    );
  });

  it('gets another record with each change, also if only a page has changed', () => {
    const model = withHash();
    model.recordBytes = 0;
    const records = ['v', 'w', 'v', 'w'].map((value) => {
      model.answer([Buffer.from('HSET'), H, F, Buffer.from(value)]);
      return model.find(key(H))?.value.toString('hex');
    });
    expect(new Set(records).size).to.equal(4);
  });
});

describe('a command', () => {
  it('is refused when it would write more than 256 MiB, and writes nothing', () => {
    const model = new Model();
    const value = Buffer.alloc(16 << 20);
    const pairs = (count: number): readonly Buffer[] =>
      Array.from({ length: count }, (_, index) => [Buffer.from(`${index}`), value]).flat();
    const replies = [17, 16].map((count) => textOf(model.answer([Buffer.from('MSET'), ...pairs(count)])));
    expect(replies[0]).to.match(/^LIMIT a command, a transaction or a script writes at most 256 MiB/);
    expect([replies[1], model.entries.size]).to.deep.equal(['OK', 16]);
  });
});

describe('a collection that an earlier release has stored as one long record', () => {
  it('takes more elements, and gives some away', () => {
    const model = new Model();
    const texts = Array.from({ length: ELEMENTS_MAX }, () => V);
    const value = encodeCollection({ type: 'list', isOutgrown: false, texts, scores: [] });
    model.entries.set(key(H), { value, isCollection: true, expiresAt: 0 });
    const run = (...args: readonly string[]): string =>
      textOf(model.answer([Buffer.from(args[0] ?? ''), H, ...args.slice(1).map((arg) => Buffer.from(arg))]));
    expect(run('RPUSH', 'x')).to.equal(`${ELEMENTS_MAX + 1}`);
    expect([run('RPOP'), run('RPOP'), run('LLEN')]).to.deep.equal(['"x"', '"v"', `${ELEMENTS_MAX - 1}`]);
  });
});

describe('a collection in a write set', () => {
  const name = key(H);

  it('is read once, however often its key is named, and written once', () => {
    const writeSet = new WriteSet(withHash());
    runOn(
      writeSet,
      {
        kind: 'write',
        write: (_, changed) => {
          const hash = changed.open(name, Hash);
          hash.set(V, V);
          expect(changed.open(name, Hash).get(V)).to.deep.equal(V);
          expect(writeSet.effects).to.deep.equal([]);
          return undefined;
        },
      },
      [],
    );
    const [effect, ...others] = writeSet.effects;
    expect(others).to.deep.equal([]);
    expect(effect?.kind === 'put' && decodeCollection(effect.value)?.texts).to.deep.equal([F, V, V, V]);
  });

  it('shows its changes to whoever looks at the key, and is forgotten when the key is replaced', () => {
    const writeSet = new WriteSet(withHash());
    writeSet.open(name, Hash).delete(F);
    expect(writeSet.entry(name)).to.equal(undefined);
    writeSet.open(name, Hash).set(V, V);
    writeSet.delete(name);
    expect(writeSet.open(name, Hash).size).to.equal(0);
  });

  it('is not written if nothing was changed', () => {
    const writeSet = new WriteSet(withHash());
    writeSet.open(name, Hash).delete(V);
    writeSet.end();
    expect(writeSet.effects).to.deep.equal([]);
  });
});
