/** The source of a move as real processes: one server or a Redis Cluster, open to all or behind a user and mutual TLS. */
import { readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';

import { Cluster, Redis, type RedisOptions } from 'ioredis';

import { Authority, type CertificateFiles } from '../certificates.ts';
import { HOST } from '../processes/cluster-processes.ts';
import { freePort } from '../processes/free-port.ts';
import { until } from '../processes/program.ts';
import { type RealRedis, startServer } from '../processes/real-redis.ts';

export const PASSWORD = 'pass/word#of@mover';

const SLOTS = 16_384;

export interface OldRedisOptions {
  readonly program: string;
  /** More than one: a Redis Cluster. */
  readonly masters?: number;
  /** For certificates and the password. With it, a move needs a user and TLS. */
  readonly secretsDir?: string | undefined;
  /** The ACL rules of that user. */
  readonly rules?: readonly string[];
  readonly options?: readonly string[];
}

export class OldRedis {
  readonly servers: RealRedis[] = [];
  /** A connection to each master, with all rights. */
  readonly nodes: Redis[] = [];
  readonly #options: OldRedisOptions;
  readonly #authority: Authority | undefined;
  readonly #clients: (Redis | Cluster)[] = [];

  private constructor(options: OldRedisOptions) {
    this.#options = options;
    if (options.secretsDir === undefined) return;
    this.#authority = new Authority(options.secretsDir);
    for (const name of ['server', 'client']) this.#authority.sign(name);
    writeFileSync(this.#file('password'), `${PASSWORD}\r\n`);
  }

  static async start(options: OldRedisOptions): Promise<OldRedis> {
    const old = new OldRedis(options);
    try {
      for (let count = 0; count < (options.masters ?? 1); count += 1) await old.#add();
      if (old.#isCluster) await old.#join();
      return old;
    } catch (error) {
      old.stop();
      throw error;
    }
  }

  get first(): Redis {
    return this.nodes[0] as Redis; // There is one at least.
  }

  /** The options of piazza-client that name it: `from`, `with` or `to`. */
  optionsAs(name: string): readonly string[] {
    const address = `${HOST}:${this.first.options.port}`;
    if (this.#authority === undefined) return [`--${name}`, `redis://${address}`];
    const files = {
      'password-file': 'password',
      'tls-ca': 'authority.crt',
      'tls-cert': 'client.crt',
      'tls-key': 'client.key',
    };
    const options = Object.entries(files).flatMap(([option, file]) => [
      `--${name}-${option}`,
      this.#file(file),
    ]);
    return [`--${name}`, `rediss://mover:@${address}`, ...options];
  }

  /** As an application has it. */
  client(): Redis | Cluster {
    const [port = 0, redisOptions] = [this.first.options.port, this.#entry];
    const client = this.#isCluster
      ? new Cluster([{ host: HOST, port }], { redisOptions })
      : new Redis({ port, ...redisOptions });
    this.#clients.push(client);
    return client;
  }

  /** Another certificate for its servers, which is valid for this name alone. */
  signServer(host: string): CertificateFiles {
    if (this.#authority === undefined) throw new Error('it has no TLS');
    return this.#authority.sign(host, 1, host);
  }

  stop(): void {
    for (const client of [...this.nodes, ...this.#clients]) client.disconnect();
    for (const server of this.servers) server.stop();
  }

  get #isCluster(): boolean {
    return (this.#options.masters ?? 1) > 1;
  }

  get #entry(): RedisOptions {
    if (this.#authority === undefined) return { host: HOST };
    const [ca, cert, key] = ['authority.crt', 'client.crt', 'client.key'].map((name) =>
      readFileSync(this.#file(name)),
    );
    return { host: HOST, password: 'of the default user', tls: { ca, cert, key } };
  }

  #file(name: string): string {
    return join(this.#options.secretsDir ?? '', name);
  }

  async #add(): Promise<void> {
    const { program, rules = ['+@all'], options = [] } = this.#options;
    const tlsPort = await freePort();
    const secure = [
      ...`--tls-port ${tlsPort} --tls-cluster ${this.#isCluster ? 'yes' : 'no'}`.split(' '),
      ...`--tls-cert-file ${this.#file('server.crt')} --tls-key-file ${this.#file('server.key')}`.split(' '),
      ...`--tls-ca-cert-file ${this.#file('authority.crt')}`.split(' '),
    ];
    const server = await startServer(
      program,
      ...'--repl-diskless-sync-delay 0 --repl-backlog-size 64mb'.split(' '),
      ...(this.#isCluster ? ['--cluster-enabled', 'yes', '--cluster-port', `${await freePort()}`] : []),
      ...(this.#authority === undefined ? [] : ['--requirepass', 'of the default user', ...secure]),
      ...options,
    );
    this.servers.push(server);
    const node = new Redis({ port: this.#authority === undefined ? server.port : tlsPort, ...this.#entry });
    this.nodes.push(node);
    if (this.#authority !== undefined)
      await node.call('ACL', 'SETUSER', 'mover', 'on', `>${PASSWORD}`, '~*', '&*', ...rules);
  }

  async #join(): Promise<void> {
    const { nodes, first } = this;
    for (const [index, node] of nodes.entries()) {
      const [from, to] = [index, index + 1].map((at) => Math.floor((at * SLOTS) / nodes.length));
      await node.call('CLUSTER', 'ADDSLOTSRANGE', `${from}`, `${Number(to) - 1}`);
      await node.call('CLUSTER', 'SET-CONFIG-EPOCH', index + 1);
    }
    for (const node of nodes.slice(1)) {
      const [, busPort] = (await node.config('GET', 'cluster-port')) as string[];
      await first.call('CLUSTER', 'MEET', HOST, `${node.options.port}`, `${busPort}`);
    }
    const isWhole = async (node: Redis): Promise<boolean> =>
      /cluster_state:ok[^]*slots_ok:16384/.test(await node.cluster('INFO'));
    await until('a Redis Cluster', async () => (await Promise.all(nodes.map(isWhole))).every(Boolean));
  }
}
