/** The ring of the fixture `format-20`. It needs machines of its own, since all loopback addresses count as one machine. */
import { join } from 'node:path';

import { AbstractConnector, Redis } from 'ioredis';

import { Network } from '../../support/doors/network.ts';
import { Machines, type Typed } from '../../support/processes/machines.ts';
import { PATIENT } from '../../support/processes/patient.ts';
import { STATUS_POLL_MS, until } from '../../support/processes/program.ts';
import { isWhole } from '../../support/wholeness.ts';

const ADDRESSES = { one: '10.0.0.1', two: '10.0.0.2', three: '10.0.0.3' };

/** The third machine has two slaves, at different addresses. */
const SLAVES = [...Object.entries(ADDRESSES), ['three', '10.0.0.4']] as const;

export async function machinesOfRing(): Promise<Machines> {
  const machines = await Machines.open(ADDRESSES);
  await machines.run('three', 'ip addr add 10.0.0.4/24 dev eth0');
  return machines;
}

/** A client of the gateway. */
function clientAt(machines: Machines): Redis {
  const network = new Network(machines, 'one');
  function Connector() {
    const connector = new AbstractConnector(0);
    const connect = async () =>
      (connector.stream = await network.connect({ host: ADDRESSES.one, port: 7000 }));
    return Object.assign(connector, { connect });
  }
  return new Redis({ Connector, protocol: 2 });
}

/** Starts the servers with the directories and files in `dir`. Resolves when the ring is healthy. */
export async function startRing(machines: Machines, dir: string): Promise<Redis> {
  const start = (machine: string, line: string): Typed =>
    machines.type(machine, `${line} --secret-file ${join(dir, 'secret')} --protected-mode no`);
  const files = `--dir ${join(dir, 'coordination')} --users-file ${join(dir, 'users')}`;
  const servers = [
    start(
      'one',
      `coordination-server --host ${ADDRESSES.one} ${files} --partitions 8 --min-replicas 2 ${PATIENT.join(' ')}`,
    ),
    ...SLAVES.map(([machine, host], at) => {
      const own = `--id s${at} --host ${host} --dir ${join(dir, `s${at}`)}`;
      return start(machine, `slave-server ${own} --coordination ${ADDRESSES.one}:17000`);
    }),
  ];
  await Promise.all(servers.map((server) => server.says(/^ready /m)));
  const redis = clientAt(machines);
  const isHealthy = async (): Promise<boolean> =>
    isWhole(SLAVES.length)(JSON.parse(String(await redis.call('PIAZZA', 'STATUS'))));
  await until('healthy', isHealthy, {
    pollMs: STATUS_POLL_MS,
    now: () => servers.map(({ said }) => said).join('\n'),
  });
  return redis;
}
