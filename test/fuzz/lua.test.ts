/** `FC_RUNS=100000 FC_SEED=7 npx mocha --config .mocharc.system.json test/fuzz/lua.test.ts` goes on for longer. */
import { expect } from 'chai';
import fc from 'fast-check';

import { scriptMeterOf } from '../../src/redis/lua/limits.ts';
import { prng } from '../../src/common/util/prng.ts';
import { Failure } from '../../src/common/reply.ts';
import { compile } from '../../src/redis/lua/script.ts';
import { encodeReply } from '../../src/redis/resp/writer.ts';
import replies from '../redis/lua/answers.json' with { type: 'json' };
import { RandomScripts } from '../redis/lua/random-scripts.ts';
import { limits, taskOf } from '../redis/lua/scene.ts';

const known = Object.keys(replies);
const args = known.flatMap((text) => text.match(/\w+|\s+|[^\w\s]+/g) ?? []);

const noise = fc.uint8Array({ maxLength: 100 }).map((bytes) => Buffer.from(bytes).toString('latin1'));
const shuffled = fc.array(fc.constantFrom(...args), { maxLength: 40 }).map((parts) => parts.join(' '));
const programs = fc.oneof(
  fc.constantFrom(...known),
  fc.nat().map((seed) => new RandomScripts(prng(seed)).next()),
);

/** A program with some of its text missing, doubled, or replaced by that of another one. */
const damaged = fc
  .tuple(programs, programs, fc.array(fc.nat(), { minLength: 3, maxLength: 3 }))
  .map(([text, other, [from = 0, to = 0, start = 0]]) => {
    const [a, b, c] = [from % (text.length + 1), to % (text.length + 1), start % (other.length + 1)];
    return text.slice(0, a) + other.slice(c, c + 20) + text.slice(b);
  });

describe('the language of scripts, fed with anything', () => {
  it('gives a reply of one line or a proper reply, within its limits', () => {
    fc.assert(
      fc.property(fc.oneof(noise, shuffled, damaged), (text) => {
        const script = compile(Buffer.from(text, 'latin1'));
        const meter = scriptMeterOf({ ...limits, steps: 20_000, bytes: 1 << 20 });
        const reply = script instanceof Failure ? script : script.run(taskOf({ meter })).reply;
        if (reply instanceof Failure) expect(reply.text).to.match(/^[^\r\n]*$/);
        expect(encodeReply(reply, 2).length).to.be.at.least(4);
      }),
    );
  });
});
