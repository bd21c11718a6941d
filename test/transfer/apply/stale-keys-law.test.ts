import { expect } from 'chai';
import fc from 'fast-check';

import { below, type Prng, prng } from '../../../src/common/util/prng.ts';
import { DUMP_OFFSET, Scene, streamOf } from './scene.ts';

type Data = Map<string, string>;

const KEYS = ['a', 'b', 'c', 'd', 'e', 'f'];

/** Each leaves its trace in what it writes, so a command that is lost, repeated or out of order shows. */
function perform(data: Data, line: string): void {
  const [name, ...args] = line.split(' ');
  const [first = '', second = ''] = args;
  const valueOf = (key: string): string => data.get(key) ?? '';
  if (name === 'MULTI' || name === 'EXEC') return;
  if (name === 'DEL') for (const key of args) data.set(key, '');
  else if (name === 'SUNIONSTORE') data.set(first, `(${valueOf(second)})`);
  else data.set(first, `${valueOf(first)} ${second}`);
}

/** Piazza does not know ARSET, and refuses RPUSH only when it runs. */
function randomLines(random: Prng): readonly string[] {
  const anyKey = (): string => KEYS[below(random, KEYS.length)] ?? '';
  const line = (): string => {
    const name = ['ARSET', 'RPUSH', 'DEL', 'SUNIONSTORE', 'SUNIONSTORE'][below(random, 14)] ?? 'APPEND';
    return `${name} ${anyKey()} ${name === 'DEL' || name === 'SUNIONSTORE' ? anyKey() : below(random, 1_000)}`;
  };
  return Array.from({ length: 30 }, () =>
    below(random, 4) === 0 ? ['MULTI', line(), line(), line(), 'EXEC'] : [line()],
  ).flat();
}

/** A source that is always ahead of what was read from it, and goes on while it is being copied. */
function sceneOf(seed: number, partitions: number) {
  const random = prng(seed);
  const lines = randomLines(random);
  const source: Data = new Map(KEYS.map((key) => [key, '']));
  const target = new Map(source);
  const done = { lines: 0, offset: DUMP_OFFSET, isInMulti: false };
  const advanceTo = (offset: number): void => {
    while (done.lines < lines.length && (done.offset < offset || done.isInMulti)) {
      const line = lines[done.lines++] ?? '';
      perform(source, line);
      done.offset += streamOf(line).length;
      done.isInMulti = line === 'MULTI' || (done.isInMulti && line !== 'EXEC');
    }
  };
  const copy = async (keys: readonly string[]): Promise<number> => {
    for (const key of keys) {
      advanceTo(Math.max(done.offset, scene.readOffset) + below(random, 2) * below(random, 60));
      const value = source.get(key) ?? '';
      await scene.later();
      target.set(key, value);
    }
    return done.offset;
  };
  const scene: Scene = new Scene({
    stream: streamOf(...lines),
    partitions,
    seed,
    faults: 8,
    chunkBytesMax: 40,
    errorOf: (line) => (line.includes('RPUSH') ? 'ERR no' : undefined),
    onDone: (line) => perform(target, line.slice('0 '.length)),
    copy,
  });
  return { scene, source, target, advanceTo };
}

describe('stale keys', () => {
  it('end up as at the source, however often the move is interrupted, and whatever is lost or late', async () => {
    const law = fc.asyncProperty(fc.nat(), fc.constantFrom(1, 4), async (seed, partitions) => {
      const { scene, source, target, advanceTo } = sceneOf(seed, partitions);
      const random = prng(seed + 1);
      for (let start = 0; start < 6; start += 1)
        expect(await scene.run({}, below(random, 300))).to.deep.equal({ kind: 'stopped' });
      await scene.run();
      advanceTo(Infinity);
      expect([scene.isDone, target]).to.deep.equal([true, source]);
    });
    await fc.assert(law);
  });
});
