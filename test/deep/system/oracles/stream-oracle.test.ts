/**
 * Streams beside real servers: the same replies but for times and radix trees, and payloads that each takes from the
 * other.
 */
import { expect } from 'chai';

import { prng } from '../../../../src/common/util/prng.ts';
import { type Reply } from '../../../../src/common/reply.ts';
import { stamp } from '../../../../src/common/time.ts';
import { decodeReply } from '../../../../src/redis/resp/scanner.ts';
import { encodeReply } from '../../../../src/redis/resp/writer.ts';
import { argsOf, Model, textOf } from '../../../redis/datatypes/model.ts';
import { type Args, drawFrom } from '../../../redis/datatypes/random-commands.ts';
import {
  LAG_FORMS,
  NACK_FORMS,
  PRODUCER_FORMS,
  REDIS_8_FORMS,
  streamMakers,
  TIMED_FORMS,
} from '../../../redis/datatypes/random-streams.ts';
import { RedisConnection } from '../../../support/clients/redis-connection.ts';
import {
  connected,
  describeWith,
  type RealRedis,
  redis7,
  redis8,
  startServer,
  valkey9,
} from '../../../support/processes/real-redis.ts';

const SEED = Number(process.env['FC_SEED']) || 20_261_226;
const [BATCHES, BATCH] = [Number(process.env['FC_RUNS'] ?? 50), 100];

// eslint-disable-next-line eslint-js/no-restricted-syntax -- The model must have the time of day of the real server.
const now = () => stamp(Date.now());

const STRING = Buffer.from('string');

