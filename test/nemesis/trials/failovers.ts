/** Giving a machine a role as an operator would: by restarting the one that has it. */
import type { Server } from '../server.ts';
import type { Machines } from './machines.ts';

/** `master`, `leader`: and not the other. `both`: master and leader. `follower`: neither. */
export const ROLES = ['master', 'leader', 'follower', 'both'] as const;

export type Role = (typeof ROLES)[number];

/** In a ring, the master is the owner of this key. */
const ANY_KEY = 'key';

/** Who takes over may be a matter of chance. */
const TRIES_MAX = 10;

async function restart(machines: Machines, server: Server): Promise<void> {
  await machines.stop(server);
  machines.start([server]);
  await machines.untilSafe();
}

async function makeMaster(machines: Machines, wanted: Server): Promise<void> {
  for (let tries = 0; tries < TRIES_MAX; tries += 1) {
    const [master, next] = await machines.membersOf(ANY_KEY);
    if (master === wanted) return;
    // Where the same two take turns, the third is killed, so that it is behind when the master goes.
    if (tries >= 2 && next !== undefined && next !== wanted) await machines.kill([next]);
    await machines.stop(master);
    machines.start();
    await machines.untilSafe();
  }
  throw new Error(`${wanted.id} is not master after ${TRIES_MAX} failovers`);
}

/** Looks while this machine answers for as many keys as it can. A ring gives keys back, so there it looks while each other is away. */
export async function withMaster(
  machines: Machines,
  wanted: Server,
  look: () => Promise<void>,
): Promise<void> {
  if (!machines.isRing) return makeMaster(machines, wanted).then(look);
  for (const other of machines.othersThan(wanted)) {
    await machines.kill([other]);
    await look();
    machines.start([other]);
    await machines.untilSafe();
  }
}

/** In a ring every machine is a master, so only leadership tells them apart. */
export async function machineIn(machines: Machines, role: Role): Promise<Server> {
  for (let tries = 0; tries < TRIES_MAX; tries += 1) {
    const [master] = await machines.membersOf(ANY_KEY);
    const status = await machines.statusAt(master);
    const leader = status && machines.leaderIn(status);
    if (leader === undefined) throw new Error(`${master.id} names no leader`);
    const [follower] = machines.othersThan(master, leader);
    if (role === 'follower') return follower;
    if (machines.isRing) return role === 'master' ? follower : leader;
    if ((master === leader) === (role === 'both')) return role === 'leader' ? leader : master;
    await (role === 'both' ? makeMaster(machines, leader) : restart(machines, master));
  }
  throw new Error(`no machine is ${role} after ${TRIES_MAX} restarts`);
}
