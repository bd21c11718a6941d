import { expect } from 'chai';

import type { Context } from '../../../src/transfer/context.ts';
import { RefusedError } from '../../../src/client/errors.ts';
import { type CheckedSource, checkMove } from '../../../src/transfer/check/check.ts';
import type { Args } from '../../../src/client/args.ts';
import { Failure, OK, type Reply, Simple } from '../../../src/common/reply.ts';

const GIB = 2 ** 30;

interface Sides {
  readonly info?: Readonly<Record<string, string | number>>;
  /** The type of each key, in each database. */
  readonly keys?: Readonly<Record<string, string>>;
  readonly cursor?: string;
  /** The name of a setting that is `yes`. */
  readonly enabled?: string;
  readonly forbidden?: string;
  /** A field that INFO leaves out. */
  readonly hidden?: string;
  readonly status?: object;
  /** What DBSIZE says of each database of the cluster. */
  readonly held?: readonly number[];
  readonly maxmemory?: number;
  readonly redisVersion?: string;
  readonly move?: Reply;
  readonly skip?: readonly string[];
  readonly spoolFreeBytes?: number;
}

function sourceOf({ info = {}, keys = {}, cursor = '0', forbidden, hidden, enabled }: Sides): CheckedSource {
  const demand = ([name, arg]: Args): Promise<Reply> => {
    if (name === forbidden) return Promise.reject(new RefusedError('NOPERM', `old refuses ${forbidden}`));
    if (name === 'SCAN')
      return Promise.resolve([Buffer.from(cursor), Object.keys(keys).map((key) => Buffer.from(key))]);
    expect(name).to.be.oneOf(['TYPE', 'SELECT']);
    return Promise.resolve(name === 'TYPE' ? new Simple(keys[String(arg)] ?? 'none') : OK);
  };
  const all = { used_memory: 0, cmdstat_info: 'calls=1', ...info };
  const fields = new Map(
    Object.entries(all).flatMap(([field, value]) => (field === hidden ? [] : [[field, `${value}`]])),
  );
  return {
    name: 'old',
    demand,
    ask: ([name, , setting = '']) => {
      if (name === 'CONFIG' && setting === enabled)
        return Promise.resolve([Buffer.from(enabled), Buffer.from('yes')]);
      return Promise.resolve(
        name === 'DBSIZE' ? Object.keys(keys).length : new Failure('ERR unknown command'),
      );
    },
    info: () => Promise.resolve(fields),
  };
}

/** Without the estimate, which is always there. */
const linesOf = async (sides: Sides): Promise<readonly string[]> =>
  (await allLinesOf(sides)).filter((line) => !line.includes('the copy takes'));

async function allLinesOf(sides: Sides): Promise<readonly string[]> {
  const { held = [0], maxmemory = 0, move, skip = [], spoolFreeBytes } = sides;
  const slaves = ['a', 'b', 'c'].map((id, at) => ({
    id,
    state: 'alive',
    usage: { disk: { freeBytes: (at + 1) * GIB } },
  }));
  const status = { partitions: 1, replicas: 2, keys: 0, slaves, ...sides.status };
  const command = (args: Args, { database = 0 }: { database?: number } = {}): Promise<Reply> => {
    if (args[0] === 'DBSIZE')
      return database < held.length
        ? Promise.resolve(held[database])
        : Promise.reject(new RefusedError('ERR', 'DB index is out of range'));
    if (args.join(' ') === 'PIAZZA KEYSPACE')
      return Promise.resolve(held.flatMap((keys, number) => (keys > 0 ? [number] : [])));
    if (args.join(' ') === 'PIAZZA MOVE') return Promise.resolve(move ?? []);
    if (args[0] === 'FT._CATALOG') return Promise.resolve([]);
    expect(args.slice(0, 2)).to.deep.equal(['CONFIG', 'GET']);
    if (args[2] === 'redis-version') return Promise.resolve([OK, Buffer.from(sides.redisVersion ?? '7.0')]);
    return Promise.resolve([OK, Buffer.from(`${args[2] === 'databases' ? 16 : maxmemory}`)]);
  };
  const cluster = { status: () => Promise.resolve(status), command };
  const context = { cluster, call: {}, world: { monotonicMs: () => 0 } } as unknown as Context; // It uses no more.
  const findings = await checkMove(context, { sources: [sourceOf(sides)], skip, spoolFreeBytes });
  return findings.map(({ severity, text }) => `${severity}: ${text}`);
}

