/** Vector sets beside a real Redis 8: the same replies but for its graph, and payloads that each takes from the other. */
import { expect } from 'chai';

import { isList, type Reply } from '../../../src/common/reply.ts';
import { prng } from '../../../src/common/util/prng.ts';
import { decodeReply } from '../../../src/redis/resp/scanner.ts';
import { encodeReply } from '../../../src/redis/resp/writer.ts';
import { argsOf, Model, textOf } from '../../redis/datatypes/model.ts';
import { ModuleModel } from '../../redis/datatypes/module-model.ts';
import type { Args } from '../../redis/datatypes/random-commands.ts';
import {
  argsFrom,
  ATTRIBUTES,
  blobOf,
  clustered,
  vectorCommands,
} from '../../redis/datatypes/vector-set/random-vectors.ts';
import { RedisConnection } from '../../support/clients/redis-connection.ts';
import {
  connected,
  describeWith,
  type RealRedis,
  redis8,
  startServer,
} from '../../support/processes/real-redis.ts';

const SEED = Number(process.env['FC_SEED']) || 20_270_104;
const COMMANDS = 30 * Number(process.env['FC_RUNS'] ?? 100);

/** The order in which Redis adds up the products of a score depends on the processor. */
const SCORE_TOLERANCE = 1e-6;

const NUMBER = /^(?:,|\$\d+\r\n)(-?\d+(?:\.\d+)?(?:e[-+]\d+)?)\r\n/gm;

/** The reply as it was sent, without what depends on Redis' graph. The members in an unordered reply are sorted. */
function settled(args: Args, raw: Buffer): { readonly text: string; readonly scores: readonly number[] } {
  const text = raw.toString('latin1');
  const name = `${args[0]}`;
  // In RESP3, Redis sends the names in VINFO as simple strings, and Piazza as bulk strings.
  if (name === 'VINFO')
    return { text: text.replaceAll(/^(\+|\$\d+\r\n)|(?<=-level|-uid)\r\n:\d+/gm, ''), scores: [] };
  // Where two shortest numerals give the same double, Redis may print the other one.
  if (name === 'VEMB')
    return { text: text.replaceAll(NUMBER, (all, number) => `${all[0]}${Number(number)}\r\n`), scores: [] };
  if (name !== 'VSIM' && name !== 'VRANDMEMBER') return { text, scores: [] };
  return {
    text: text
      .replaceAll(NUMBER, (score) => `${score[0]}score\r\n`)
      .split('\r\n')
      .sort()
      .join(' '),
    scores: Array.from(text.matchAll(NUMBER), ([, score]) => Number(score)),
  };
}

const namesIn = (reply: Reply): readonly string[] => (isList(reply) ? reply.map(textOf) : []);

describeWith(redis8(), 'vector sets beside a real Redis 8', function (program) {
  let real: RealRedis;
  let connection: RedisConnection;

  before(async () => {
    real = await startServer(program, '--vset-force-single-threaded-execution', 'yes');
    connection = new RedisConnection(await connected(real.port));
  });

  beforeEach(() => connection.ask(['HELLO 2', 'FLUSHALL'].map(argsOf)));

  after(() => {
    connection.close();
    real.stop();
  });

  const theirs = async (batch: readonly Args[]): Promise<readonly Reply[]> =>
    (await connection.ask(batch)).map((raw) => decodeReply(raw));

  for (const [protocol, recordBytes, form] of [
    [2, 4_096, 'in records'],
    [3, 0, 'on pages'],
  ] as const)
    it(`answer random commands alike, in RESP${protocol} and ${form}`, async () => {
      const model = Object.assign(new Model(), { recordBytes });
      const next = vectorCommands(prng(SEED + protocol));
      // Now and then the sets begin anew, in case a command with unusual options has created one.
      const batch = Array.from({ length: COMMANDS }, (_, index) =>
        index % 300 === 0 ? ['DEL Q8 NOQUANT BIN REDUCE', 'SET string 1'].map(argsOf) : [next()],
      ).flat();
      const [, ...said] = await connection.ask([argsFrom('HELLO', protocol), ...batch]);
      for (const [index, args] of batch.entries()) {
        const mine = settled(args, encodeReply(model.answer(args), protocol));
        const { text, scores } = settled(args, said[index]);
        expect(mine.text, args.join(' ')).to.equal(text);
        for (const [at, score] of scores.entries())
          expect(mine.scores[at], args.join(' ')).to.be.closeTo(score, SCORE_TOLERANCE);
      }
    });

  for (const [before, after] of [
    ['', 'Q8'],
    ['', 'NOQUANT M 4'],
    ['', 'BIN'],
    ['REDUCE 50', 'Q8 M 100'],
  ])
    it(`go there and back as payloads, and are searched there: ${before} ${after}`, async () => {
      const next = clustered(prng(SEED), 101, 20);
      const adding = (key: string, vector: readonly number[], at: number): Args => [
        ...argsOf(`VADD ${key} ${before} FP32`),
        ...argsFrom(blobOf(vector), at * 7),
        ...argsOf(after),
        ...(at % 3 === 0 ? argsFrom('SETATTR', ATTRIBUTES[at % ATTRIBUTES.length]) : []),
      ];
      const filling = Array.from({ length: 1_500 }, (_, at) => adding('made', next(), at));
      const model = new ModuleModel();
      for (const args of filling) model.ask(...args);
      const restoring = argsFrom('RESTORE', 'ours', 0, model.dump('made'));
      const [ok, ...payloads] = (
        await theirs([...filling, restoring, ...['DUMP made', 'DUMP ours'].map(argsOf)])
      ).slice(-3);
      expect(textOf(ok)).to.equal('OK');
      for (const payload of payloads) {
        model.ask('RESTORE', 'back', 0, payload as Buffer, 'REPLACE');
        expect(model.recordOf('back').equals(model.recordOf('made'))).to.equal(true);
      }

      const searches = Array.from({ length: 50 }, () => argsFrom('VSIM', 'ours', 'FP32', blobOf(next())));
      const found = await theirs(searches);
      const wanted = await theirs(searches.map((args) => [...args, ...argsOf('TRUTH')]));
      const hits = wanted.flatMap((reply, at) =>
        namesIn(reply).filter((name) => namesIn(found[at]).includes(name)),
      );
      // Binary vectors are often equally far from a query, and then either is right.
      expect(hits.length / 500).to.be.above(after === 'BIN' ? 0.8 : 0.95);

      const removals = Array.from({ length: 500 }, (_, at) => argsFrom('VREM', 'ours', at * 21));
      const additions = Array.from({ length: 200 }, (_, at) => adding('ours', next(), 2_000 + at));
      const replies = await theirs([...removals, ...additions, ...['VCARD ours', 'DUMP ours'].map(argsOf)]);
      expect(replies.at(-2)).to.equal(1_200);
      expect(
        (await theirs([argsFrom('RESTORE', 'again', 0, replies.at(-1) as Buffer)])).map(textOf),
      ).to.deep.equal(['OK']);
    });
});
