/**
 * What everyday commands cost, in counts: at an owner and its two followers, and through the gateway of a ring. Counts are the same
 * on every machine, so a regression fails on the day on which it is made. `npm run bench -- costs` has those of real servers.
 *
 * Commands come 50 at a time, or in a ring 16 for each slave; some also come as one pipeline of 16. A transaction comes alone, and
 * counts as one command. V8's optimizers are off, since they remove allocations at a moment that varies. That is why this
 * file needs a process of its own. V8 also allocates for itself now and then, which only adds, so the lesser of two equal passes counts.
 */
import { setFlagsFromString } from 'node:v8';

import { expect } from 'chai';

import { below, prng } from '../../../src/common/util/prng.ts';
import { encodeCommand } from '../../../src/redis/resp/writer.ts';
import { CountedRing } from '../../support/costs/counted-ring.ts';
import { CountedSlaves } from '../../support/costs/counted-slaves.ts';
import { watchHeap } from '../../support/costs/heap.ts';

const BATCH = 50;
const PIPELINE = 16;
const WARMING_BATCHES = 20;
const MEASURED_BATCHES = 10;

/** Bytes for each command. */
type Costs = Readonly<Record<'allocated' | 'logged' | 'sent', number>>;

const NODE = Number.parseInt(process.versions.node, 10);

/** A cost may be this far above its figure. The figures are of Node 20. Node 24 allocates up to 35 % more, and 26 up to 52 %. */
const MARGINS: Costs = {
  allocated: NODE === 20 ? 1.04 : NODE < 26 ? 1.45 : 1.6,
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
  'LPUSH list VALUE': { allocated: 12_070, logged: 279, sent: 189 },
  'LRANGE list 0 99': { allocated: 28_345, logged: 0, sent: 0 },
  'RPOP list': { allocated: 12_273, logged: 40, sent: 29 },
  'SADD set element:#': { allocated: 12_488, logged: 1_279, sent: 855 },
  'HSET hash element:# VALUE': { allocated: 16_115, logged: 2_279, sent: 1_522 },
  'HGET hash element:#': { allocated: 9_330, logged: 0, sent: 0 },
  'ZADD ranking # element:#:#': { allocated: 23_453, logged: 3_722, sent: 2_484 },
  'ZREVRANGE ranking 0 9 WITHSCORES': { allocated: 13_592, logged: 0, sent: 0 },
  'ZPOPMIN ranking': { allocated: 18_927, logged: 618, sent: 415 },
  'XADD events MAXLEN ~ 500 * job # data VALUE': { allocated: 19_223, logged: 455, sent: 306 },
  "EVAL redis.call('incr',KEYS[1])return(redis.call('pexpire',KEYS[1],60000)) 1 limit:#": {
    allocated: 19_435,
    logged: 105,
    sent: 72,
  },
  'SELECT 1; SET key:# VALUE': { allocated: 8_062, logged: 293, sent: 198 },
  'SELECT 1; GET key:#': { allocated: 527, logged: 0, sent: 0 },
  'SWAPDB 0 1; SELECT 0; GET key:#': { allocated: 482, logged: 0, sent: 0 },
  'AUTH app any; GET key:#': { allocated: 440, logged: 0, sent: 0 },
};

/** Commas part the commands of a transaction. */
const MULTI_OF_FOUR = 'MULTI, HSET order:# item #, INCR orders:#, SADD kinds:# books, SET note:# VALUE, EXEC';

/** The hash that `HGET` reads is small, and exists. */
const PIPELINE_FIGURES: Readonly<Record<string, Costs>> = {
  'SET key:# VALUE': { allocated: 7_960, logged: 293, sent: 203 },
  'HSET hash:# field VALUE': { allocated: 11_334, logged: 323, sent: 223 },
  'HMSET user name Ada field VALUE; HGET user field': { allocated: 5_013, logged: 0, sent: 0 },
  [MULTI_OF_FOUR]: { allocated: 98_106, logged: 798, sent: 654 },
};

const OWNERS = [
  { title: 'what a command costs', size: BATCH, rows: FIGURES },
  { title: `what a command costs in a pipeline of ${PIPELINE}`, size: PIPELINE, rows: PIPELINE_FIGURES },
];

const argsOf = (command: string, number: () => string): string[] =>
  command.replaceAll('#', number).replaceAll('VALUE', 'x'.repeat(64)).split(' ');

/** How often a batch has this line. */
const countOf = (line: string, size: number): number => (line === MULTI_OF_FOUR ? 1 : size);

