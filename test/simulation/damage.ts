/** What faults of slaves and of coordination servers have in common: it ends by itself. */
import type { Cluster } from './cluster.ts';
import type { CoordinationProcess } from './coordination.ts';
import type { SlaveProcess } from './slave.ts';
import type { Word } from './traps.ts';

/** How long a process that starves stands still, and how long it then runs. */
const STANDING_MS = { least: 20, most: 400 };
const RUNNING_MS = { least: 1, most: 20 };

/** So many times a slave loses the processor again in the middle of its next command, with the rest still to do. */
const AMID_PERCENT = 25;

/** Again and again until then; what starts meanwhile fares no better. */
export function standStill(
  cluster: Cluster,
  machine: CoordinationProcess | SlaveProcess,
  until: number,
): void {
  const { world } = cluster;
  if (cluster.isAtPeace || world.now >= until) return;
  const ms = world.between(STANDING_MS.least, STANDING_MS.most);
  machine.process.pause(ms);
  if ('stall' in machine && world.chance(AMID_PERCENT))
    machine.stall = { within: world.pick(['command', 'answer']), ms };
  world.in(ms + world.between(RUNNING_MS.least, RUNNING_MS.most), () => standStill(cluster, machine, until));
}

/** It is down, and comes back. */
export function crashServer(cluster: Cluster, server: CoordinationProcess, ms: number): void {
  cluster.crashServer(server);
  cluster.world.in(ms, () => cluster.startServer(server));
}

/** How long a machine goes on when its disk has stopped: what was said arrives, and is answered. */
export const LAST_MOMENTS_MS = 12;

/** It loses its power just behind a message, if it says that before this time is over, and comes back soon. */
export function crashServerBehind(
  cluster: Cluster,
  server: CoordinationProcess,
  { word, ms }: { readonly word: Word; readonly ms: number },
): void {
  const { world, coverage, traps } = cluster;
  const spring = (): void => {
    server.isHeld = true;
    coverage.coordinationCrashesBehindAWord += 1;
    world.in(world.between(2, LAST_MOMENTS_MS), () => {
      if (server.isHeld) crashServer(cluster, server, world.between(20, 500));
    });
  };
  traps.arm(server.name, { word, until: world.now + ms, spring });
}

/** What the first of each pair sends does not reach the second. */
export function cutFor(cluster: Cluster, ms: number, ...pairs: readonly (readonly [string, string])[]): void {
  for (const [from, to] of pairs) cluster.cuts.make(from, to);
  cluster.world.in(ms, () => {
    for (const [from, to] of pairs) cluster.cuts.mend(from, to);
    cluster.peers.connect();
  });
}
