/** What a running script may hold, and what libraries may keep, on a machine of 256 MiB: 32 MiB each. */
import { expect } from 'chai';

import { apart, OutOfMemory } from '../../../../src/common/memory/drawing.ts';
import { limitMemoryTo } from '../../../../src/common/memory/limits.ts';
import { stamp } from '../../../../src/common/time.ts';
import { nowhere } from '../../../../src/redis/commands/empty-view.ts';
import { Interpreter } from '../../../../src/redis/frontend/scripting/interpreter.ts';
import { librariesFrom } from '../../../../src/redis/frontend/scripting/libraries.ts';
import { allowanceOf } from '../../../../src/redis/frontend/scripting/script-memory.ts';
import { WriteSet } from '../../../../src/redis/keyspace/write-set.ts';
import { MIB, withMemory } from '../../../support/fakes/hand-memory.ts';
import { textOf } from '../../datatypes/model.ts';

const TOO_MUCH = /^-?LIMIT .*its library keeps too much/;

/** Libraries with one function of the same name, which keeps so many bytes more, and returns its number of calls. */
const librariesNamed = (...names: readonly string[]) => librariesHolding('{}', names);

/** The same, for libraries that hold the value of this expression until their first call. */
function librariesHolding(expression: string, names: readonly string[]) {
  const log: string[] = [];
  const interpreter = new Interpreter({ clock: () => 0, log: (_level, text) => log.push(text) });
  interpreter.libraries = librariesFrom(
    names.map(
      (name) => `#!lua name=${name}
        local kept, held = {}, ${expression}
        redis.register_function('${name}', function(_, args)
          held = nil
          kept[args[2] or #kept + 1] = ('x'):rep(args[1])
          return #kept
        end)`,
    ),
  );
  const readView = { ...nowhere(stamp(1)), scripts: interpreter.within(1_000) };
  const call = (name: string, bytes: number, ...place: readonly string[]): string =>
    textOf(
      new WriteSet(readView).script(
        ['FCALL', name, '0', `${bytes}`, ...place].map((arg) => Buffer.from(arg)),
      ),
    );
  return { call, log };
}

describe('the memory of scripts', () => {
  before(() => limitMemoryTo(256 * MIB));
  after(() => limitMemoryTo(Infinity));

  it('gives a library no credit for a string that it held in many places when it was loaded', () => {
    const many =
      "(function() local s, t = ('x'):rep(1e6), {} for i = 1, 5000 do t[i] = s end return t end)()";
    const { call } = librariesHolding(many, ['f']);
    const refused = Array.from({ length: 60 }, () => call('f', 1e6)).findIndex((reply) =>
      TOO_MUCH.test(reply),
    );
    expect(refused).to.be.within(31, 59);
  });

  it('refuses the call with which a library is found above its share, and loads the library anew', () => {
    const { call, log } = librariesNamed('f');
    const replies = Array.from({ length: 500 }, () => call('f', 100_000));
    const refused = replies.findIndex((reply) => TOO_MUCH.test(reply));
    expect(refused * 100_000).to.be.within(31 * MIB, 48 * MIB);
    expect(replies.slice(refused + 1, refused + 3)).to.deep.equal(['1', '2']);
    expect(log).to.have.length(1);
  });

  it('does not count what a library has let go', () => {
    const { call } = librariesNamed('f');
    call('f', 1);
    for (let calls = 0; calls < 200; calls += 1) expect(call('f', MIB, 'same')).to.equal('1');
  });

  it('gives all libraries one share, and takes the variables of the one that keeps the most', () => {
    const { call, log } = librariesNamed('large', 'small');
    for (let calls = 1; calls <= 25; calls += 1) expect(call('large', MIB)).to.equal(`${calls}`);
    for (let calls = 1; calls <= 20; calls += 1) expect(call('small', MIB)).to.equal(`${calls}`);
    expect(call('large', 1)).to.equal('1');
    expect(log.join()).to.contain('the library large is loaded anew');
  });

  it('measures the memory when many small calls have kept a mebibyte together', () => {
    const { call } = librariesNamed('f');
    withMemory((memory) => {
      memory.liveHeapBytes = 400 * MIB;
      const keep = (): string => apart(true, () => call('f', 10_000));
      expect(keep()).to.equal('1');
      expect(() => Array.from({ length: 100 }, keep)).to.throw(OutOfMemory);
    });
  });

  it('collects garbage before it refuses a running script', () => {
    withMemory((memory) => {
      const more = allowanceOf();
      expect(more?.(1)).to.equal(16 * MIB);
      memory.garbageBytes = 100 * MIB;
      expect(more?.(1)).to.equal(16 * MIB);
      memory.liveHeapBytes = 15 * MIB;
      expect(more?.(2 * MIB)).to.equal(0);
    });
  });
});
