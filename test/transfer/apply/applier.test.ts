import { expect } from 'chai';
import fc from 'fast-check';

import { limitsFor } from '../../../src/transfer/apply/partition-queues.ts';
import { positionInStream } from '../../../src/transfer/apply/positions.ts';
import { FIRST_FORMAT, FORMAT } from '../../../src/transfer/spool/records.ts';
import type { KeyRecord } from '../../../src/common/key-record.ts';
import { partitionOfKey } from '../../../src/common/slot.ts';
import { hash32 } from '../../../src/common/util/hash.ts';
import { below, type Prng, prng } from '../../../src/common/util/prng.ts';
import { encodeCommand } from '../../../src/redis/resp/writer.ts';
import { encodeCollection } from '../../../src/redis/datatypes/collection.ts';
import { DUMP_OFFSET, dumpOf, Scene, type Setting, streamOf } from './scene.ts';

const string = (name: string, more: Partial<KeyRecord> = {}): KeyRecord => ({
  key: Buffer.from(name),
  value: Buffer.from('v'),
  ...more,
});

const LIBRARY = "#!lua name=lib\nredis.register_function('f', function() return 1 end)";

/** With four partitions, `a` and `d` are in 3 and 2, and `b` and `f` in 0. */
const ring = (...lines: readonly string[]): Scene => new Scene({ partitions: 4, stream: streamOf(...lines) });

async function linesAfter(scene: Scene, skip: readonly string[] = []): Promise<readonly string[]> {
  expect(await scene.run({ skip })).to.deep.equal({ kind: 'stopped' });
  return scene.lines;
}

async function whyOf(scene: Scene, skip: readonly string[] = []): Promise<string> {
  const end = await scene.run({ skip });
  return end.kind === 'failed' ? end.why.replace('cannot apply what old:6379 has sent: ', '') : end.kind;
}

interface Write {
  readonly line: string;
  readonly key: string;
  /** Where its command or transaction ends in the stream. */
  readonly offset: number;
}

/** A stream in which no two writes are alike, and what each must become. */
function randomStream(random: Prng, first: number): { stream: Buffer; writes: readonly Write[] } {
  const [sent, writes] = [[] as string[], [] as Write[]];
  let database = first;
  const step = (): readonly Omit<Write, 'offset'>[] => {
    const kind = below(random, 6);
    const keys = Array.from({ length: kind === 2 ? 3 : 1 }, () => `k${below(random, 12)}`);
    const pairs = keys.map((key, index) => ({ key, text: `${key} ${sent.length}.${index}` }));
    if (kind === 0) sent.push(`select ${(database = below(random, 3))}`);
    else if (kind === 1) sent.push('ping');
    else sent.push(`${kind === 2 ? 'MSET' : 'APPEND'} ${pairs.map(({ text }) => text).join(' ')}`);
    return kind < 2 ? [] : pairs.map(({ key, text }) => ({ key, line: `${database} ${text}` }));
  };
  for (let left = 30; left > 0; left -= 1) {
    const isMulti = below(random, 5) === 0;
    if (isMulti) sent.push('MULTI');
    const made = Array.from({ length: isMulti ? 4 : 1 }, step).flat();
    if (isMulti) sent.push('EXEC');
    const offset = DUMP_OFFSET + streamOf(...sent).length;
    writes.push(...made.map((write) => ({ ...write, offset })));
  }
  return { stream: streamOf(...sent), writes };
}

/** `0 MSET a 1 b 2` gives `0 a 1` and `0 b 2`. */
function pairsIn(line: string): readonly string[] {
  const [database, , ...rest] = line.split(' ');
  return rest.flatMap((arg, index) => (index % 2 === 0 ? [`${database} ${arg} ${rest[index + 1]}`] : []));
}

