/**
 * Piazza beside a real Valkey, with the sizes and shapes that applications have.
 *
 *     seed ─► scene ─► steps ─┬─► the gateway, or the owner of the one partition ─► its copy
 *                             └─► valkey-server
 *
 * At a ring, the keys have no tags, and all commands go to the gateway.
 *
 * Each seed begins with empty servers, so it can be repeated alone. A server that ends or is declared dead is a difference.
 */
import { type ClusterEvent, decodeEvents } from '../../src/common/message/admin.ts';
import { ClusterProcesses } from '../support/processes/cluster-processes.ts';
import { type RealRedis, startValkey } from '../support/processes/real-redis.ts';
import { Connection, textsIn } from './connection.ts';
import { Pair } from './pair.ts';
import type { Scene } from './scene.ts';
import { compareContents, play } from './steps.ts';

const STEPS_SHOWN = 4;

const OPTIONS = [
  '--allow-flush',
  'yes',
  // A slave that is back owns at once what it should, and not in the midst of a later scene.
  '--hand-back-grace',
  '0',
  // Redis has no such limit, and whether a script reaches it depends on the machine.
  '--script-time-limit',
  '60000',
  // Failing scripts go to Piazza alone, and must leave nothing.
  '--script-errors',
  'undo',
];

export interface Setup {
  /** The cluster has several partitions instead of one. Its scenes must be made for that. */
  readonly isAtRing?: boolean;
  /** Further options of the coordination server. */
  readonly coordination?: readonly string[];
  /** After one in so many scenes the owner is killed, and the contents are compared again. */
  readonly killEvery?: number;
  /** Hears of each step before it is taken. */
  readonly tell?: (line: string) => void;
}

export interface Outcome {
  /** How many replies. */
  readonly compared: number;
  readonly kills: number;
  /** An account of the first. The servers are of no more use then. */
  readonly difference?: string;
}

export class Comparison {
  readonly #cluster: ClusterProcesses;
  readonly #redis: RealRedis;
  readonly #setup: Setup;
  #steps: string[] = [];
  #totals = { compared: 0, kills: 0 };
  #lastEvent = 0;

  private constructor(cluster: ClusterProcesses, redis: RealRedis, setup: Setup) {
    this.#cluster = cluster;
    this.#redis = redis;
    this.#setup = setup;
  }

  static async start(setup: Setup = {}): Promise<Comparison> {
    const coordination = [
      ...OPTIONS,
      '--partitions',
      setup.isAtRing ? '16' : '1',
      ...(setup.coordination ?? []),
    ];
    const cluster = await ClusterProcesses.start({
      slaves: 3,
      coordination,
      slave: ['--allow-flush', 'yes'],
    });
    try {
      return new Comparison(cluster, await startValkey(), setup);
    } catch (error) {
      await cluster.end();
      throw error;
    }
  }

  async compare(scene: Scene, steps = play): Promise<Outcome> {
    const { dice } = scene;
    const [protocol, isAtOwner] = [dice.pick(['2', '3']), dice.oneIn(3) && !scene.isAtRing];
    this.#steps = [];
    this.#totals = { compared: 0, kills: 0 };
    try {
      if (this.#lastEvent === 0) await this.#newEvents(); // What happened at the start is no command's doing.
      const port = isAtOwner ? (await this.#cluster.where('key')).owner.port : this.#cluster.ports.port;
      await this.#withPair(port, protocol, async (pair) => {
        await pair.pipeline([['FLUSHALL'], ['DBSIZE']]);
        await steps(scene, pair);
      });
      const { killEvery } = this.#setup;
      if (killEvery !== undefined && dice.oneIn(killEvery)) await this.#killOwner(scene);
      await this.#expectAllAlive();
      return this.#totals;
    } catch (error) {
      const where = `in RESP${protocol} at the ${isAtOwner ? 'owner' : 'gateway'}`;
      const last = this.#steps.slice(-STEPS_SHOWN).map((step) => `  ${step}`);
      const account = [
        `seed ${scene.seed}, ${where}: ${scene.title}`,
        `the last of ${this.#steps.length} steps:`,
        ...last,
      ];
      const why = error instanceof Error ? error.message : String(error);
      return { ...this.#totals, difference: [...account, why, ...this.#troubleInLogs()].join('\n') };
    }
  }

  async end(): Promise<void> {
    this.#redis.stop();
    await this.#cluster.end();
  }

  async #withPair(port: number, protocol: string, work: (pair: Pair) => Promise<void>): Promise<void> {
    const both = [await Connection.to(port), await Connection.to(this.#redis.port)] as const;
    const pair = new Pair(...both, (step) => {
      this.#steps.push(step);
      this.#setup.tell?.(step);
    });
    try {
      await Promise.all(both.map((connection) => connection.ask(['HELLO', protocol])));
      await work(pair);
    } finally {
      this.#totals.compared += pair.compared;
      for (const connection of both) connection.close();
    }
  }

  /** Then a copy answers, or the owner with what it finds on its disk. */
  async #killOwner(scene: Scene): Promise<void> {
    await this.#expectAllAlive();
    this.#steps.push('the owner is killed, and started again');
    await this.#cluster.kill((await this.#cluster.where('key')).owner.id);
    await this.#cluster.startAll();
    await this.#withPair(this.#cluster.ports.port, '2', (pair) => compareContents(scene, pair));
    await this.#newEvents();
    this.#totals.kills += 1;
  }

  async #expectAllAlive(): Promise<void> {
    const ended = this.#cluster.ids
      .filter((id) => this.#cluster.slave(id).isOver)
      .map((id) => `${id} has ended`);
    const deaths = (await this.#newEvents())
      .filter(({ kind }) => kind === 'declared-dead')
      .map(({ text }) => text);
    if (ended.length + deaths.length > 0) throw new Error([...ended, ...deaths].join('\n'));
  }

  async #newEvents(): Promise<readonly ClusterEvent[]> {
    const gateway = await Connection.to(this.#cluster.ports.port);
    try {
      const [json = ''] = textsIn(await gateway.ask(['PIAZZA', 'EVENTS', `${this.#lastEvent}`]));
      const events = decodeEvents(json);
      if (events === undefined) throw new Error(`these are no events: ${json}`);
      this.#lastEvent = events.at(-1)?.number ?? this.#lastEvent;
      return events;
    } finally {
      gateway.close();
    }
  }

  #troubleInLogs(): readonly string[] {
    const programs = [this.#cluster.coordination, ...this.#cluster.ids.map((id) => this.#cluster.slave(id))];
    return programs.flatMap(({ isOver, tail, errors }) =>
      isOver ? [tail] : errors.filter((line) => /\b(warn|error)\b/i.test(line)).slice(-STEPS_SHOWN),
    );
  }
}
