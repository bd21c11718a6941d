/** What can be the matter with the disk or the network of a machine that goes on running. */
import type { Fault, Heal, World } from './fault.ts';
import { delayFlushes, HANGS_MS } from './flushes.ts';
import type { Rule } from './network.ts';

type SicknessesDeps = Pick<World, 'dir' | 'disks' | 'network' | 'servers'>;

export interface Sickness {
  readonly takes: NonNullable<Fault['takes']>;
  strike(world: SicknessesDeps, id: string): Heal | Promise<Heal>;
}

const NEARLY_FULL_BYTES = 20_000_000;
const LOST_SHARE = 0.3;
const PACKET_BYTES_MAX = 1_400;

const flushing = (ms: number): Sickness => ({
  takes: 'flushes',
  strike: ({ dir }, id) => delayFlushes(dir, id, ms),
});

const leaving = (bytes: number): Sickness => ({
  takes: 'small-disk',
  strike: ({ disks }, id) => {
    const disk = disks.get(id);
    if (disk === undefined || disk.kind === 'plain') throw new Error(`${id} has no disk of its own`);
    return disk.fill(bytes);
  },
});

/** Only between servers: what a machine says to itself passes no cable, and its clients are not measured. */
const dropping = (ways: readonly ('in' | 'out')[], which: Omit<Rule, 'at' | 'from'> = {}): Sickness => ({
  takes: 'network',
  strike: ({ network, servers }, id) => {
    if (network === undefined) throw new Error('the servers have no network of their own');
    const others = servers.map((server) => server.id).filter((other) => other !== id);
    return network.drop([
      ...(ways.includes('in') ? [{ at: id, from: others, ...which }] : []),
      ...(ways.includes('out') ? others.map((at) => ({ at, from: [id], ...which })) : []),
    ]);
  },
});

export const sicknesses = {
  'fsync-200ms': flushing(200),
  'fsync-5s': flushing(5_000),
  'fsync-hangs': flushing(HANGS_MS),
  'nearly-full': leaving(NEARLY_FULL_BYTES),
  full: leaving(0),
  'loss-in': dropping(['in'], { share: LOST_SHARE }),
  'loss-out': dropping(['out'], { share: LOST_SHARE }),
  'hears-nobody': dropping(['in']),
  unheard: dropping(['out']),
  'large-packets': dropping(['in', 'out'], { aboveBytes: PACKET_BYTES_MAX }),
  'no-udp': dropping(['in'], { protocol: 'udp' }),
} as const satisfies Record<string, Sickness>;

export type SicknessName = keyof typeof sicknesses;

export const SICKNESS_NAMES = Object.keys(sicknesses) as readonly SicknessName[]; // They are its keys.
