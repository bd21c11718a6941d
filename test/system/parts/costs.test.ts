/**
 * What everyday commands cost at an owner and its two followers, in counts. They are the same on every machine, so a regression
 * fails on the day on which it is made. `npm run bench -- costs` has those of real servers.
 *
 * Commands come 50 at a time. V8's optimizers are off, since they remove allocations at a moment that varies. That is why this
 * file needs a process of its own. V8 also allocates for itself now and then, which only adds, so the lesser of two equal passes counts.
 */
import { setFlagsFromString } from 'node:v8';

import { expect } from 'chai';

import { below, prng } from '../../../src/common/util/prng.ts';
import { encodeCommand } from '../../../src/redis/resp/writer.ts';
import { CountedSlaves } from '../../support/costs/counted-slaves.ts';
import { watchHeap } from '../../support/costs/heap.ts';

const BATCH = 50;
const WARMING_BATCHES = 20;
const MEASURED_BATCHES = 10;

/** Bytes for each command. */
type Costs = Readonly<Record<'allocated' | 'logged' | 'sent', number>>;

/** A cost may be this far above its figure. The figures are of Node 20, and Node 24 allocates up to 35 % more. */
const MARGINS: Costs = {
  allocated: process.version.startsWith('v20.') ? 1.04 : 1.45,
  logged: 1.02,
  sent: 1.02,
};

/**
 * In this order: some read what those before them have written. `#` is a random number. Commands before a semicolon run
 * once, and are not counted. Lower a figure when its cost falls.
 */
const FIGURES: Readonly<Record<string, Costs>> = {
  'SET key:# VALUE': { allocated: 5_387, logged: 287, sent: 194 },
  'GET key:#': { allocated: 437, logged: 0, sent: 0 },
  'INCR counter:#': { allocated: 6_406, logged: 111, sent: 77 },
  'MSET {m}:# VALUE {m}:# VALUE': { allocated: 8_584, logged: 571, sent: 383 },
  'LPUSH list VALUE': { allocated: 15_029, logged: 279, sent: 189 },
  'LRANGE list 0 99': { allocated: 28_345, logged: 0, sent: 0 },
  'RPOP list': { allocated: 14_682, logged: 40, sent: 29 },
  'SADD set element:#': { allocated: 15_354, logged: 1_279, sent: 855 },
  'HSET hash element:# VALUE': { allocated: 18_748, logged: 2_279, sent: 1_522 },
  'HGET hash element:#': { allocated: 9_330, logged: 0, sent: 0 },
  'ZADD ranking # element:#:#': { allocated: 28_415, logged: 3_722, sent: 2_484 },
  'ZREVRANGE ranking 0 9 WITHSCORES': { allocated: 13_592, logged: 0, sent: 0 },
  'ZPOPMIN ranking': { allocated: 22_599, logged: 618, sent: 415 },
  'SELECT 1; SET key:# VALUE': { allocated: 8_062, logged: 293, sent: 198 },
  'SELECT 1; GET key:#': { allocated: 527, logged: 0, sent: 0 },
  'SWAPDB 0 1; SELECT 0; GET key:#': { allocated: 482, logged: 0, sent: 0 },
  'AUTH app any; GET key:#': { allocated: 440, logged: 0, sent: 0 },
};

/** Of each command, on new slaves. */
function measure(allocated: () => number): Record<string, Costs & { readonly commits: number }> {
  const [slaves, random] = [new CountedSlaves(), prng(1)];
  const number = (): string => `${below(random, 10_000)}`.padStart(12, '0');

  function costsOf(lines: string) {
    const setup = lines.split('; ');
    const line = setup.pop();
    for (const one of setup) expect(slaves.run(encodeCommand(one.split(' '))).join('')).to.equal('+OK\r\n');
    const args = (): string[] => line.replaceAll('#', number).replaceAll('VALUE', 'x'.repeat(64)).split(' ');
    const batch = (): Buffer => Buffer.concat(Array.from({ length: BATCH }, () => encodeCommand(args())));
    for (let done = 0; done < WARMING_BATCHES; done += 1) slaves.run(batch());
    const batches = Array.from({ length: MEASURED_BATCHES }, batch);
    const before = { ...slaves.sums, allocated: allocated() };
    const replies = batches.flatMap((one) => slaves.run(one));
    const after = { ...slaves.sums, allocated: allocated() };
    expect(Buffer.concat(replies).toString('latin1'), line)
      .to.match(/^[+:$*]/)
      .and.not.match(/^-/m);
    const each = (name: string): number => (after[name] - before[name]) / (BATCH * MEASURED_BATCHES);
    const commits = (after.commits - before.commits) / MEASURED_BATCHES;
    return { allocated: each('allocated'), logged: each('logged'), sent: each('sent'), commits };
  }

  return Object.fromEntries(Object.keys(FIGURES).map((line) => [line, costsOf(line)]));
}

describe('what a command costs', function () {
  this.timeout(60_000);
  let passes: ReturnType<typeof measure>[];

  before(() => {
    setFlagsFromString('--no-turbofan --no-maglev');
    const allocated = watchHeap();
    passes = [measure(allocated), measure(allocated)];
  });

  for (const [line, figures] of Object.entries(FIGURES))
    it(line, () => {
      const found = passes.map((pass) => pass[line]);
      for (const { commits } of found)
        expect(commits, 'commits of a batch').to.equal(figures.logged > 0 ? 3 : 0);
      for (const [name, margin] of Object.entries(MARGINS))
        expect(Math.min(...found.map((one) => one[name])), name).to.be.at.most(figures[name] * margin);
    });
});
