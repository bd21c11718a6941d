/** Where each server of the cluster under attack runs, and with which options. */
import { randomBytes } from 'node:crypto';
import { mkdirSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';

import { freePort } from '../support/processes/free-port.ts';
import { bootedAs } from './boots.ts';
import type { Disk } from './disk.ts';
import { SCRUB_INTERVAL_MS } from './faults/damage.ts';
import { delayableFlushes, prepareFlushes } from './flushes.ts';
import { hostNameOf } from './name-service.ts';
import type { Network } from './network.ts';
import type { RunPlan } from './plan.ts';
import { scrubOptionsOf } from './scrub.ts';
import type { ServerSpec } from './server.ts';

export interface ServersPlan extends Pick<
  RunPlan,
  'program' | 'partitions' | 'replicas' | 'replication' | 'durability' | 'maxmemory'
> {
  readonly dir: string;
  readonly coordination: readonly string[];
  /** Or the machines of `piazza-server`. */
  readonly slaves: readonly string[];
  /** A network of their own; else all servers are on the loopback. */
  readonly hasNetwork: boolean;
  /** They know each other by name, and listen on every address, since theirs may change. */
  readonly hasNames?: boolean;
  /** What some faults take (`flushes.ts`, `scrub.ts`). */
  readonly hasSlowFlushes: boolean;
  readonly isScrubbedOften: boolean;
}

/** Whether slaves must notice that their power was lost. Without a network there is no room either, in which alone it can be. */
export const hasBoots = ({ durability, hasNetwork }: ServersPlan): boolean =>
  durability === 'os' && hasNetwork;

interface Ports {
  readonly port: number;
  readonly peerPort: number;
}

const LOOPBACK = '127.0.0.1';
const EVERY_ADDRESS = '0.0.0.0';

/** On an address of its own everybody has the same ports. */
const OWN_PORTS: Ports = { port: 7_000, peerPort: 17_000 };

/** Of `piazza-server`. The others follow from the first, so each machine has an address of its own, on the loopback too. */
const MACHINE_PORTS = { port: 1_379, readPort: 11_381 };

type Place = Pick<ServerSpec, 'id' | 'program' | 'host' | 'port' | 'readPort' | 'options'>;

export async function specsOf(
  plan: ServersPlan,
  network: Network | undefined,
  disks: ReadonlyMap<string, Disk>,
): Promise<readonly ServerSpec[]> {
  const logs = join(plan.dir, 'logs');
  mkdirSync(logs, { recursive: true });
  const secret = join(plan.dir, 'secret');
  writeFileSync(secret, randomBytes(32).toString('hex'), { mode: 0o600 });
  const places =
    plan.program === 'piazza-server' ? machinesOf(plan, network) : await serversOf(plan, network);
  if (plan.hasSlowFlushes) await prepareFlushes(plan.dir);
  const scrubs = new Map<ServerSpec['program'], readonly string[]>();
  for (const program of new Set(plan.isScrubbedOften ? places.map((place) => place.program) : []))
    scrubs.set(program, await scrubOptionsOf(program, SCRUB_INTERVAL_MS));
  return places.map(({ options, ...place }) => ({
    ...place,
    ...(plan.hasSlowFlushes && { environment: delayableFlushes(plan.dir, place.id) }),
    dir: disks.get(place.id)?.dir ?? join(plan.dir, place.id),
    logFile: join(logs, `${place.id}.log`),
    prefix: [
      ...(network?.prefixOf(place.id) ?? []),
      ...(hasBoots(plan) && plan.slaves.includes(place.id) ? bootedAs(plan.dir, place.id) : []),
    ],
    // Its clients come from another machine, without a password.
    options: [
      '--port',
      `${place.port}`,
      '--secret-file',
      secret,
      '--protected-mode',
      'no',
      ...options,
      ...(scrubs.get(place.program) ?? []),
    ],
  }));
}

const shapeOf = ({ replicas, replication, partitions, maxmemory }: ServersPlan): readonly string[] => [
  '--replicas',
  `${replicas}`,
  '--replication',
  replication,
  '--partitions',
  `${partitions}`,
  // The judge expects that the clients' failing scripts leave nothing.
  '--script-errors',
  'undo',
  ...(maxmemory === undefined ? [] : ['--maxmemory', maxmemory, '--maxmemory-policy', 'volatile-lru']),
];

function machinesOf(plan: ServersPlan, network: Network | undefined): readonly Place[] {
  const hostOf = (id: string): string =>
    network?.addressOf(id) ?? `127.255.${process.pid % 256}.${1 + plan.slaves.indexOf(id)}`;
  const servers = ['--servers', plan.slaves.map(plan.hasNames ? hostNameOf : hostOf).join(',')];
  const bindOf = (id: string): string => (plan.hasNames ? EVERY_ADDRESS : hostOf(id));
  return plan.slaves.map((id) => ({
    id,
    program: 'piazza-server',
    host: hostOf(id),
    ...MACHINE_PORTS,
    options: ['--bind', bindOf(id), ...servers, ...shapeOf(plan), '--durability', plan.durability],
  }));
}

async function serversOf(plan: ServersPlan, network: Network | undefined): Promise<readonly Place[]> {
  const ports = new Map<string, Ports>();
  for (const id of [...plan.coordination, ...plan.slaves])
    ports.set(id, network === undefined ? { port: await freePort(), peerPort: await freePort() } : OWN_PORTS);
  const portsOf = (id: string): Ports => ports.get(id) ?? OWN_PORTS;
  const hostOf = (id: string): string => network?.addressOf(id) ?? LOOPBACK;
  const knownAs = plan.hasNames ? hostNameOf : hostOf;
  const hostOptionsOf = (id: string): readonly string[] =>
    plan.hasNames ? ['--host', EVERY_ADDRESS, '--advertise', hostNameOf(id)] : ['--host', hostOf(id)];
  const all = plan.coordination.flatMap((id) => ['--coordination', `${knownAs(id)}:${portsOf(id).peerPort}`]);
  const place = (program: ServerSpec['program'], id: string, options: readonly string[]): Place => {
    const { port, peerPort } = portsOf(id);
    return {
      id,
      program,
      port,
      readPort: port,
      host: hostOf(id),
      options: [...hostOptionsOf(id), '--peer-port', `${peerPort}`, ...options],
    };
  };
  const chosen = ['--read-port', '0', '--node-port', '0'];
  // One that is alone needs to know of nobody.
  const others = plan.coordination.length > 1 ? all : [];
  return [
    ...plan.coordination.map((id) =>
      place('coordination-server', id, ['--http-port', '0', ...shapeOf(plan), ...others]),
    ),
    ...plan.slaves.map((id) =>
      place('slave-server', id, ['--id', id, ...all, ...chosen, '--durability', plan.durability]),
    ),
  ];
}
