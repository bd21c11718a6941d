/** Undoing in the workspace that the commands of a transaction or script share. */
import { expect } from 'chai';
import fc from 'fast-check';

import { key } from '../../../src/common/ids.ts';
import { Failure, type Reply } from '../../../src/common/reply.ts';
import { below, type Prng, prng } from '../../../src/common/util/prng.ts';
import { runOn } from '../../../src/redis/commands/run.ts';
import { WRONG_TYPE } from '../../../src/redis/keyspace/command-error.ts';
import { WriteSet } from '../../../src/redis/keyspace/write-set.ts';
import { argsOf, expectTalk, Model, textOf } from '../datatypes/model.ts';
import { lineFrom, runLine, shown, together } from './random-lines.ts';

/** Runs its arguments as commands, which `;` ends, and fails if its first argument says so. */
const SCRIPT = `
  local command = {}
  for i = 2, #ARGV do
    if ARGV[i] == ';' then redis.pcall(unpack(command)) command = {} else command[#command + 1] = ARGV[i] end
  end
  if ARGV[1] == 'fail' then error('broken') end
`.replaceAll(/\s+/g, '\\x20');

function scriptFrom(random: Prng, ending: 'fail' | 'succeed'): string {
  const lines = Array.from({ length: 1 + below(random, 12) }, () => lineFrom(random));
  const calls = lines.filter((line) => !line.startsWith('EVAL')).map((line) => `${line} ;`);
  return `EVAL ${SCRIPT} 0 ${ending} ${calls.join(' ')}`;
}

const isFailing = (line: string): boolean => line.includes(' 0 fail ');

const linesFrom = (random: Prng): readonly string[] =>
  Array.from({ length: 30 }, () => {
    const kind = below(random, 8);
    return kind > 1 ? lineFrom(random) : scriptFrom(random, kind === 0 ? 'fail' : 'succeed');
  });

/** A command that overwrites these keys, and is then refused. */
function refusedAfter(writeSet: WriteSet, names: readonly string[]): void {
  const part = writeSet.beginCommand(0);
  const write = (): Reply => {
    for (const name of names) part.set(key(Buffer.from(name)), Buffer.from('lost'));
    throw WRONG_TYPE;
  };
  expect(runOn(part, { kind: 'write', write }, [])).to.be.instanceOf(Failure);
  writeSet.adopt(part);
}

describe('a transaction', () => {
  it('changes and tells the same with its failing scripts as without them', () => {
    const { scripts } = new Model();
    const property = (seed: number, recordBytes: number): void => {
      const random = prng(seed);
      const [one, other] = [new Model(scripts), new Model(scripts)];
      one.recordBytes = other.recordBytes = recordBytes;
      for (let round = 0; round < 2; round += 1) {
        const lines = linesFrom(random);
        const [all, sound] = [new WriteSet(one), new WriteSet(other)];
        const replies = (together(one, lines, all) as Reply[]).filter((_, at) => !isFailing(lines[at] ?? ''));
        const expected = together(
          other,
          lines.filter((line) => !isFailing(line)),
          sound,
        );
        expect(textOf(replies)).to.equal(textOf(expected));
        expect(all.changes).to.deep.equal(sound.changes);
        expect(shown(one)).to.deep.equal(shown(other));
      }
    };
    fc.assert(fc.property(fc.integer({ min: 1, max: 1e9 }), fc.constantFrom(0, 4_096, Infinity), property));
  });

  it('runs the commands of its scripts, and undoes only those of a failing one', () => {
    const model = Object.assign(new Model(), { recordBytes: 0 });
    const replies = together(model, [
      'RPUSH l a',
      `EVAL ${SCRIPT} 0 succeed RPUSH l b ; SET s 1 ;`,
      'RPUSH l c',
      `EVAL ${SCRIPT} 0 fail RPUSH l d ; DEL s ; SET t 1 ;`,
      'RPUSH l e',
    ]);
    expect(textOf(replies)).to.match(/^\[1 nil 3 ERR .*broken.* 4\]$/);
    expectTalk('LRANGE l 0 -1 → ["a" "b" "c" "e"]\nMGET s t → ["1" nil]', model);
  });

  it('has the usual write limit again after a failing script has copied a large collection', () => {
    const model = Object.assign(new Model(), { recordBytes: 0, writtenBytesMax: 9_000 });
    model.answer(argsOf('RPUSH l a'));
    const value = 'x'.repeat(6_000);
    const lines = [`EVAL ${SCRIPT} 0 fail COPY l m ;`, `SET s ${value}`, `SET t ${value}`];
    expect(textOf(together(model, lines))).to.match(/^LIMIT .* writes at most/);
  });

  it('keeps what earlier commands have done to the keys that a refused command has overwritten', () => {
    for (const recordBytes of [0, 4_096]) {
      const model = Object.assign(new Model(), { recordBytes });
      const writeSet = new WriteSet(model);
      const write = (): Reply => {
        for (const line of ['RPUSH l a b', 'SET s 1']) runLine(writeSet, line);
        refusedAfter(writeSet, ['l', 's', 'new']);
        return runLine(writeSet, 'RPUSH l c');
      };
      expect(model.evaluate({ kind: 'write', write }, [], writeSet)).to.equal(3);
      expect(writeSet.changes?.map((change) => change.key)).to.deep.equal(['l', 's', 'l']);
      expectTalk('LRANGE l 0 -1 → ["a" "b" "c"]\nMGET s new → ["1" nil]', model);
    }
  });
});