function batchOf(line: string, size: number, number: () => string): Buffer {
  const commands = Array.from({ length: countOf(line, size) }, () => line.split(', ')).flat();
  return Buffer.concat(commands.map((command) => encodeCommand(argsOf(command, number))));
}

/** Of each command, on new slaves. */
function measure(
  rows: typeof FIGURES,
  size: number,
  allocated: () => number,
): Record<string, Costs & { readonly commits: number }> {
  const [slaves, random] = [new CountedSlaves(), prng(1)];
  const number = (): string => `${below(random, 10_000)}`.padStart(12, '0');

  function costsOf(lines: string) {
    const setup = lines.split('; ');
    const line = setup.pop();
    for (const one of setup)
      expect(slaves.run(encodeCommand(argsOf(one, number))).join('')).to.equal('+OK\r\n');
    const batch = (): Buffer => batchOf(line, size, number);
    for (let done = 0; done < WARMING_BATCHES; done += 1) slaves.run(batch());
    const batches = Array.from({ length: MEASURED_BATCHES }, batch);
    const before = { ...slaves.sums, allocated: allocated() };
    const replies = batches.flatMap((one) => slaves.run(one));
    const after = { ...slaves.sums, allocated: allocated() };
    expect(Buffer.concat(replies).toString('latin1'), line)
      .to.match(/^[+:$*]/)
      .and.not.match(/^-/m);
    const each = (name: string): number =>
      (after[name] - before[name]) / (countOf(line, size) * MEASURED_BATCHES);
    const commits = (after.commits - before.commits) / MEASURED_BATCHES;
    return { allocated: each('allocated'), logged: each('logged'), sent: each('sent'), commits };
  }

  return Object.fromEntries(Object.keys(rows).map((line) => [line, costsOf(line)]));
}

for (const { title, size, rows } of OWNERS)
  describe(title, () => {
    let passes: ReturnType<typeof measure>[];

    before(() => {
      setFlagsFromString('--no-turbofan --no-maglev');
      const allocated = watchHeap();
      passes = [measure(rows, size, allocated), measure(rows, size, allocated)];
    });

    for (const [line, figures] of Object.entries(rows))
      it(line, () => {
        const found = passes.map((pass) => pass[line]);
        for (const { commits } of found)
          expect(commits, 'commits of a batch').to.equal(figures.logged > 0 ? 3 : 0);
        for (const [name, margin] of Object.entries(MARGINS))
          expect(Math.min(...found.map((one) => one[name])), name).to.be.at.most(figures[name] * margin);
      });
  });

const RING_BATCH = 16;
const RING_WARMING_COMMANDS = 1_152;
const RING_MEASURED_COMMANDS = 384;
const REST_MS = 1_000;

/** Stands for a second in which the slaves are in use, but get no command. Its figures are for each slave. */
const UPKEEP = 'upkeep';

/** `forwarded` is bytes from the gateway to the slaves, `frames` are between slaves, and `commits` are of the WAL. */
type RingCosts = Costs & Readonly<Record<'forwarded' | 'frames' | 'commits', number>>;

const RING_MARGINS: RingCosts = { ...MARGINS, forwarded: 1.02, frames: 1.02, commits: 1.02 };

/**
 * A row has `allocated`, `logged`, `sent`, `forwarded`, `frames` and `commits`, in the order of `RING_MARGINS`. With more
 * partitions, fewer writes share a log entry.
 */