describe('the applier', () => {
  it('does each write once and in order, however often it is interrupted, and whatever is lost or late', async () => {
    const law = fc.asyncProperty(fc.nat(), fc.constantFrom(1, 4), async (seed, partitions) => {
      const random = prng(seed);
      const names = Array.from({ length: 12 }, (_, index) => `k${index}`);
      const { stream, writes } = randomStream(random, 2);
      const dump = dumpOf(
        names.map((name) => string(name)),
        { 'repl-stream-db': '2' },
      );
      const scene = new Scene({ dump, stream, partitions, seed, faults: 8, commandsMax: 4 });
      const onCommit = (): void => {
        const due = writes.filter(({ offset }) => offset <= (scene.applier?.progress.offset ?? 0));
        const done = new Set(scene.lines.flatMap(pairsIn));
        expect(due.filter(({ line }) => !done.has(line))).to.deep.equal([]);
      };
      for (let start = 0; scene.resumePoint?.offset !== scene.endOffset; start += 1) {
        const limits = {
          commandsMax: 1 + below(random, 8),
          bytesMax: 150,
          batchesMax: 3,
          windowBytes: 2_000,
        };
        const options = { limits, onCommit, sweepBytes: 400 };
        const end = await scene.run(options, start < 6 ? below(random, 120) : 20_000);
        expect([end.kind, start <= 6]).to.deep.equal(['stopped', true]);
      }
      const all = [...names.map((key) => ({ key, line: `0 ${key} v`, offset: -1 })), ...writes];
      const inAnyOrder = (lines: readonly string[]) => lines.filter((line) => line.endsWith(' v')).sort();
      for (let partition = 0; partition < partitions; partition += 1) {
        const wanted = all.filter(({ key }) => partitionOfKey(key, { partitions }) === partition);
        const batches = scene.batches
          .filter((one) => one.partition === partition)
          .map(({ lines }) => lines.flatMap(pairsIn));
        const ofDump = inAnyOrder(wanted.map(({ line }) => line));
        expect(inAnyOrder(batches.flat())).to.deep.equal(ofDump);
        expect(batches.flat().slice(ofDump.length)).to.deep.equal(
          wanted.slice(ofDump.length).map(({ line }) => line),
        );
        const homes = batches.flatMap((lines, index) => lines.map(() => index));
        const isTorn = ({ offset }: Write, at: number): boolean =>
          offset > 0 && offset === wanted[at - 1]?.offset && homes[at] !== homes[at - 1];
        expect(wanted.filter(isTorn)).to.deep.equal([]);
      }
    });
    await fc.assert(law);
  });

  it('advances the applied offsets of idle partitions, and only then lets the spool go', async () => {
    const scene = ring('SELECT 5', 'INCR a', 'PING');
    await scene.run();
    expect(scene.appliedOffsets).to.deep.equal(new Array(4).fill(positionInStream(scene.endOffset)));
    expect(scene.resumePoint).to.deep.equal({ offset: scene.endOffset, database: 5 });
  });

  it('reads no further than its window while batches are not answered', async () => {
    const scene = ring(...new Array<string>(2_000).fill('INCR a'));
    scene.isDown = true;
    await scene.run({ limits: { ...limitsFor(4, 1), windowBytes: 10_000 } }, 5_000);
    expect(scene.readBytes).to.be.within(500, 2_000);
    expect(scene.applier?.progress.offset).to.equal(DUMP_OFFSET);
  });

  it('stops if a partition has lost its applied offset', async () => {
    const scene = ring('INCR a', 'INCR a');
    scene.resumePoint = { offset: DUMP_OFFSET, database: 0 };
    scene.appliedOffsets.fill(positionInStream(DUMP_OFFSET), 0, 3);
    expect(await whyOf(scene)).to.match(/^partition 3 has lost what was copied to it/);
  });

  it('copies the key of a command that fails, names it without its value, and goes on', async () => {
    const errorOf = (line: string): string | undefined => (line.includes('bad') ? 'WRONGTYPE no' : undefined);
    const scene = new Scene({
      stream: streamOf('SELECT 3', 'INCR a', 'SET bad\n secret', 'INCR b'),
      errorOf,
    });
    expect(await linesAfter(scene)).to.deep.equal(['3 INCR a', '3 INCR b']);
    expect([[...scene.copied], scene.refusals]).to.deep.equal([
      ['bad\n'],
      ['Piazza refuses SET of "bad\\n" in database 3: WRONGTYPE no'],
    ]);
  });

  it('copies keys of a transaction that is too large, until the rest fits', async () => {
    const scene = new Scene({ stream: streamOf('MULTI', 'INCR a', 'INCR b', 'EXEC'), commandsMax: 1 });
    expect([await linesAfter(scene), [...scene.copied]]).to.deep.equal([['0 INCR b'], ['a']]);
  });

  describe('with a dump', () => {
    it('stores keys that have expired, in their databases, and leaves out what is skipped', async () => {
      const dump = dumpOf([
        string('a', { expiresAtMs: 5 }),
        string('tmp:é'),
        string('b', { database: 7, expiresAtMs: -1 }),
      ]);
      const scene = new Scene({ dump });
      expect(await linesAfter(scene, ['tmp:é'])).to.deep.equal(['7 SET b v PXAT 1', '0 SET a v PXAT 5']);
      expect(scene.applier?.progress).to.include({
        phase: 'following',
        dumpBytes: dump.length,
        keys: 2,
        skipped: 1,
      });
    });

    it('writes nothing if it is damaged, cut off, or has what cannot be held', async () => {
      const whole = dumpOf([string('a'), string('b')]);
      const dumps = {
        'the dump is damaged: its checksum is wrong': Buffer.from(
          whole.toString('latin1').replace('b', 'c'),
          'latin1',
        ),
        'the dump is cut off or damaged: it ends in the middle, after 20 bytes': whole.subarray(0, 20),
        'the dump is a text file, not a Redis dump': Buffer.from('hello, world'),
        'Piazza cannot hold 1 key of a missing database: "b"; --skip leaves keys out': dumpOf([
          string('a'),
          string('b', { database: 16 }),
        ]),
      };
      for (const [why, dump] of Object.entries(dumps)) {
        const scene = new Scene({ dump });
        expect([await whyOf(scene), scene.lines]).to.deep.equal([why, []]);
      }
    });

    it('adds each element of a large list once, although a new start reads it in other pieces', async () => {
      const texts = Array.from({ length: 140_000 }, (_, index) => Buffer.from(`${index}`));
      const value = encodeCollection({ type: 'list', isOutgrown: true, texts, scores: [] });
      const dump = dumpOf([string('l', { value, isCollection: true, expiresAtMs: 9 })]);
      const errorOf = (line: string): string | undefined =>
        isFirst && line.endsWith(' 139999') ? 'ERR no' : undefined;
      const scene = new Scene({ dump, errorOf, chunkBytesMax: 100_000 });
      const limits = { ...limitsFor(1, 1), commandsMax: 1 };
      let isFirst = true;
      expect(await scene.run({ limits })).to.include({ kind: 'failed' });
      isFirst = false;
      const lines = await linesAfter(scene);
      expect(
        lines.map((line) => line.replace('0 RPUSH l ', '')).join(' ') ===
          `${texts.join(' ')} 0 PEXPIREAT l 9`,
      ).to.equal(true);
    });

    it('counts its commands as every client does that knows this format of the spool', async () => {
      const records = Array.from({ length: 6_000 }, (_, index) => {
        const texts = [`${index}`, 'x'.repeat(index % 400)].map((text) => Buffer.from(text));
        const type = ['list', 'hash', 'set'][index % 4];
        const value = type && encodeCollection({ type, isOutgrown: false, texts, scores: [] });
        return string(`k${index}`, value && { value, isCollection: true });
      });
      const scene = new Scene({ dump: dumpOf(records), partitions: 16, chunkBytesMax: 100_000 });
      await scene.run();
      const names = scene.batches
        .toSorted((one, other) => one.partition - other.partition)
        .flatMap(({ lines }) => lines.map((line) => line.split(' ')[2]));
      // Another order needs another FORMAT. Otherwise a move that is resumed leaves keys out.
      expect([FORMAT, names.length, hash32(names.join())]).to.deep.equal([
        'piazza spool 2',
        6_000,
        9_114_294,
      ]);
    });

    for (const [format, args] of [
      [
        FORMAT,
        [
          ['RPUSH', 'RPUSH', 'RPUSH'],
          ['RPUSH', 'RPUSH'],
        ],
      ],
      [FIRST_FORMAT, [['RESTORE']]],
    ] as const)
      it(`stores a list of 20,000 by ${args[0][0]} in ${args.length} batches, with a ${format}`, async () => {
        const texts = Array.from({ length: 20_000 }, (_, index) => Buffer.from(`${100_000 + index}`));
        const value = encodeCollection({ type: 'list', isOutgrown: true, texts, scores: [] });
        const scene = new Scene({
          dump: dumpOf([string('l', { value, isCollection: true })]),
          chunkBytesMax: 1e6,
        });
        await scene.run({ format });
        const batches = scene.batches.map(({ lines }) => lines.map((line) => line.split(' ')[1]));
        expect(batches.filter((batch) => batch.length > 0)).to.deep.equal(args);
      });

    it('loads its libraries', async () => {
      const scene = new Scene({ dump: dumpOf([], {}, [LIBRARY]) });
      await scene.run({ skip: ['*'] });
      expect(scene.functions).to.deep.equal([`LOAD REPLACE ${LIBRARY}`]);
    });
  });

  describe('with a stream', () => {
    it('passes over what changes no data', async () => {
      const scene = ring(
        'ping',
        'PUBLISH a b',
        'SPUBLISH a b',
        'REPLCONF GETACK *',
        'SCRIPT LOAD x',
        'PFCOUNT a',
      );
      expect(await linesAfter(scene)).to.deep.equal([]);
      expect(scene.applier?.progress.offset).to.equal(scene.endOffset);
    });

    it('divides DEL, MSETEX and MULTI by partition, and counts them', async () => {
      const scene = ring(
        'DEL b a f',
        'MSETEX 3 b 1 a 2 f 3 PXAT 9',
        'MULTI',
        'INCR a',
        'INCR d',
        'EXEC',
        'RENAME b f',
      );
      expect(await linesAfter(scene)).to.have.members([
        '0 DEL b f',
        '0 DEL a',
        '0 MSETEX 2 b 1 f 3 PXAT 9',
        '0 MSETEX 1 a 2 PXAT 9',
        '0 INCR a',
        '0 INCR d',
        '0 RENAME b f',
      ]);
      expect(scene.applier?.progress).to.include({ commands: 5, divided: 3 });
    });

    it('divides TS.MADD by partition', async () => {
      expect(await linesAfter(ring('TS.MADD b 1 2 a 3 4 f 5 6'))).to.have.members([
        '0 TS.MADD b 1 2 f 5 6',
        '0 TS.MADD a 3 4',
      ]);
    });

    it('leaves out what only changes skipped keys, also if Piazza could not apply it', async () => {
      const huge = encodeCommand(['SET', 'x:huge', Buffer.alloc(17 << 20)]);
      const lines = streamOf('MSET x:1 1 a 2', 'SUNIONSTORE x:2 a b', 'CF.ADD x:3 1', 'ARSET x:4 0 v');
      const scene = new Scene({ stream: Buffer.concat([lines, huge]), chunkBytesMax: 1 << 30 });
      expect(await linesAfter(scene, ['x:*'])).to.deep.equal(['0 MSET a 2']);
    });

    const copies: readonly (readonly [readonly string[], readonly string[]])[] = [
      [['RENAME a b'], ['a', 'b']],
      [['RENAME x:1 a'], ['a']],
      [['ARSET a 0 v'], ['a']],
      [['GEOSEARCHSTORE b f FROMLONLAT 0 0 BYRADIUS 9 km STOREDIST'], ['b']],
      [['GEORADIUS f 0 0 9 km STORE b'], ['b']],
      [['SORT f BY w* STORE b'], ['b']],
      [['TS.INCRBY hits 1'], ['hits']],
      [['TS.DECRBY hits 1 TIMESTAMP *'], ['hits']],
      [['TS.ADD hits * 1'], ['hits']],
      [['TS.MADD a 5 1 b * 1'], ['a', 'b']],
      [
        ['MULTI', 'ARSET f 0 v', 'COPY f b', 'DEL f', 'EXEC'],
        ['b', 'f'],
      ],
    ];
    for (const [lines, keys] of copies)
      it(`copies ${keys.join(' and ')} instead of ${lines.join(', ')}`, async () => {
        const scene = ring(...lines, 'INCR d');
        expect(await linesAfter(scene, ['x:*'])).to.deep.equal(['0 INCR d']);
        expect([...scene.copied]).to.have.members(keys);
      });

    it('applies the samples that have their time', async () => {
      const lines = ['TS.INCRBY * 1 timestamp 5', 'TS.ADD * 6 1', 'TS.MADD * 7 1'];
      expect(await linesAfter(ring(...lines))).to.deep.equal(lines.map((line) => `0 ${line}`));
    });

    const stops: readonly (readonly [readonly string[], RegExp])[] = [
      [['cf.add doc 1'], /^Piazza cannot apply "CF.ADD" of "doc": .* not supported; --skip leaves keys out$/],
      [['RESTORE-ASKING a 0 x'], /^keys are moving between the masters/],
      [['EVAL x 1 a'], /set lua-replicate-commands to yes/],
      [['SELECT 16384'], /^database "16384" is used/],
      [['PING', 'EXEC'], /^the stream is damaged after offset 1014: EXEC is out of place$/],
      [['INCR'], /wrong number of arguments/],
    ];
    for (const [lines, why] of stops)
      it(`stops at ${lines.join(', ')}`, async () =>
        expect(await whyOf(ring(...lines), ['x:*'])).to.match(why));

    it('stops at bytes that are no command', async () => {
      const whyAt = (text: string): Promise<string> =>
        whyOf(new Scene({ stream: Buffer.from(text, 'latin1') }));
      expect(await whyAt('*1\r\n$x\r\n')).to.equal(
        'the stream is damaged after offset 1000: Protocol error: invalid bulk length',
      );
      expect(await whyAt('SET a 1\r\n')).to.equal(
        'the stream is damaged after offset 1000: it has text that is not a command',
      );
    });

    for (const command of ['FLUSHALL', 'FLUSHDB', 'SWAPDB'])
      it(`says that the move must begin anew after ${command}, at each start`, async () => {
        const scene = ring('INCR a', 'MULTI', command.toLowerCase(), 'INCR b', 'EXEC');
        for (const end of [await scene.run(), await scene.run()])
          expect(end).to.deep.equal({ kind: 'flushed', command });
        expect(scene.lines).not.to.include('0 INCR b');
      });

    it('applies SWAPDB in its place if there is one partition', async () => {
      const scene = new Scene({ partitions: 1, stream: streamOf('INCR a', 'SWAPDB 0 1', 'INCR a') });
      expect(await linesAfter(scene)).to.deep.equal(['0 INCR a', '0 SWAPDB 0 1', '0 INCR a']);
    });

    it('changes functions in their order, and after an interruption repeats only the last change', async () => {
      const stream = streamOf(
        'FUNCTION LOAD one',
        'INCR a',
        'FUNCTION DELETE one',
        'FUNCTION RESTORE two',
        'INCR b',
      );
      for (let events = 0; events < 100; events += 1) {
        const scene = new Scene({ stream, partitions: 4, seed: events, dump: dumpOf([], {}, [LIBRARY]) });
        await scene.run({}, events);
        await scene.run();
        const changes = scene.functions.filter((line, at, all) => line !== all[at - 1]);
        expect(changes).to.deep.equal([
          `LOAD REPLACE ${LIBRARY}`,
          'LOAD REPLACE one',
          'DELETE one',
          'RESTORE two REPLACE',
        ]);
      }
    });

    it('takes a library as deleted that is not there, and stops at any other refusal', async () => {
      const errorOf: Setting['errorOf'] = (line) =>
        line.startsWith('DELETE') ? 'Library not found' : 'no engine';
      const scene = new Scene({ stream: streamOf('FUNCTION DELETE one', 'function load two'), errorOf });
      expect(await whyOf(scene)).to.equal('Piazza refuses FUNCTION LOAD: no engine');
    });
  });
});
