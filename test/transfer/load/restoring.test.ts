/** What RESTORE and the commands after it take, a backup gives back. `FC_RUNS` and `FC_SEED` work as for other properties. */
import { expect } from 'chai';
import fc from 'fast-check';

import { isPart, LargeCollection } from '../../../src/transfer/load/large-collection.ts';
import { restoring } from '../../../src/transfer/load/restoring.ts';
import { key } from '../../../src/common/ids.ts';
import type { KeyRecord } from '../../../src/common/key-record.ts';
import { Failure, OK, type Reply } from '../../../src/common/reply.ts';
import { stamp } from '../../../src/common/time.ts';
import { prng } from '../../../src/common/util/prng.ts';
import { PART_BYTES_MAX } from '../../../src/common/limits.ts';
import { WriteSet } from '../../../src/redis/keyspace/write-set.ts';
import { NEVER } from '../../../src/redis/keyspace/time.ts';
import { DumpWriter } from '../../../src/redis/dumps/writer.ts';
import { shiftedRecord } from '../../../src/redis/datatypes/collection.ts';
import { interpreter } from '../../support/fakes/dispatcher-options.ts';
import { recordsIn } from '../../redis/rdb/dump-bytes.ts';
import { argsOf, Model, textOf } from '../../redis/datatypes/model.ts';
import { drawFrom } from '../../redis/datatypes/random-commands.ts';
import { type Extremes, extremesOf, mutated, payloadWith, type Args } from './extreme-values.ts';

/** With a hash tag, a key in the same slot is found at once. */
const KEY = Buffer.from('{k}');
const NOW = 5_500;
const scripts = interpreter().within(1_000);

const modelAt = (now: number): Model => Object.assign(new Model(scripts), { now: stamp(now) });

const send = (model: Model, args: Args): Reply =>
  model.answer(args.map((arg) => (Buffer.isBuffer(arg) ? arg : Buffer.from(`${arg}`, 'latin1'))));

/** With the times of the wall clock. */
function recordsOf(model: Model): readonly KeyRecord[] {
  const writeSet = new WriteSet(model, 0);
  const found = writeSet.entry(key(KEY));
  const entry = found && writeSet.whole(found);
  if (entry === undefined) return [];
  const { isCollection, expiresAt } = entry;
  const value = isCollection ? shiftedRecord(entry.value, -model.aheadMs) : entry.value;
  return [
    {
      key: KEY,
      value,
      isCollection,
      expiresAtMs: expiresAt === NEVER ? undefined : expiresAt - model.aheadMs,
    },
  ];
}

function backupOf(model: Model): Buffer {
  const writer = new DumpWriter();
  const parts = [writer.begin({}), writer.records(recordsOf(model))];
  const opening = writer.reopen();
  const backup = Buffer.concat([...parts, writer.end()]);
  opening?.copy(backup);
  return backup;
}

/** As `piazza-client restore` does it. With few texts in a part, it goes the way of a large collection. */
async function restored(backup: Buffer, now: number, textsMax?: number): Promise<Model> {
  const model = modelAt(now);
  const store = (args: Args): Promise<Reply> => {
    const reply = send(model, args);
    expect(reply instanceof Failure ? reply.text : undefined, String(args[0])).to.equal(undefined);
    return Promise.resolve(reply);
  };
  const large = new LargeCollection(KEY, { send: store, keeps: false, wallMs: () => now });
  for (const { value, ...rest } of recordsIn(backup, backup.length, PART_BYTES_MAX, textsMax)) {
    const record = { ...rest, value: value ?? expect.fail('its value is left out') };
    await (isPart(record) ? large.add(record) : store(restoring(record)));
  }
  return model;
}

/** The format of Redis ends field times in the year 10,889. */
const FIELD_TIME_MAX = 2 ** 48 - 1;

/** About 2^53, where a time stops when the clock is corrected. */
const LAST_INSTANTS = /900719925474\d{4}/g;

const shown = (model: Model, { reads }: Extremes): readonly string[] =>
  ['TYPE {k}', 'PEXPIRETIME {k}', ...reads].map((line) => {
    const text = textOf(model.answer(argsOf(line)));
    if (!line.startsWith('HPEXPIRETIME')) return text;
    return text.replaceAll(/\d+/g, (time) => `${Math.min(Number(time), FIELD_TIME_MAX)}`);
  });

/** The format does not say when a consumer was last active. A count that has wrapped around is written as the highest one. */
const lostOf = (texts: readonly string[]): RegExp =>
  texts.join().includes('entries-added:-') ? /(?:active-time|entries-added|lag):\S+/g : /active-time:\S+/g;

/** Returns whether RESTORE has taken the payload. */
async function tryOne(type: string, seed: number): Promise<boolean> {
  const draw = drawFrom(prng(seed));
  const extremes = extremesOf(draw)[type] as Extremes;
  const content = draw.chance(30) ? mutated(extremes.content(), draw) : extremes.content();
  const model = modelAt(NOW);
  // The clock of a partition never goes back, and so it may be ahead of the wall clock for a while.
  const aheads = [draw.pick([0, 0, 100]), draw.pick([0, 0, 100])] as const;
  model.aheadMs = aheads[0];
  const ttl = draw.pick([0n, 0n, 6_000n, 2n ** 53n, 2n ** 63n - 1n]);
  const isTaken =
    send(model, ['RESTORE', '{k}', ttl, payloadWith(content, extremes.version), 'ABSTTL']) === OK;
  for (let left = draw.pick([0, 2, 12]); left > 0; left -= 1) send(model, draw.pick(extremes.changes()));
  model.aheadMs = aheads[1];
  const [backup, before] = [backupOf(model), shown(model, extremes)];
  const kept = (texts: readonly string[]): string =>
    texts
      .join('\n')
      .replaceAll(lostOf(before), '')
      .replaceAll(LAST_INSTANTS, (time) => (aheads.includes(100) ? 'far' : time));
  for (const textsMax of [undefined, 4])
    expect(kept(shown(await restored(backup, NOW - model.aheadMs, textsMax), extremes))).to.equal(
      kept(before),
    );
  return isTaken;
}

describe('a backup gives back what was restored and then changed', () => {
  for (const type of Object.keys(extremesOf(drawFrom(prng(1)))))
    it(`of a ${type}`, async () => {
      const taken: boolean[] = [];
      await fc.assert(
        fc.asyncProperty(
          fc.noShrink(fc.noBias(fc.nat())),
          async (seed) => void taken.push(await tryOne(type, seed)),
        ),
      );
      expect(taken.filter(Boolean).length, 'payloads that were taken').to.be.above(taken.length / 20);
    });
});
