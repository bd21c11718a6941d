/**
 * The clients of the trial. None is changed, and none has a password for Sentinels. Nothing tells a client that a machine has
 * fallen silent, so each has timeouts, as it needs with Redis.
 *
 * Those in other languages are programs beside this file. They get `ROLE NAME PASSWORD PORT HOST…`, and print a line for each
 * round: `ok SENT_AT HEARD_AT ROUND COUNT`, or else the error.
 */
import { spawn, spawnSync } from 'node:child_process';
import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { createInterface } from 'node:readline';

import { Redis, type RedisOptions } from 'ioredis';
import { createSentinel } from 'redis';

import { messageOf } from '../../../src/common/util/thrown.ts';
import type { PiazzaServer } from '../../support/processes/piazza-servers.ts';
import { pause } from '../../support/processes/program.ts';
import { Tally } from './tally.ts';

export interface Site {
  readonly servers: readonly PiazzaServer[];
  readonly password: string;
  /** For files of the trial. */
  readonly dir: string;
}

export interface Library {
  readonly name: string;
  readonly isReader?: boolean;
  /** A command that succeeds if it is installed. */
  readonly probe?: readonly string[];
  start(site: Site, tally: Tally): void;
}

const TIMEOUT_MS = 500;
const THINK_MS = 20;
const HAPROXY_PORT = 6_379;

interface Commands {
  get(key: string): Promise<unknown>;
  set(key: string, value: string): Promise<unknown>;
  incr(key: string): Promise<number>;
}

async function work(client: Commands, tally: Tally): Promise<void> {
  const { name, isReader } = tally;
  for (let round = 1; ; round += 1) {
    const sentAt = Date.now();
    try {
      await (isReader ? client.get(name) : client.set(`${name}:${round}`, 'x'));
      const count = isReader ? 0 : await client.incr(name);
      tally.acknowledged({ sentAt, heardAt: Date.now(), round, count });
    } catch (error) {
      tally.failed(messageOf(error));
    }
    await pause(THINK_MS);
  }
}

function ioredis(options: Omit<RedisOptions, 'replyMapping'>, tally: Tally): void {
  const client = new Redis({ connectTimeout: TIMEOUT_MS, ...options });
  void work(
    client.on('error', (error) => tally.failed(messageOf(error))),
    tally,
  );
}

/** It has no timeout for commands: during a failover they wait. */
export function plainClientOf({ host, port }: PiazzaServer, password: string, name: string): Tally {
  const tally = new Tally(name);
  ioredis({ host, port, password, retryStrategy: () => THINK_MS }, tally);
  return tally;
}

const sentinelsOf = ({ servers }: Site): { host: string; port: number }[] =>
  servers.map(({ host, sentinelPort }) => ({ host, port: sentinelPort }));

const ioredisAs =
  (role: 'master' | 'slave'): Library['start'] =>
  (site, tally) =>
    ioredis(
      {
        sentinels: sentinelsOf(site),
        name: 'mymaster',
        password: site.password,
        role,
        // Not `failoverDetector`: with it, ioredis ends for good if it hears of a switch while it asks for the master.
        socketTimeout: 2 * TIMEOUT_MS,
        sentinelCommandTimeout: 5 * TIMEOUT_MS,
      },
      tally,
    );

function nodeRedis(site: Site, tally: Tally): void {
  const socket = { connectTimeout: TIMEOUT_MS };
  const client = createSentinel({
    name: 'mymaster',
    sentinelRootNodes: sentinelsOf(site),
    nodeClientOptions: { password: site.password, socket },
    // It listens to one Sentinel only, which may be on the silent machine.
    sentinelClientOptions: {
      pingInterval: TIMEOUT_MS / 2,
      socket: { ...socket, socketTimeout: 2 * TIMEOUT_MS },
    },
  });
  client.on('error', (error) => tally.failed(messageOf(error)));
  void client.connect().then(() => work(client, tally));
}

function run([command = '', ...args]: readonly string[], tally: Tally): void {
  const child = spawn(command, args, { stdio: ['ignore', 'pipe', 'pipe'] });
  createInterface(child.stderr).on('line', (line) => tally.failed(line));
  createInterface(child.stdout).on('line', (line) => {
    const [sentAt = 0, heardAt = 0, round = 0, count = 0] = line.split(' ').slice(1).map(Number);
    if (line.startsWith('ok ')) tally.acknowledged({ sentAt, heardAt, round, count });
    else tally.failed(line);
  });
  child.once('exit', (status) => tally.faults.push(`${tally.name} has ended with status ${status}`));
}

const program =
  (interpreter: string, file: string): Library['start'] =>
  ({ servers, password }, tally) => {
    const args = [tally.isReader ? 'slave' : 'master', tally.name, password, `${servers[0]?.sentinelPort}`];
    run([interpreter, join(import.meta.dirname, file), ...args, ...servers.map(({ host }) => host)], tally);
  };

function haproxy({ servers, password, dir }: Site, tally: Tally): void {
  const file = join(dir, 'haproxy.cfg');
  const lines = [
    'listen piazza',
    `bind 127.0.0.1:${HAPROXY_PORT}`,
    'mode tcp',
    'option redispatch 1',
    `timeout connect ${TIMEOUT_MS}`,
    'timeout client 1h',
    'timeout server 1h',
    'option httpchk GET /readyz',
    `timeout check ${TIMEOUT_MS}`,
    `default-server check inter ${TIMEOUT_MS} fall 2 rise 1 on-marked-down shutdown-sessions`,
    ...servers.map(({ host, port, httpPort }) => `server ${host} ${host}:${port} port ${httpPort}`),
  ];
  writeFileSync(file, `${lines.join('\n')}\n`);
  run(['haproxy', '-q', '-db', '-f', file], tally);
  ioredis({ host: '127.0.0.1', port: HAPROXY_PORT, password }, tally);
}

const PYTHON = '/usr/bin/python3';
const ruby = { probe: ['ruby', '-e', 'require "redis"'], start: program('ruby', 'client.rb') };

/** They start one after the other. The first is compiled then, which takes long while the others keep the processors busy. */
export const libraries: readonly Library[] = [
  { name: 'Jedis', probe: ['javap', 'redis.clients.jedis.Jedis'], start: program('java', 'client.java') },
  { name: 'ioredis', start: ioredisAs('master') },
  { name: 'node-redis', start: nodeRedis },
  { name: 'redis-py', probe: [PYTHON, '-c', 'import redis'], start: program(PYTHON, 'client.py') },
  { name: 'redis-rb', ...ruby },
  {
    name: 'Predis',
    probe: ['php', '-r', 'require "Predis/Autoloader.php";'],
    start: program('php', 'client.php'),
  },
  { name: 'HAProxy', probe: ['haproxy', '-v'], start: haproxy },
  { name: 'ioredis-replica', isReader: true, start: ioredisAs('slave') },
  { name: 'redis-rb-replica', isReader: true, ...ruby },
];

export function isInstalled({ probe: [command, ...args] = [] }: Library): boolean {
  return command === undefined || spawnSync(command, args).status === 0;
}
