/** Random values pass through `cjson` and `cmsgpack`, and are compared with JavaScript's JSON. */
import { expect } from 'chai';

import { below, type Prng, prng } from '../../../../src/common/util/prng.ts';
import { ended } from '../scene.ts';

function randomText(random: Prng): string {
  const letters = below(random, 2) === 0 ? 'abc' : 'ab é"\\/\n\0';
  const length = below(random, [4, 12, 80, 1_500][below(random, 4)] ?? 0);
  return Array.from({ length }, () => letters.charAt(below(random, letters.length))).join('');
}

function randomValue(random: Prng, depth: number): unknown {
  const children = (): unknown[] =>
    Array.from({ length: 1 + below(random, 18) }, () => randomValue(random, depth - 1));
  const kinds = [
    (): unknown => below(random, 2) === 0,
    (): unknown => (below(random, 2) === 0 ? 1 : -1) * 2 ** below(random, 45) + below(random, 3) - 1,
    (): unknown => (below(random, 2_000) - 1_000) / 40,
    (): unknown => randomText(random),
    children,
    (): unknown => Object.fromEntries(children().map((child) => [randomText(random), child])),
  ];
  return kinds[below(random, depth === 0 ? 4 : 6)]?.();
}

describe('a random value', () => {
  for (const [library, script] of Object.entries({
    cjson: 'return cjson.encode(cjson.decode(ARGV[1]))',
    cmsgpack: 'return cjson.encode(cmsgpack.unpack(cmsgpack.pack(cjson.decode(ARGV[1]))))',
  })) {
    it(`is the same after ${library} has written and read it, with its fields in order`, () => {
      for (let seed = 1; seed <= 100; seed += 1) {
        const value = randomValue(prng(seed), 2);
        const { reply } = ended(script, { args: [Buffer.from(JSON.stringify(value, undefined, seed % 2))] });
        const text = Buffer.isBuffer(reply) ? reply.toString() : reply;
        expect(text, `seed ${seed}`).to.equal(JSON.stringify(value).replaceAll('/', '\\/'));
      }
    });
  }
});

describe('a table whose keys are times in milliseconds', () => {
  it('is an object for cjson, and no sparse array', () => {
    const { reply } = ended('return cjson.encode({[1700000000000] = "a"})');
    expect(reply).to.deep.equal(Buffer.from('{"1700000000000":"a"}'));
  });
});

describe('an empty JSON array', () => {
  const MARKING = 'cjson.decode_array_with_array_mt(true)';
  const AGAIN = `return cjson.encode(cjson.decode('{"a":[],"b":{},"c":[[],1]}'))`;
  const replyTo = (script: string): string => String(ended(script).reply as Buffer);

  it('stays an array only in a run that asks for it', () => {
    expect(replyTo(`${MARKING} ${AGAIN}`)).to.equal('{"a":[],"b":{},"c":[[],1]}');
    expect(replyTo(AGAIN)).to.equal('{"a":{},"b":{},"c":[{},1]}');
  });

  it("can be made with a script's own metatable, but the shared one cannot be changed", () => {
    expect(replyTo('return cjson.encode(setmetatable({x = 1}, {__is_cjson_array = true}))')).to.equal('[]');
    expect(ended(`${MARKING} getmetatable(cjson.decode('[]')).x = 1`).cause).to.equal('error');
  });
});
