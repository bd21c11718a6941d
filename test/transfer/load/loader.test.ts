import { expect } from 'chai';

import { Loader } from '../../../src/transfer/load/loader.ts';
import type { Context } from '../../../src/transfer/context.ts';
import { RefusedError, UncertainError } from '../../../src/client/errors.ts';
import { OK, type Reply } from '../../../src/common/reply.ts';
import { partitionOf, slotOf } from '../../../src/common/slot.ts';
import { encodeCollection } from '../../../src/redis/datatypes/collection.ts';
import { valueIn } from '../../../src/redis/dumps/payload.ts';
import { mapCluster, stringWorld } from '../../cli/string-world.ts';
import { ModuleModel } from '../../redis/datatypes/module-model.ts';

/** The cluster has as many. */
const PARTITIONS = 256;

type Asked = readonly string[];

/** Stores the keys `k0`, `k1` and so on, and tells which commands came. */
async function loaded(
  count: number,
  answer: (args: Asked) => Reply | Error,
  { keeps = false, value = Buffer.from('v'), isCollection = false } = {},
): Promise<{ readonly asked: readonly Asked[]; readonly loader: Loader }> {
  const asked: Asked[] = [];
  const cluster = mapCluster({
    command: (args) => {
      asked.push(args.map(String));
      const reply = answer(args.map(String));
      return reply instanceof Error ? Promise.reject(reply) : Promise.resolve(reply);
    },
  });
  const world = stringWorld(cluster);
  const call = { timeoutMs: 1_000, signal: world.signal };
  const context: Context = { world, cluster, json: false, addresses: [], call };
  const loader = await Loader.open(context, keeps);
  for (let index = 0; index < count; index += 1) {
    const key = Buffer.from(`k${index}`);
    if (!(await loader.put({ key, value, isCollection, expiresAtMs: undefined }))) break;
  }
  await loader.end();
  return { asked, loader };
}

const keysIn = (args: Asked): Asked => args.filter((arg) => /^k\d/.test(arg));

describe('a loader', () => {
  it('stores many short strings with one command, if they are in one partition', async () => {
    const { asked, loader } = await loaded(20_000, () => OK);
    expect([loader.stored, loader.kept, loader.failure]).to.deep.equal([20_000, 0, undefined]);
    expect(asked.flatMap(keysIn)).to.have.length(20_000);
    expect(new Set(asked.flatMap(keysIn)).size).to.equal(20_000);
    for (const args of asked)
      expect(new Set(keysIn(args).map((key) => partitionOf(slotOf(key), PARTITIONS))).size).to.equal(1);
    expect(asked.length).to.be.below(20_000 / 16);
  });

  it('stores a short record alone if its payload is long', async () => {
    const model = new ModuleModel();
    model.ask('VADD', 'k', 'REDUCE', 64, 'VALUES', 512, ...Array.from({ length: 512 }, () => 1), 'm');
    const { value } = valueIn(model.dump('k'), Infinity);
    const { asked } = await loaded(40, () => OK, { value, isCollection: true });
    expect([value.length < 1_024, ...new Set(asked.map(([arg]) => arg))]).to.deep.equal([true, 'RESTORE']);
  });

  it('stores each key alone, and all that follow, if the cluster does not take them together', async () => {
    const crossSlot = new RefusedError('CROSSSLOT', 'not the same slot');
    const { asked, loader } = await loaded(20_000, ([arg]) => (arg === 'MSET' ? crossSlot : OK));
    expect([loader.stored, loader.refused]).to.deep.equal([20_000, 0]);
    expect(asked.filter(([arg]) => arg === 'SET')).to.have.length(20_000);
    expect(asked.filter(([arg]) => arg === 'MSET').length).to.be.below(100);
  });

  for (const [refused, expected] of [
    ['DEL', 'DEL RESTORE'],
    ['nothing', 'DEL RPUSH PEXPIRE RPUSH RPUSH LLEN PTTL PERSIST RENAME'],
    ['RPUSH', 'DEL RPUSH DEL RESTORE'],
    ['LLEN', 'DEL RPUSH PEXPIRE RPUSH RPUSH LLEN DEL RESTORE'],
  ])
    it(`stores a list of 10,000 if ${refused} is refused`, async () => {
      const texts = Array.from({ length: 10_000 }, (_, index) => Buffer.from(`${index}`));
      const value = encodeCollection({ type: 'list', isOutgrown: true, texts, scores: [] });
      const answer = ([arg]: Asked) => (arg === refused ? new RefusedError('NOPERM', 'no') : texts.length);
      const { asked, loader } = await loaded(1, answer, { value, isCollection: true });
      expect(asked.map(([arg]) => arg).join(' ')).to.equal(expected);
      expect([loader.stored, loader.refused]).to.deep.equal([1, 0]);
    });

  it('restores a hash at once if fields that may expire are gone after its steps', async () => {
    const texts = Array.from({ length: 10_000 }, (_, index) => Buffer.from(`${index}`));
    const value = encodeCollection({ type: 'hash', isOutgrown: true, texts, scores: Array(5_000).fill(9) });
    const { asked } = await loaded(1, () => 904, { value, isCollection: true });
    expect(asked.map(([arg]) => arg).slice(-3)).to.deep.equal(['HLEN', 'DEL', 'RESTORE']);
  });

  it('names the key that is refused, and stops', async () => {
    const full = new RefusedError('NOSPACE', 'full');
    const { loader } = await loaded(20_000, (args) => (args.includes('k7') ? full : OK));
    expect([loader.failure?.item.key.toString(), loader.refused]).to.deep.equal(['k7', 1]);
    expect(loader.stored).to.be.below(20_000);
  });

  it('stops if it is not known what has become of a command', async () => {
    const { loader } = await loaded(20_000, ([arg]) => (arg === 'MSET' ? new UncertainError('silence') : OK));
    expect([loader.stored, loader.refused]).to.deep.equal([0, 0]);
    expect(loader.failure?.error).to.be.instanceOf(UncertainError);
  });

  it('keeps the keys that are there, and stores those beside them', async () => {
    const isThere = (key: string): boolean => key.endsWith('77');
    const answer = (args: Asked): Reply => {
      const kept = keysIn(args).filter(isThere).length;
      return args[0] === 'EVAL' ? kept : kept === 0 ? OK : undefined;
    };
    const { loader } = await loaded(20_000, answer, { keeps: true });
    expect([loader.stored, loader.kept]).to.deep.equal([19_800, 200]);
  });
});
