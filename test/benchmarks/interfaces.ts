/**
 * The time that the library, the tools, the archive, a start, healing and the dashboard take, at a usual size and at ten
 * times it, beside ioredis or what Redis has for the same job.
 *
 *   npm run bench -- interfaces [--only 'restore|move'] [--shape server] [--keys 5000 --keys 50000] [--seed 1]
 *
 * `server` is one `piazza-server`, `machines` three of them, and `ring` a gateway with three slaves. Each shape and size has
 * new servers. A work runs once, and its time includes the start of its program.
 */
import { parseArgs } from 'node:util';

import { DASHBOARD } from './interfaces/dashboard.ts';
import { commandsOf } from './interfaces/data.ts';
import { LIBRARY } from './interfaces/library.ts';
import { Scene, type Source, type Times } from './interfaces/scene.ts';
import { redisCli, SHAPES, startPeer } from './interfaces/stores.ts';
import { RECOVERIES, TRANSFERS } from './interfaces/transfers.ts';
import { machineFacts, progress, publish, table } from './report.ts';

const { values } = parseArgs({
  options: {
    only: { type: 'string', default: '' },
    shape: { type: 'string', multiple: true, default: ['server', 'ring'] },
    keys: { type: 'string', multiple: true, default: ['5000', '50000'] },
    seed: { type: 'string', default: '1' },
  },
});

interface Row {
  readonly name: string;
  readonly shape: string;
  readonly peerName: string | undefined;
  /** For each size. */
  readonly runs: { readonly own: Times; readonly peer: Times | undefined }[];
}

const works = [...LIBRARY, ...TRANSFERS, ...DASHBOARD, ...RECOVERIES].filter(({ name }) =>
  new RegExp(values.only).test(name),
);
const rows: Row[] = works.flatMap(({ name, peer }) =>
  values.shape.map((shape) => ({ name, shape, peerName: peer?.name, runs: [] })),
);

const secondsOf = (ms: number): string => (ms / 1_000).toFixed(2);
const processorMsOf = ({ clientMs, serversMs }: Times): number => clientMs + serversMs;

const timesText = (times: Times | undefined): string =>
  times === undefined
    ? ''
    : `${secondsOf(times.wallMs)} (${secondsOf(times.clientMs)} + ${secondsOf(times.serversMs)})`;

async function measure(shape: string, source: Source): Promise<void> {
  const scene = new Scene(await SHAPES[shape](), source);
  try {
    for (const work of works) {
      const own = await work.run(scene);
      if (own === undefined) continue;
      const peer = await work.peer?.run(scene);
      rows.find((row) => row.name === work.name && row.shape === shape).runs.push({ own, peer });
      progress([work.name, shape, source.keys, timesText(own), timesText(peer)].join('  '));
    }
  } finally {
    await scene.end();
  }
}

function cellsOf({ name, shape, peerName = '', runs }: Row): readonly string[] {
  const [first, last] = [runs[0], runs.at(-1)];
  const growth = [(times: Times): number => times.wallMs, processorMsOf].map((msOf) =>
    (msOf(last.own) / msOf(first.own)).toFixed(1),
  );
  const sizes = runs.map(({ own }) => timesText(own));
  return [name, shape, ...sizes, `${growth[0]} (${growth[1]})`, peerName, timesText(last.peer)];
}

const facts = { ...machineFacts(), seed: values.seed };
for (const keys of values.keys.map(Number)) {
  const commands = Buffer.concat([...commandsOf(keys, Number(values.seed))]);
  const redis = await startPeer();
  try {
    await redisCli(redis, ['--pipe'], commands);
    for (const shape of values.shape) await measure(shape, { redis, keys, commands });
  } finally {
    redis.end();
  }
}
const measured = rows.filter(({ runs }) => runs.length > 0);
const head = [
  'work',
  'shape',
  ...values.keys.map((keys) => `${keys} keys`),
  'growth',
  'peer',
  'at the last size',
];
const legend =
  "Seconds of wall time, and in brackets of processor time: the client's and Redis' + Piazza's servers'.";
const text = `${legend}\n\n${table([head, ...measured.map(cellsOf)])}`;
publish({ name: 'interfaces', title: 'The other interfaces', facts, text, data: measured });