const used = (...names: readonly string[]): Record<string, string> =>
  Object.fromEntries(names.map((name, at) => [`cmdstat_${name}`, `calls=${at + 1},usec=5`]));

describe('the check of a move', () => {
  it('says what it cannot tell because INFO leaves it out', async () => {
    expect(await allLinesOf({ hidden: 'used_memory', keys: { a: 'string' } })).to.deep.equal([
      'note: 1 key: time and disk are not estimated, since INFO does not tell their memory',
    ]);
    expect((await linesOf({ hidden: 'cmdstat_info' })).join()).to.match(/^warning: old has no commandstats/);
  });

  it('names --redis-version for a Redis 8, unless the cluster has it', async () => {
    const info = { redis_version: '8.2.1' };
    expect((await linesOf({ info })).join()).to.match(/^note: old is Redis 8.2.1, .* --redis-version 8.4/);
    expect(await linesOf({ info, redisVersion: '8.4' })).to.deep.equal([]);
    expect(await linesOf({ info: { redis_version: '7.4.2' }, redisVersion: '7.4' })).to.deep.equal([]);
  });

  it('warns once of increments that Redis replicates without their time', async () => {
    const lines = await linesOf({ info: used('ts.incrby', 'ts.decrby') });
    expect(lines.join('\n')).to.match(
      /^warning: .* TS.INCRBY and TS.DECRBY .* compaction rule stops the move$/,
    );
  });

  it('warns that keys lose the protection of BLESS', async () => {
    expect((await linesOf({ info: { blessed_keys: 2 } })).join()).to.match(
      /^warning: old has 2 keys that BLESS/,
    );
  });

  it('warns that WAIT times out while the move copies', async () => {
    expect((await linesOf({ info: used('wait') })).join()).to.match(
      /^warning: .* WAIT .*--by scan avoids that$/,
    );
  });

  it('names the commands that Piazza lacks, with its advice, and not those of replicas', async () => {
    const info = {
      ...used('debug', 'CF.ADD', 'cf.exists', 'json.set', 'get', 'client|id', 'psync', 'replconf'),
      cmdstat_xnack: 'calls=0',
    };
    expect(await linesOf({ info })).to.deep.equal([
      'warning: Piazza lacks CF.EXISTS (3 calls), CF.ADD (2 calls): cuckoo filters, count-min sketches, top-k and t-digests are not supported',
      'note: Piazza lacks DEBUG (1 call): it is about the internals of Redis: use INFO instead',
    ]);
  });

  it('names what may take longer in a ring', async () => {
    const lines = await linesOf({ info: used('rename', 'incr'), status: { partitions: 256 } });
    expect(lines.join()).to.match(/^note: a ring takes longer for RENAME \(1 call\) if .*--together/);
  });

  it('names only commands on several keys, and none if the source is a cluster itself', async () => {
    const [info, status] = [used('rename', 'evalsha', 'exec', 'del', 'mget', 'incr'), { partitions: 256 }];
    const [line, ...rest] = await linesOf({ info, status });
    expect(line).to.match(
      /^note: a ring takes longer for EXEC \(3 calls\), EVALSHA \(2 calls\), RENAME \(1 call\) if .*\{tag\}$/,
    );
    expect(
      [
        rest,
        await linesOf({ info }),
        await linesOf({ info: { ...info, cluster_enabled: 1 }, status }),
      ].flat(),
    ).to.deep.equal([]);
  });

  it('finds keys that Piazza cannot hold, unless they are skipped', async () => {
    const sides = {
      info: { db0: 'keys=4' },
      keys: { seen: 'MBbloomCF', row: 'array', jobs: 'stream', doc: 'ReJSON-RL' },
    };
    expect(await linesOf(sides)).to.deep.equal([
      'obstacle: Piazza cannot hold 1 module value, 1 array: "seen", "row"; --skip leaves keys out',
    ]);
    expect(await linesOf({ ...sides, skip: ['seen', 'r*'] })).to.deep.equal([]);
  });

  it('finds keys in a database that the cluster lacks', async () => {
    expect(await linesOf({ info: { db20: 'keys=1' }, keys: { a: 'string' } })).to.deep.equal([
      'obstacle: Piazza cannot hold 1 key of a missing database: "a"; --skip leaves keys out',
      'warning: old has keys in database 20, and Piazza has only 0 to 15: raise --databases',
    ]);
  });

  it('leaves a Piazza to move-out, which knows how to fence it', async () => {
    expect(await linesOf({ info: { piazza_version: '1.0.0' } })).to.deep.equal([
      'obstacle: old is a Piazza: run move-out there instead',
    ]);
  });

  it('says what it has not looked at', async () => {
    const info = { db0: 'keys=1000000' };
    expect(await linesOf({ info, cursor: '7' })).to.deep.equal([
      'note: only some keys of old were looked at: the move itself checks all',
    ]);
    expect(await linesOf({ info, forbidden: 'SCAN' })).to.deep.equal([
      'warning: the check is not complete: old refuses SCAN',
    ]);
  });

  it('wants an empty cluster, unless a move is under way', async () => {
    const held = [0, 1];
    expect(await linesOf({ held })).to.deep.equal([
      'obstacle: a move needs an empty cluster, and this one has keys',
    ]);
    expect(await linesOf({ held, move: [Buffer.from('m'), Buffer.from('in')] })).to.deep.equal([]);
  });

  it('takes a cluster for empty right after FLUSHALL, while its status still counts the keys', async () => {
    expect(await linesOf({ status: { keys: 1 }, held: [0, 0] })).to.deep.equal([]);
  });

  it('estimates time and disk, and names each disk that may be too small', async () => {
    const info = { db0: 'keys=4500000', used_memory: 0.9 * GIB };
    expect(await allLinesOf({ info, spoolFreeBytes: GIB / 2 })).to.deep.equal([
      'warning: the disk of the spool has 512.0 MiB free, and may need 921.6 MiB: free space, or enlarge it',
      'warning: the disk of a has 1.0 GiB free, and may need 1.2 GiB: free space, or enlarge it',
      'note: 4500000 keys in 921.6 MiB of memory: the copy takes about 6 min 15 s, up to 921.6 MiB of disk for the spool, and about 1.2 GiB at each server',
    ]);
  });

  it('compares maxmemory', async () => {
    const info = { used_memory_dataset: 2_048, maxmemory: GIB, maxmemory_policy: 'allkeys-lru' };
    expect((await linesOf({ info })).join()).to.match(
      /^warning: the source evicts keys at 1.0 GiB \(allkeys-lru\), and Piazza has no maxmemory/,
    );
    expect((await linesOf({ info, maxmemory: 1_024 })).join()).to.match(
      /^warning: maxmemory is 1.0 KiB here, and the data takes 2.0 KiB/,
    );
    expect(await linesOf({ info, maxmemory: GIB })).to.deep.equal([]);
  });

  it('advises a backlog for a minute of writes', async () => {
    const [line] = await linesOf({ info: { repl_backlog_size: 1 << 20, instantaneous_input_kbps: 2_048 } });
    expect(line).to.match(/more than 1.0 MiB of writes at old: .* repl-backlog-size 120mb$/);
  });

  it('refuses a source whose JSON writes create missing paths', async () => {
    expect((await linesOf({ enabled: 'json-auto-create-deep-paths' })).join()).to.match(
      /^obstacle: old has json-auto-create-deep-paths yes/,
    );
  });

  it('refuses a source that gives new time series other settings', async () => {
    expect((await linesOf({ enabled: 'ts-compaction-policy' })).join()).to.match(
      /^obstacle: old has its own ts-compaction-policy/,
    );
  });

  it('warns of a source that replicates scripts as they are', async () => {
    expect((await linesOf({ info: { redis_version: '4.0.14', ...used('eval') } })).join()).to.include(
      'lua-replicate-commands',
    );
    expect(await linesOf({ info: { redis_version: '6.2.6', ...used('eval') } })).to.deep.equal([]);
  });
});
