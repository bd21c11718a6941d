/**
 * What the dashboard costs the coordination server: 200 slaves and 4,096 partitions by default.
 * The aim: 1 % of a processor.
 *
 *   npm run bench -- watching [--slaves 200] [--partitions 4096] [--replicas 3] [--seconds 10] [--rounds 3]
 *
 * The real coordinator, with slaves that exist only by name. Each reports another number of keys twice a second, and a
 * heartbeat window closes every 600 ms. The processor time of this process is measured in turns: without a dashboard,
 * with its recording, and with a page that is open.
 */
import { spawn } from 'node:child_process';
import { parseArgs } from 'node:util';

import { Latencies } from '../../src/common/latencies.ts';
import { LiveFeed } from '../../src/coordination/io/web/live-feed.ts';
import { serveHttp } from '../../src/coordination/io/web/server.ts';
import { pause } from '../support/processes/program.ts';
import { PlannedCluster, slaveNames } from './planned-cluster.ts';
import { machineFacts, progress, publish, spreadOf, table } from './report.ts';

const { values } = parseArgs({
  options: {
    slaves: { type: 'string', default: '200' },
    partitions: { type: 'string', default: '4096' },
    replicas: { type: 'string', default: '3' },
    seconds: { type: 'string', default: '10' },
    rounds: { type: 'string', default: '3' },
  },
});

const [REPORT_MS, WINDOW_MS] = [500, 600];
const HEARTBEATS = 3;
const HOST = '127.0.0.1';

const names = slaveNames(Number(values.slaves), 1);
const cluster = new PlannedCluster({
  slaves: names,
  partitions: Number(values.partitions),
  replicas: Number(values.replicas),
});

let keys = 0;
const reporting = setInterval(() => {
  keys += 1;
  for (const name of names) cluster.report(name, keys);
}, REPORT_MS);
const beating = setInterval(() => cluster.closeWindow(HEARTBEATS), WINDOW_MS);

/** In percent of one processor. */
async function loadOf(): Promise<number> {
  const [began, before] = [performance.now(), process.cpuUsage()];
  await pause(1_000 * Number(values.seconds));
  const { user, system } = process.cpuUsage(before);
  return (user + system) / 10 / (performance.now() - began);
}

async function withLive(isOpen: boolean): Promise<number> {
  const latencies = new Latencies();
  const live = new LiveFeed({
    state: () => cluster.state,
    peerPort: 0,
    latencies: () => latencies,
    journal: () => '',
  });
  live.begin();
  const server = await serveHttp({
    host: HOST,
    port: 0,
    names: [],
    pages: new Map([['/live', live.stream]]),
  });
  const page = isOpen
    ? spawn('curl', ['-sN', `http://${HOST}:${server.port}/live`], { stdio: 'ignore' })
    : undefined;
  // The whole picture is sent once.
  await pause(1_000);
  const load = await loadOf();
  page?.kill();
  live.rest();
  await server.close();
  return load;
}

const loads: Readonly<Record<string, number[]>> = {
  'no dashboard': [],
  'nobody watches': [],
  'a page is open': [],
};
for (let round = 0; round < Number(values.rounds); round += 1) {
  loads['no dashboard']?.push(await loadOf());
  loads['nobody watches']?.push(await withLive(false));
  loads['a page is open']?.push(await withLive(true));
  progress(
    Object.entries(loads)
      .map(([name, all]) => `${name} ${all.at(-1)?.toFixed(2) ?? ''} %`)
      .join(', '),
  );
}
clearInterval(reporting);
clearInterval(beating);

const base = spreadOf(loads['no dashboard'] ?? []).median;
publish({
  name: 'watching',
  title: 'What the dashboard costs the coordination server',
  facts: {
    ...machineFacts(),
    cluster: `${values.slaves} slaves, ${values.partitions} partitions, ${values.replicas} copies`,
  },
  text: table([
    ['percent of a processor', 'in all', 'for the dashboard'],
    ...Object.entries(loads).map(([name, all]) => {
      const { median } = spreadOf(all);
      return [name, median.toFixed(2), (median - base).toFixed(2)];
    }),
  ]),
  data: loads,
});