const RINGS: readonly {
  slaves: number;
  partitions: number;
  database?: number;
  /** Without order, a pipeline's commands go as those of separate clients do. */
  isOrdered?: true;
  /** The commands that come at a time, unless those are 16 for each slave. */
  pipeline?: number;
  rows: Record<string, readonly number[]>;
}[] = [
  {
    slaves: 3,
    partitions: 256,
    rows: {
      'SET key:# VALUE': [21_324, 296, 181, 107, 0.125, 0.0625],
      'GET key:#': [3_413, 0, 0, 36, 0, 0],
      [UPKEEP]: [4_379_920, 0, 16_844, 0, 44, 0],
      'SET key:# VALUE EX 100': [24_807, 298, 182, 124, 0.125, 0.0625],
      'INCR counter:#': [23_874, 208, 137, 41, 0.125, 0.0625],
      'HSET hash:# field VALUE': [26_125, 342, 204, 120, 0.125, 0.0625],
    },
  },
  {
    slaves: 3,
    partitions: 16,
    rows: {
      'SET key:# VALUE': [13_608, 225, 125, 107, 0.125, 0.0625],
      [UPKEEP]: [1_000_392, 0, 16_844, 0, 44, 0],
    },
  },
  {
    slaves: 3,
    partitions: 16,
    database: 1,
    rows: {
      'SET key:# VALUE': [15_223, 229, 127, 134, 0.125, 0.0625],
      'GET key:#': [3_283, 0, 0, 63, 0, 0],
    },
  },
  {
    slaves: 12,
    partitions: 256,
    rows: {
      'SET key:# VALUE': [18_442, 253, 151, 107, 0.125, 0.0625],
      'GET key:#': [2_957, 0, 0, 36, 0, 0],
      [UPKEEP]: [2_300_291, 0, 33_184, 0, 64, 0],
    },
  },
  {
    slaves: 3,
    partitions: 16,
    isOrdered: true,
    rows: {
      'SET key:# VALUE': [32_500, 497, 393, 117, 0.417, 0.1875],
      'GET key:#': [6_500, 0, 0, 42, 0, 0],
      'SET {tag}:# VALUE': [9_400, 191, 97, 109, 0.042, 0.042],
      'MSET key:# VALUE key:# VALUE': [49_500, 878, 675, 253, 0.417, 0.203],
    },
  },
  {
    slaves: 3,
    partitions: 16,
    isOrdered: true,
    pipeline: PIPELINE,
    rows: {
      'SET key:# VALUE': [66_854, 630, 530, 120, 1.25, 0.641],
      'HSET hash:# field VALUE': [68_933, 668, 563, 133, 1.25, 0.657],
      'HGET hash:# field': [15_624, 0, 0, 64, 0, 0],
      [MULTI_OF_FOUR]: [573_133, 2_778, 2_477, 382, 14.625, 10.25],
    },
  },
];

/** Of each command, on a new ring. */
function measureRing(
  { slaves, partitions, database = 0, isOrdered, pipeline, rows }: (typeof RINGS)[number],
  allocated: () => number,
) {
  const [ring, random] = [
    new CountedRing(slaves, partitions, isOrdered ? 'connection' : 'partition'),
    prng(1),
  ];
  const number = (): string => `${below(random, 1_000)}`.padStart(12, '0');
  expect(ring.run(encodeCommand(['SELECT', `${database}`])).join('')).to.equal('+OK\r\n');

  function during(work: () => void, count: number): RingCosts {
    const before = { ...ring.sums, allocated: allocated() };
    work();
    const after = { ...ring.sums, allocated: allocated() };
    return Object.fromEntries(Object.keys(after).map((name) => [name, (after[name] - before[name]) / count]));
  }

  function costsOf(line: string): RingCosts {
    const size = RING_BATCH * slaves;
    const batch = (): Buffer => batchOf(line, pipeline ?? size, number);
    for (let done = 0; done < RING_WARMING_COMMANDS; done += size) ring.run(batch());
    const batches = Array.from({ length: RING_MEASURED_COMMANDS / size }, batch);
    const replies: Buffer[] = [];
    const count = batches.length * countOf(line, pipeline ?? size);
    const costs = during(() => replies.push(...batches.flatMap((one) => ring.run(one))), count);
    expect(replies, line).to.have.lengthOf(count * line.split(', ').length);
    expect(replies.join(''), line).not.to.match(/^-/m);
    return costs;
  }

  function upkeep(): RingCosts {
    ring.rest(REST_MS);
    return during(() => ring.rest(REST_MS), slaves);
  }

  return Object.fromEntries(
    Object.keys(rows).map((line) => [line, line === UPKEEP ? upkeep() : costsOf(line)]),
  );
}

for (const ring of RINGS)
  describe(`what a command costs at the gateway of ${ring.slaves} slaves and ${ring.partitions} partitions, in database ${ring.database ?? 0}${ring.isOrdered ? ', in order' : ''}${ring.pipeline ? `, in a pipeline of ${ring.pipeline}` : ''}`, () => {
    let passes: ReturnType<typeof measureRing>[];

    before(() => {
      setFlagsFromString('--no-turbofan --no-maglev');
      const allocated = watchHeap();
      passes = [measureRing(ring, allocated), measureRing(ring, allocated)];
    });

    for (const [line, figures] of Object.entries(ring.rows))
      it(line, () => {
        for (const [place, [name, margin]] of Object.entries(RING_MARGINS).entries())
          expect(Math.min(...passes.map((pass) => pass[line][name])), name).to.be.at.most(
            figures[place] * margin,
          );
      });
  });