/** Without what depends on a clock, or on how Redis keeps a stream. */
function settled([name, arg]: Args, reply: Reply): string {
  const text = textOf(reply);
  if (`${name}` === 'xadd') return text.replace(/^"\d{13}-\d+"$/, 'id');
  if (`${name}` === 'xpending') return text.replace(/" \d+ (\d+\])/g, '" idle $1');
  if (`${name}` !== 'xinfo' || `${arg}` === 'GROUPS') return text;
  return text.replace(/("(?:radix-tree-\w+|idle|inactive)") \d+/g, '$1').replace(/ \d{13}\b/g, ' instant');
}

/** What all three servers say alike of a stream. */
const LOOKS = ['XRANGE s - +', 'XPENDING s g', 'xpending s g - + 1000'].map(argsOf);

const FILLING = [
  'XADD s 0-1 f 1',
  ...Array.from(
    { length: 250 },
    (_, at) => `XADD s ${at + 1}-${(at * 7_919) % 70_000} f ${at} ${'g'.repeat(at % 3)}h -${at}`,
  ),
  ...[63, 64, 126, 4_095, 4_096, 70_000].map((bytes) => `XADD s 300-* f ${'v'.repeat(bytes)} '' \\x00`),
  'XADD s 18446744073709551615-5 f 9223372036854775807',
  'XGROUP CREATE s g 0',
  'XGROUP CREATE s later $ ENTRIESREAD 258',
  'XGROUP CREATECONSUMER s g idle',
  'XREADGROUP GROUP g ann COUNT 20 STREAMS s >',
  'XREADGROUP GROUP g bob COUNT 120 STREAMS s >',
  'XCLAIM s g ann 0 100-13981 RETRYCOUNT 4294967296',
  'XDEL s 3-15838 100-13981',
  'XTRIM s MINID 2',
].map(argsOf);

for (const server of [valkey9(), redis8(), redis7()])
  describeWith(server, `streams beside a real ${server.name}`, function (program) {
    const isValkey = server.name === valkey9().name;
    let real: RealRedis;
    let connection: RedisConnection;

    before(async () => {
      real = await startServer(program, '--sanitize-dump-payload', 'yes');
      connection = new RedisConnection(await connected(real.port));
    });

    after(() => {
      connection.close();
      real.stop();
    });

    const theirs = async (batch: readonly Args[]): Promise<readonly Reply[]> =>
      (await connection.ask(batch)).map((raw) => decodeReply(raw));

    /**
     * Valkey 9.1.0 counts trimmed entries in a lag. With ACKED, Redis 8.8.0 says that it keeps an entry that is not there: so
     * only the deletions count.
     */
    function comparable(args: Args, reply: Reply): string {
      const text = settled(args, reply);
      if (isValkey) return text.replaceAll(/"lag" [\w-]+/g, '"lag"');
      if (!args.some((arg) => `${arg}` === 'ACKED')) return text;
      return text.replaceAll(/(?<=[[ ])2(?=[\] ])/g, `${args[0]}` === 'xdelex' ? '-1' : '1');
    }

    async function expectAlike(model: Model, batch: readonly Args[]): Promise<void> {
      model.now = now();
      const mine = batch.map((args) => decodeReply(encodeReply(model.answer(args), 2)));
      const said = await theirs(batch);
      for (const [index, args] of batch.entries())
        expect(comparable(args, mine[index]), args.join(' ')).to.equal(comparable(args, said[index]));
    }

    async function answerAlike(
      recordBytes: number,
      forms: readonly Parameters<typeof streamMakers>[2][],
      batches = BATCHES,
    ): Promise<void> {
      const model = new Model();
      model.recordBytes = recordBytes;
      await connection.ask([argsOf('FLUSHALL')]);
      const draw = drawFrom(prng(SEED + recordBytes));
      const anyKey = (): Buffer => draw.pick([STRING, Buffer.from('none')]);
      for (let count = 0; count < batches; count += 1) {
        const makers = forms.flatMap((some) => Object.entries(streamMakers(draw, anyKey, some)));
        const often = makers.filter(([name]) => ['xadd', 'xgroup', 'xreadgroup'].includes(name));
        const batch = Array.from({ length: BATCH }, () => {
          const [name, make] = draw.pick(draw.chance(25) ? often : makers);
          return [Buffer.from(name), ...make()];
        });
        await expectAlike(model, [argsOf('DEL x1 x2'), argsOf('SET string 1'), ...batch]);
      }
    }

    async function trimAlike(recordBytes: number): Promise<void> {
      const model = Object.assign(new Model(), { recordBytes });
      const draw = drawFrom(prng(SEED + recordBytes));
      await connection.ask([argsOf('FLUSHALL')]);
      for (const long of [1, 20, 70, 300, 5_000]) {
        const text = (): string => draw.pick(['7', '-300', '70000', '5000000000', 'v', 'v'.repeat(long)]);
        const fields = (): string => draw.pick([`event ${text()}`, `event ${text()} id ${text()}`]);
        const adding = (at: number): string => `XADD s${long} MAXLEN ~ 20 ${37 * at}-${at % 200} ${fields()}`;
        const lines = Array.from({ length: 1_000 }, (_, at) => [adding(at + 1), `XLEN s${long}`]);
        await expectAlike(model, lines.flat().map(argsOf));
      }
    }

    for (const [recordBytes, form] of [
      [4_096, 'in records'],
      [0, 'on pages'],
    ] as const) {
      if (server.name === valkey9().name)
        it(`answer random commands alike, ${form}`, () => answerAlike(recordBytes, [undefined, TIMED_FORMS]));
      if (server.name === valkey9().name)
        it(`trim the same whole nodes of unlike entries, ${form}`, () => trimAlike(recordBytes));
      if (server.name !== redis8().name) continue;
      it(`delete alike what groups refer to, ${form}`, () => answerAlike(recordBytes, [REDIS_8_FORMS]));
      it(`count alike what groups have read, and their lags, ${form}`, () =>
        answerAlike(recordBytes, [LAG_FORMS], 20));
      it(`give the same ids back, ${form}`, () => answerAlike(recordBytes, [NACK_FORMS], 20));
      it(`take the same messages for duplicates, ${form}`, () =>
        answerAlike(recordBytes, [PRODUCER_FORMS], 10));
    }

    if (server.name === redis8().name)
      it('remember their producers in payloads, both ways', async () => {
        const model = Object.assign(new Model(), { now: now() });
        const adding = ['XADD s IDMP p 1 * f v', 'XADD s IDMPAUTO q * a b c d'].map(argsOf);
        const filling = ['DEL s', 'XGROUP CREATE s g 0 MKSTREAM', 'XCFGSET s IDMP-DURATION 900'].map(argsOf);
        const [reading, dump, info] = ['XREADGROUP GROUP g c STREAMS s >', 'DUMP s', 'XINFO STREAM s'].map(
          argsOf,
        );
        const restoring = (payload: Reply): Args => [
          ...argsOf('RESTORE s 0'),
          payload as Buffer,
          ...argsOf('REPLACE'),
        ];
        const [first, second, , payload] = (await theirs([...filling, ...adding, reading, dump])).slice(
          filling.length,
        );
        model.answer(restoring(payload));
        expect(adding.map((args) => textOf(model.answer(args)))).to.deep.equal([first, second].map(textOf));
        const back = await theirs([restoring(model.answer(dump)), info, ...adding]);
        expect(settled(argsOf('xinfo STREAM'), back[1])).to.equal(
          settled(argsOf('xinfo STREAM'), decodeReply(encodeReply(model.answer(info), 2))),
        );
        expect(back.slice(2).map(textOf)).to.deep.equal([first, second].map(textOf));
      });

    if (server.name === redis8().name)
      it('keep the order of ids that were given back in payloads, both ways', async () => {
        const model = Object.assign(new Model(), { now: now() });
        const adding = [1, 2, 3].map((id) => `XADD s ${id} f v`);
        const nacking = [
          'XGROUP CREATE s g 0',
          'XREADGROUP GROUP g c STREAMS s >',
          'XNACK s g FAIL IDS 2 3 1',
        ];
        const restoring = (payload: Reply): Args => [...argsOf('RESTORE s 0'), payload as Buffer];
        const said = await theirs(['DEL s', ...adding, ...nacking, 'DUMP s', 'DEL s'].map(argsOf));
        model.answer(restoring(said.at(-2)));
        await theirs([restoring(model.answer(argsOf('DUMP s')))]);
        await expectAlike(model, LOOKS);
        const claiming = argsOf('XREADGROUP GROUP g d CLAIM 0 STREAMS s >');
        for (const reply of [await theirs([claiming]), model.answer(claiming)])
          expect(textOf(reply).match(/\d-0/g)).to.deep.equal(['3-0', '1-0', '2-0']);
      });

    it('go there and back as payloads, with groups and pending ids whose entries are gone', async () => {
      const model = new Model();
      await theirs([argsOf('DEL s')]);
      await expectAlike(model, FILLING);
      const before = LOOKS.map((args) => settled(args, model.answer(args)));
      const restoring = (payload: Reply): Args => [
        ...argsOf('RESTORE s 0'),
        payload as Buffer,
        ...argsOf('REPLACE'),
      ];
      const [own, taken] = await theirs([argsOf('DUMP s'), restoring(model.answer(argsOf('DUMP s')))]);
      const there = await theirs(LOOKS);
      expect([textOf(taken), textOf(model.answer(restoring(own)))]).to.deep.equal(['OK', 'OK']);
      for (const [index, args] of LOOKS.entries()) {
        expect(settled(args, there[index])).to.equal(before[index]);
        expect(settled(args, model.answer(args))).to.equal(before[index]);
      }
      expect(textOf(await theirs([argsOf('XINFO GROUPS s')]))).to.contain(
        '"later" "consumers" 0 "pending" 0 "last-delivered-id" "18446744073709551615-5" "entries-read" 258',
      );
    });
  });
