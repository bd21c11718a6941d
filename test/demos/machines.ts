/**
 * Machines that die: three machines with a coordination server and a slave each, which are killed in turn while clients count.
 *
 *   npm run demo -- machines [--kills 20] [--counters 100] [--silently]
 *
 *     10.0.0.1  leads ── killed ──► 10.0.0.2 leads ── killed ──► 10.0.0.3 leads …
 *
 * Three clients count, each through the gateway of one machine, and a fourth one through any. Every reply must be the
 * next number. It prints after how many seconds every counter of the other two gateways had been raised again. With
 * --silently a machine vanishes with its network: no connection is closed. It needs Linux and root, for network
 * namespaces of its own.
 */
import { setTimeout as pause } from 'node:timers/promises';
import { parseArgs } from 'node:util';

import { noMachinesReason, type Typed } from '../support/processes/machines.ts';
import { readmeLines } from '../support/readme.ts';
import { MACHINES, type MachineName, ThreeMachines } from '../support/processes/three-machines.ts';

const { values } = parseArgs({
  options: {
    kills: { type: 'string', default: '20' },
    counters: { type: 'string', default: '100' },
    silently: { type: 'boolean', default: false },
  },
});

const QUIET_MS = 1_000;

const median = (figures: readonly number[]): number =>
  [...figures].sort((a, b) => a - b)[Math.floor(figures.length / 2)] ?? 0;

/** After how many milliseconds all counters of this client had been raised by commands sent after `since`. */
async function whenRaised(client: Typed, since: number): Promise<number> {
  for (;;) {
    for (const line of client.said.slice(-100_000).split('\n')) {
      const [at = 0, oldest = 0] = line.split(' ').map(Number);
      if (oldest > since) return at - since;
    }
    if (Date.now() > since + 60_000) throw new Error(`no counts after a minute: ${client.said.slice(-500)}`);
    await pause(20);
  }
}

type Clients = Readonly<Record<MachineName, Typed>>;

async function kill(cluster: ThreeMachines, machine: MachineName, clients: Clients): Promise<number> {
  await cluster.machines.kill(machine, values.silently);
  const since = Date.now();
  const others = MACHINES.filter((one) => one !== machine);
  const ms = Math.max(...(await Promise.all(others.map((one) => whenRaised(clients[one], since)))));
  const [other = machine] = others;
  await cluster.machines.plugIn(machine);
  cluster.start(machine);
  await cluster.reach('healthy again', other, ({ state, slaves, journal }) => {
    const areAlive = slaves.filter((slave) => slave.state === 'alive').length === MACHINES.length;
    return state === 'healthy' && areAlive && journal?.keepers.length === MACHINES.length;
  });
  return ms;
}

async function main(): Promise<void> {
  const cluster = await ThreeMachines.open(readmeLines());
  try {
    for (const machine of MACHINES) cluster.start(machine);
    await cluster.reach('healthy', 'one', ({ state, slaves, journal }) => {
      return state === 'healthy' && slaves.length === 3 && journal?.keepers.length === 3;
    });
    const count = (gateways: readonly MachineName[]): Typed =>
      cluster.count(Number(values.counters), gateways);
    const clients = { one: count(['one']), two: count(['two']), three: count(['three']) };
    const all = [...Object.values(clients), count(MACHINES)];
    const times: number[] = [];
    for (let kills = 0; kills < Number(values.kills); kills += 1) {
      await pause(QUIET_MS);
      const machine = MACHINES[kills % MACHINES.length] ?? 'one';
      const ms = await kill(cluster, machine, clients);
      times.push(ms);
      console.log(`${machine} was killed: every counter was raised again after ${(ms / 1_000).toFixed(2)} s`);
    }
    await cluster.stopCounting();
    await Promise.all(all.map(({ ended }) => ended));
    for (const { said } of all) console.log(said.trim().split('\n').at(-1));
    const areExact = all.every(({ said }) => /^exact/m.test(said));
    console.log(
      `median ${(median(times) / 1_000).toFixed(2)} s, longest ${(Math.max(...times) / 1_000).toFixed(2)} s`,
    );
    if (!areExact) process.exitCode = 1;
  } catch (error) {
    console.log(cluster.story);
    throw error;
  } finally {
    await cluster.close();
  }
}

const whyNot = noMachinesReason();
if (whyNot === undefined) await main();
else console.log(`not here: ${whyNot}`);
