/**
 * Beside a real Valkey: the same scripts, the same replies.
 *
 * The processor gives a sign to what is not a number, and JavaScript does not: so `nan` and `-nan` are one here.
 */
import { expect } from 'chai';

import { prng } from '../../../src/common/util/prng.ts';
import replies from '../../redis/lua/answers.json' with { type: 'json' };
import { RandomScripts } from '../../redis/lua/random-scripts.ts';
import { randomTableScript } from '../../redis/lua/random-tables.ts';
import { wireOf } from '../../redis/lua/scene.ts';
import { repliesOf } from '../../tools/script-answers.ts';
import { describeWith, valkey9 } from '../../support/processes/real-redis.ts';

const SEED = 20_260_101;
const SCRIPTS = 1_500;
const TABLES = 1_000;

/** The lengths of texts go with the sign. */
const comparable = (wire: string): string => wire.replaceAll('-nan', 'nan').replaceAll(/^\$\d+\r$/gm, '$');

describeWith(valkey9(), 'scripts beside a real Valkey', () => {
  it(`answer ${SCRIPTS} random texts alike (FC_SEED tries others)`, async () => {
    const random = new RandomScripts(prng(Number(process.env['FC_SEED'] ?? SEED) || SEED));
    const texts = Array.from({ length: SCRIPTS }, () => random.next());
    const theirs = await repliesOf(texts);
    for (const [at, text] of texts.entries()) {
      const [mine, expected] = [wireOf(text), theirs[at] ?? ''].map(comparable);
      if (mine !== expected) expect(`${text}\n→ ${mine}`).to.equal(`${text}\n→ ${expected}`);
    }
  });

  it('find the same length in random tables with gaps', async () => {
    const random = prng(Number(process.env['FC_SEED'] ?? SEED) || SEED);
    const texts = Array.from({ length: TABLES }, () => randomTableScript(random));
    const theirs = await repliesOf(texts);
    for (const [at, text] of texts.entries()) expect(wireOf(text), text).to.equal(theirs[at]);
  });

  it('have the answers that are kept for the unit tests, in a file that is as `npm run facts -- answers` writes it', async () => {
    const texts = Object.keys(replies);
    const theirs = await repliesOf(texts);
    expect(replies).to.deep.equal(Object.fromEntries(texts.map((text, at) => [text, theirs[at]])));
  });
});
