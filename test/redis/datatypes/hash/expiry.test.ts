import { expect } from 'chai';

import { key } from '../../../../src/common/ids.ts';
import { invariant } from '../../../../src/common/invariant.ts';
import { stamp } from '../../../../src/common/time.ts';
import { below, prng } from '../../../../src/common/util/prng.ts';
import { runOf, commandOf } from '../../../../src/redis/commands/registry.ts';
import { WriteSet } from '../../../../src/redis/keyspace/write-set.ts';
import { lifetimeOf } from '../../../../src/redis/keyspace/field-times.ts';
import { argsOf, expectTalk, Model } from '../model.ts';

function writeSetAfter(model: Model, line: string): WriteSet {
  const args = argsOf(line);
  const writeSet = new WriteSet(model);
  const spec = args[0] && commandOf(args[0]);
  const run = spec && runOf(spec);
  invariant(run !== undefined, 'it is a command on data');
  model.evaluate(run, args, writeSet);
  return writeSet;
}

for (const [form, recordBytes] of [
  ['in a record', 4_096],
  ['on pages', 0],
] as const)
  describe(`fields that expire, ${form}`, () => {
    /** `a` expires at 1,000, `b` at 2,000, and `c` never. */
    function modelAt(now: number): Model {
      const model = Object.assign(new Model(), { recordBytes });
      expectTalk(
        `HSET h a 1 b 2 c 3                → 3
         HPEXPIRE h 1000 FIELDS 2 a none   → [1 -2]
         HEXPIRE h 2 NX FIELDS 2 a b       → [0 1]`,
        model,
      );
      return Object.assign(model, { now: stamp(now) });
    }

    it('tell their times', () => {
      expectTalk(
        `HPTTL h FIELDS 4 a b c d          → [600 1600 -1 -2]
         HTTL h FIELDS 2 a b               → [1 2]
         HPEXPIRETIME h FIELDS 1 b         → [2000]
         HPERSIST h FIELDS 3 a c d         → [1 -1 -2]
         HEXPIRETIME h FIELDS 2 a b        → [-1 2]`,
        modelAt(400),
      );
    });

    it('are absent for every command when their time has come', () => {
      expectTalk(
        `HMGET h a b c                     → [nil nil "3"]
         HLEN h                            → 1
         HGETALL h                         → {c:"3"}
         HSCAN h 0                         → ["0" ["c" "3"]]
         HRANDFIELD h -2                   → ["c" "c"]
         HDEL h a                          → 0
         HPERSIST h FIELDS 1 a             → [-2]
         RPUSH l h                         → 1
         SORT l BY nosort GET *->a GET *->c → [nil "3"]
         HSETNX h a 5                      → 1
         HINCRBY h b 1                     → 1
         HTTL h FIELDS 2 a b               → [-1 -1]`,
        modelAt(2_000),
      );
    });

    it('lose their time by HSET, and keep it by HINCRBY and KEEPTTL', () => {
      expectTalk(
        `HINCRBY h a 1                     → 2
         HINCRBYFLOAT h a 1                → "3"
         HSETEX h KEEPTTL FIELDS 1 a 4     → 1
         HSET h b 5                        → 0
         HPTTL h FIELDS 2 a b              → [1000 -1]`,
        modelAt(0),
      );
    });

    it('take the key with them if they are the last', () => {
      const model = expectTalk('HGETDEL h FIELDS 2 c c → ["3" nil]', modelAt(1_999));
      expectTalk('EXISTS h → 1', model).now = stamp(2_000);
      expectTalk('EXISTS h → 0\nTYPE h → none\nRPUSH h x → 1', model);
    });

    it('go with the last field that has not expired', () => {
      expect(expectTalk('HDEL h c → 1', modelAt(2_000)).find(key(Buffer.from('h')))).to.equal(undefined);
    });

    it('keep their times in RENAME, COPY and a script', () => {
      const model = expectTalk(
        'RENAME h g → OK\nCOPY g k → 1\nHPTTL k FIELDS 3 a b c → [1000 2000 -1]',
        modelAt(0),
      );
      const script = `redis.call('hset','n','x',1)redis.call('hpexpire','n',5,'fields',1,'x')redis.call('hset','n','y',1)`;
      expectTalk(`EVAL ${script} 0 → nil\nHPTTL n FIELDS 2 x y → [5 -1]`, model);
    });

    it('keep them in DUMP and RESTORE, by the wall clock, and leave out what has expired', () => {
      const payload = Object.assign(modelAt(1_000), { aheadMs: 300 }).answer(argsOf('DUMP h')) as Buffer;
      expect([payload[0], payload.readUInt16LE(payload.length - 10)]).to.eql([24, 12]);
      const model = Object.assign(new Model(), { recordBytes, aheadMs: 500 });
      model.answer([...argsOf('RESTORE h 0'), payload]);
      expectTalk('HPEXPIRETIME h FIELDS 3 a b c → [-2 1700 -1]\nHPTTL h FIELDS 1 b → [2200]', model);
    });

    it('say the latest time that a reply has taken for past', () => {
      const lapses = [
        'HGET h c',
        'HGET h a',
        'HLEN h',
        'HDEL h b',
        `EVAL redis.call('hget','h','a')error() 0`,
      ];
      expect(lapses.map((line) => writeSetAfter(modelAt(5_000), line).lapsedAt)).to.eql([
        0, 1_000, 2_000, 2_000, 1_000,
      ]);
    });

    it('tell that they have expired if a command removes them', () => {
      const eventsOf = (line: string): string | undefined =>
        writeSetAfter(modelAt(1_000), line).changes?.[0]?.events.join();
      expect(eventsOf('HSET h a 1')).to.equal('hexpired,hset');
      expect(eventsOf('HEXPIRE h 0 FIELDS 2 b c')).to.equal('hexpired,del');
      expect(eventsOf('HSETEX h EX 5 FIELDS 1 d 1')).to.equal('hset,hexpire');
    });

    it('behave like a map with times while time passes', () => {
      const [model, random] = [Object.assign(new Model(), { recordBytes }), prng(7)];
      const times = new Map<string, number>();
      for (let step = 1; step <= 2_000; step += 1) {
        model.now = stamp(step);
        const field = `field-${below(random, recordBytes === 0 ? 600 : 60)}`;
        const time = step % 4 === 0 ? Infinity : step + 1 + below(random, 1_000);
        const set = `HSETEX h ${time === Infinity ? '' : `PXAT ${time}`} FIELDS 1 ${field} x`;
        model.answer(argsOf(step % 7 === 0 ? `HDEL h ${field}` : set));
        times.set(field, step % 7 === 0 ? 0 : time);
        if (step % 25 !== 0) continue;
        const live = [...times].filter(([, until]) => until > step);
        const names = (model.answer(argsOf('HKEYS h')) as Buffer[]).map(String);
        expect(names.sort()).to.eql(live.map(([name]) => name).sort());
        const first = Math.min(...live.map(([, until]) => until));
        expect(lifetimeOf(model.find(key(Buffer.from('h')))).first).to.be.within(1, first);
      }
    });
  });

describe('options after the fields', () => {
  const MISCOUNTED = 'ERR numfields should be greater than 0 and match the provided number of fields';

  it('count like those before them', () => {
    expectTalk(
      `
      HSETEX h FNX FIELDS 2 a 1 EX 2 EX 100 → 1
      HMGET h a EX → ["1" "2"]
      HEXPIRE h 50 FIELDS 1 a GT → [0]
      HTTL h FIELDS 1 a → [100]
      HGETEX h FIELDS 1 a PERSIST → ["1"]
      HTTL h FIELDS 1 a → [-1]
      HSETEX h FIELDS 1 a 2 b 3 → ${MISCOUNTED}
      HSETEX h FNX FIELDS 1 a 2 FXX → ${MISCOUNTED}
      HGETEX h FIELDS 0 PERSIST → ${MISCOUNTED}
      HGETEX h FIELDS -1 a PERSIST → ${MISCOUNTED}
      `,
    );
  });
});
