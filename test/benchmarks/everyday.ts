/**
 * What a user measures at the port that he was given: plain commands and a queue, beside peers or an earlier commit.
 *
 *   npm run bench -- everyday [--shape single|server|ring]… [--replicas 3] [--partitions 256] [--secret] [--beside NAME]…
 *                             [--core] [--rounds 5] [--seconds 1] [--warming-seconds 15] [--only 'GET|Bull']
 *
 *     single   one `piazza-server`
 *     server   three `piazza-server`, at the master
 *     ring     the gateway of `npm start`, with two replicas, and its build's default partitions unless they are given
 *
 *     valkey                Valkey with `appendfsync always`, and a replica for which no write waits; the default for `server`
 *     valkey-cluster        three such masters with a replica each; with the next two, the default for `ring`
 *     valkey-cluster-wait   the same; clients send `WAIT 1` after each round trip that writes
 *     etcd                  three nodes, from the PATH or ETCD_SERVER; only `SET` and `GET`
 *     otherwise             a commit, or a folder of built programs
 *
 * `--core` takes the works of `core-works.ts` instead, and needs a C compiler. `--secret` encrypts the links between servers.
 *
 * The keys are written once, and the contenders are warmed up. Then they take turns in each work, and a round reads before it
 * writes. Figures are medians of the rounds, and a ratio is taken within a round. µs: the processor time of all servers for one
 * command or job. The mean is the geometric one of the commands that both contenders can do.
 */
import { parseArgs } from 'node:util';

import { CORE_WORKS } from './core-works.ts';
import { WorkRunner } from './everyday-runner.ts';
import { type Side, usualPeersOf, withSides } from './everyday-sides.ts';
import { worksMatching } from './everyday-works.ts';
import { machineFacts, progress, publish } from './report.ts';
import { untilAtRest, untilCheckpointed } from './rest.ts';
import { type Row, textOf } from './results.ts';
import { WARMING_OPTION } from './warming.ts';

const { values } = parseArgs({
  options: {
    shape: { type: 'string', multiple: true, default: ['server', 'ring'] },
    replicas: { type: 'string', default: '3' },
    partitions: { type: 'string' },
    secret: { type: 'boolean', default: false },
    core: { type: 'boolean', default: false },
    beside: { type: 'string', multiple: true },
    rounds: { type: 'string', default: '5' },
    seconds: { type: 'string', default: '1' },
    only: { type: 'string', default: '' },
    ...WARMING_OPTION,
  },
});

const works = worksMatching(values.only, values.core ? CORE_WORKS : undefined);
if (works.length === 0) throw new Error(`no work matches "${values.only}"`);

/** Reads wait for the checkpoints of the filling, and later for those of the round before. */
const mustWaitBefore = (round: number): boolean =>
  works.some(({ isRead }) => isRead) && (round === 0 || works.some(({ isRead }) => !isRead));

async function measure(sides: readonly Side[]): Promise<readonly Row[]> {
  const runners = sides.map((side) => new WorkRunner(side));
  for (const [at, runner] of runners.entries()) {
    progress(`warming up ${sides[at].name}`);
    await runner.prepare(works, values['warming-seconds']);
  }
  const rows = works.map((work) => ({ work, results: sides.map(() => ({ rounds: [] })) }));
  for (let round = 0; round < Number(values.rounds); round += 1) {
    progress(`round ${round + 1}`);
    if (mustWaitBefore(round)) await untilCheckpointed(sides);
    const order = sides.map((_, place) => (place + round) % sides.length);
    for (const { work, results } of rows)
      for (const at of order.filter((one) => work.isPossibleAt(sides[one]))) {
        await untilAtRest(sides);
        results[at].rounds.push(await runners[at].run(work, 1_000 * Number(values.seconds)));
      }
  }
  return rows;
}

const factOf = ({ partitions, client }: Side): string =>
  `${partitions === undefined ? '' : `${partitions} partitions, `}driven by ${client.name}`;

const facts = {
  ...machineFacts(),
  rounds: `${values.rounds} of ${values.seconds} s, after ${values['warming-seconds']} s of warming`,
  secret: values.secret ? 'at every shape' : 'only at a ring',
};
const data: Record<string, { beside: readonly string[]; rows: readonly Row[] }> = {};
for (const shape of values.shape) {
  const beside = values.beside ?? usualPeersOf(shape);
  const layout = {
    replicas: Number(values.replicas),
    partitions: values.partitions,
    hasSecret: values.secret,
  };
  await withSides({ shape, beside, needsRoundTrips: values.core, ...layout }, async (sides) => {
    for (const side of sides) facts[`${shape}, ${side.name}`] = factOf(side);
    data[shape] = { beside, rows: await measure(sides) };
  });
}
const sections = Object.entries(data).map(([shape, { beside, rows }]) => textOf(rows, beside, `${shape}, `));
publish({
  name: values.core ? 'everyday-core' : 'everyday',
  title: 'Everyday work',
  facts,
  text: sections.join('\n\n'),
  data,
});
