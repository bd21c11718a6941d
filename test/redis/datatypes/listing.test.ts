/** A range that is encoded from its pages has the bytes of the ordinary reply. */
import { expect } from 'chai';

import { Listing } from '../../../src/common/reply.ts';
import { below, type Prng, prng } from '../../../src/common/util/prng.ts';
import { checkCommand } from '../../../src/redis/commands/check.ts';
import { runOf } from '../../../src/redis/commands/registry.ts';
import { WriteSet } from '../../../src/redis/keyspace/write-set.ts';
import { decodeReply } from '../../../src/redis/resp/scanner.ts';
import { encodeReply, weightOf } from '../../../src/redis/resp/writer.ts';
import { partFrom } from '../../../src/redis/keyspace/reply-part.ts';
import { argsOf, Model } from './model.ts';

const LENGTHS = [0, 1, 3, 4, 5, 31, 64, 127, 128, 129, 700, 4_096, 4_097, 70_000];
const SCORES = ['0', '-0', '1', '-2.5', 'inf', '-inf', '-1.2345678901234567e-300', '9007199254740993'];
const ROOMY = { elements: 4_096, bytes: 64 << 20 };

/** A collection of each type. Most texts are short, and a few are longer than a page or the writer's segment. */
function filled(random: Prng, size: number): Model {
  const model = new Model();
  const text = (): Buffer => {
    const length = LENGTHS[below(random, below(random, 10) === 0 ? LENGTHS.length : 7)];
    return Buffer.from(Array.from({ length }, () => below(random, 256)));
  };
  for (let count = 0; count < size; count += 1) {
    const fields = Array.from({ length: 2 + 2 * below(random, 3) }, text);
    model.answer([...argsOf('RPUSH l'), text()]);
    model.answer([...argsOf('SADD s'), text()]);
    model.answer([...argsOf('HSET h'), text(), text()]);
    model.answer([...argsOf(`ZADD z ${SCORES[below(random, SCORES.length)]}`), text()]);
    model.answer([...argsOf(`XADD x ${count + 1}-18446744073709551615`), ...fields]);
  }
  model.answer(argsOf('COPY h timed'));
  model.answer(argsOf('HSETEX timed EX 100 FIELDS 1 a b'));
  return model;
}

function linesFor(random: Prng, size: number): readonly string[] {
  const from = below(random, Math.ceil(size / 3));
  const ranks = `${from} ${from + below(random, size)}`;
  return [
    `LRANGE l ${ranks}`,
    'SMEMBERS s',
    ...['HGETALL', 'HKEYS', 'HVALS'].flatMap((name) => [`${name} h`, `${name} timed`]),
    ...['ZRANGE', 'ZREVRANGE'].flatMap((name) => [`${name} z 0 ${size >> 1}`, `${name} z 0 -1 WITHSCORES`]),
    'ZREVRANGEBYSCORE z +inf -inf WITHSCORES LIMIT 0 7',
    `XRANGE x ${from + 1} + COUNT 40`,
    `XREVRANGE x + ${from + 1}`,
  ];
}

function inPart(model: Model, line: string, limits: typeof ROOMY) {
  const args = argsOf(line);
  const writeSet = new WriteSet(model);
  const part = (writeSet.replyPart = partFrom(0, limits));
  return { reply: model.evaluate(runOf(checkCommand(args).spec), args, writeSet), part };
}

describe('a listing', () => {
  for (const size of [1, 5, 30, 300])
    it(`of ${size} elements is what the ordinary reply is, in both versions of RESP`, () => {
      const random = prng(size);
      const model = filled(random, size);
      for (const line of linesFor(random, size)) {
        const { reply, part } = inPart(model, line, ROOMY);
        expect(reply, line).to.be.instanceOf(Listing);
        expect(part.next, line).to.equal(part.total);
        for (const protocol of [2, 3] as const) {
          const bytes = encodeReply(reply, protocol);
          expect(bytes.equals(encodeReply(model.answer(argsOf(line)), protocol)), line).to.equal(true);
          expect(weightOf(reply), line).to.be.at.least(bytes.length);
        }
        expect(encodeReply(reply.elements, 2).equals(encodeReply(reply, 2)), line).to.equal(true);
      }
    });

  it('shows what was there when it was read', () => {
    const model = new Model();
    model.answer(argsOf('RPUSH l a b'));
    const { reply } = inPart(model, 'LRANGE l 0 -1', ROOMY);
    model.answer(argsOf('LSET l 0 c'));
    expect(String(decodeReply(encodeReply(reply, 2)))).to.equal('a,b');
  });

  it('is not made of more elements or bytes than a part has', () => {
    const model = new Model();
    model.answer(argsOf('RPUSH l aaaa bbbb cccc'));
    for (const limits of [
      { ...ROOMY, elements: 2 },
      { ...ROOMY, bytes: 8 },
    ]) {
      const { reply, part } = inPart(model, 'LRANGE l 0 -1', limits);
      expect(String(reply)).to.equal('aaaa,bbbb');
      expect(part).to.include({ next: 2, total: 3 });
    }
  });
});
