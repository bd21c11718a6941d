/** etcd as a peer of the ring: three nodes. A write is answered when two have flushed it. */
import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';

import { HOST } from '../support/processes/cluster-processes.ts';
import { freePort } from '../support/processes/free-port.ts';
import { until } from '../support/processes/program.ts';
import { hasTool } from '../support/processes/tools.ts';
import { inBackground } from './background.ts';
import type { Contender } from './everyday-contenders.ts';

const NAMES = ['first', 'second', 'third'];

interface Member {
  readonly name: string;
  readonly port: number;
  readonly peerPort: number;
}

const urlOf = (port: number): string => `http://${HOST}:${port}`;

const optionsOf = (
  { name, port, peerPort }: Member,
  all: readonly Member[],
  dir: string,
): readonly string[] => [
  `--name=${name}`,
  `--data-dir=${join(dir, name)}`,
  `--listen-client-urls=${urlOf(port)}`,
  `--advertise-client-urls=${urlOf(port)}`,
  `--listen-peer-urls=${urlOf(peerPort)}`,
  `--initial-advertise-peer-urls=${urlOf(peerPort)}`,
  `--initial-cluster=${all.map((member) => `${member.name}=${urlOf(member.peerPort)}`).join(',')}`,
  // A member that waits for a processor must not miss its leader, and start an election.
  '--election-timeout=5000',
];

async function isLeader({ port }: Member): Promise<boolean> {
  const response = await fetch(`${urlOf(port)}/metrics`);
  return /^etcd_server_is_leader 1$/m.test(await response.text());
}

async function leaderAmong(members: readonly Member[]): Promise<number> {
  let leader = -1;
  await until('led', async () => (leader = (await Promise.all(members.map(isLeader))).indexOf(true)) !== -1);
  return leader;
}

/** Clients go to the leader, which saves them a hop. */
export async function startEtcd(): Promise<Contender> {
  const program = process.env['ETCD_SERVER'] ?? 'etcd';
  if (!hasTool(program)) throw new Error('this needs etcd, on the PATH or in ETCD_SERVER');
  const dir = mkdtempSync(join(tmpdir(), 'piazza-etcd-'));
  process.once('exit', () => rmSync(dir, { recursive: true, force: true }));
  const members: Member[] = [];
  for (const name of NAMES) members.push({ name, port: await freePort(), peerPort: await freePort() });
  const servers = members.map((member) => inBackground(program, optionsOf(member, members, dir)));
  const stop = async (): Promise<void> => {
    await Promise.all(servers.map((server) => server.stop()));
  };
  const leader = await leaderAmong(members);
  const pids = [servers[leader], ...servers.toSpliced(leader, 1)].map(({ pid }) => pid);
  return { host: HOST, port: members[leader].port, pids, stop };
}
