/** The clients of an interleaving at one Redis: a Valkey, or the machines of Piazza. All speak RESP3. */
import { setTimeout as pause } from 'node:timers/promises';

import { PATIENCE_MS } from '../../support/processes/program.ts';
import { type Answer, Connection, textsIn, valuesIn } from '../connection.ts';
import { times } from '../dice.ts';

export interface Address {
  readonly host: string;
  readonly port: number;
}

/** What a client has heard during one step. */
export interface Heard {
  readonly replies: readonly string[];
  /** Each channel's messages keep their order, and so do the invalidations of each key. */
  readonly pushes: readonly string[];
}

export const CLIENTS = 6;

/** Its writes tell that a machine has heard of everything before them. */
const BARRIER = 'barrier';

/** A blocked XREAD asks the owner so often before it waits there. */
const ROUND_TRIPS = 3;

const isPush = (reply: Answer): boolean =>
  typeof reply !== 'string' && reply.sign === '>' && !/subscribe$/.test(textsIn(reply)[0] ?? '');

/** Errors of Piazza name the script, as those of Redis do. Those of Valkey 9.1 do not. */
const nameless = (text: string): string => text.replace(/^(-.* script:) [0-9a-f]{40},/, '$1');

const shown = (reply: Answer): string =>
  typeof reply === 'string' ? nameless(reply) : `${reply.sign}[${reply.items.map(shown).join(' ')}]`;

/** An invalidation of several keys counts as one for each. */
function pushesIn(reply: Answer): readonly (readonly [subject: string, text: string])[] {
  const [kind, ...args] = valuesIn(reply);
  if (kind === '$invalidate') return args.map((key) => [`${kind} ${key}`, '']);
  return [[[kind, ...args.slice(0, -1)].join(' '), args.at(-1)]];
}

class Client {
  readonly connection: Connection;
  readonly machine: number;
  id = '';
  /** How many of its commands have no reply yet. */
  owed = 0;
  /** With BCAST and NOLOOP. */
  isSpared = false;
  #isBroadcast = false;
  #replies: string[] = [];
  #pushes: (readonly [string, string])[] = [];

  constructor(connection: Connection, machine: number) {
    this.connection = connection;
    this.machine = machine;
  }

  send(lines: readonly string[]): void {
    this.owed += lines.length;
    const tracking = lines.findLast((line) => line.startsWith('CLIENT TRACKING'));
    if (tracking !== undefined) this.#isBroadcast = tracking.includes('BCAST');
    if (tracking !== undefined) this.isSpared = this.#isBroadcast && tracking.includes('NOLOOP');
    this.connection.send(lines.map((line) => line.split(' ')));
  }

  get heard(): Heard {
    for (const reply of this.connection.take()) {
      if (isPush(reply)) this.#pushes.push(...pushesIn(reply).filter(([name]) => !name.includes(BARRIER)));
      else if (reply !== `$${BARRIER}`) this.#replies.push(shown(reply));
      this.owed -= Number(!isPush(reply));
    }
    const pushes = this.#pushes.toSorted(([a], [b]) => (a < b ? -1 : Number(a > b)));
    const texts = pushes.map((args) => args.join(' ').trim());
    const isRepeated = (text: string, at: number): boolean => text === texts[at - 1] && this.#mayRepeat(text);
    return { replies: this.#replies, pushes: texts.filter((text, at) => !isRepeated(text, at)) };
  }

  get isAnswered(): boolean {
    return this.heard !== undefined && this.owed === 0;
  }

  take(): Heard {
    const { heard } = this;
    this.#replies = [];
    this.#pushes = [];
    return heard;
  }

  /**
   * A miss is told for each look at the key, and how often a blocking command looks is each server's own affair. With BCAST, Valkey
   * tells of a key once for each turn of its event loop and Piazza once for each commit, and a pipeline may take several of either.
   */
  #mayRepeat(push: string): boolean {
    return push.endsWith('$keymiss') || (this.#isBroadcast && push.startsWith('$invalidate $'));
  }
}

export class Side {
  readonly clients: readonly Client[];
  /** One at each machine, which gives orders and one which listens to the barrier. */
  readonly #operators: readonly Connection[];
  readonly #listeners: readonly Connection[];

  private constructor(
    clients: readonly Client[],
    operators: readonly Connection[],
    listeners: readonly Connection[],
  ) {
    this.clients = clients;
    this.#operators = operators;
    this.#listeners = listeners;
  }

  /** Begins with no data. `events`: the value of `notify-keyspace-events`. */
  static async at(addresses: readonly Address[], events: string): Promise<Side> {
    const dial = ({ host, port }: Address): Promise<Connection> => Connection.to(port, host);
    const [operators, listeners] = await Promise.all(times(2, () => Promise.all(addresses.map(dial))));
    await operators[0].pipeline([['FLUSHALL'], ['CONFIG', 'SET', 'notify-keyspace-events', events]]);
    await Promise.all(listeners.map((one) => one.ask(['SUBSCRIBE', `__keyspace@0__:${BARRIER}`])));
    const join = async (machine: number): Promise<Client> => {
      const client = new Client(await dial(addresses[machine]), machine);
      const [, id] = await client.connection.pipeline([
        ['HELLO', '3'],
        ['CLIENT', 'ID'],
      ]);
      client.id = String(id).slice(1);
      return client;
    };
    const clients = await Promise.all(times(CLIENTS, (index) => join(index % addresses.length)));
    return new Side(clients, operators, listeners);
  }

  /** Resolves when the commands are answered, or the last one waits at the owner. */
  async send(index: number, lines: readonly string[]): Promise<void> {
    const client = this.clients[index];
    // Valkey forgets another client's write if this one writes the key in the same turn of its loop. Piazza tells of it.
    if (client.isSpared && lines.length > 1) {
      for (const line of lines) await this.send(index, [line]);
      return;
    }
    const operator = this.#operators[client.machine];
    client.send(lines);
    await until(async () => client.isAnswered || (client.owed === 1 && (await this.#isBlocked(client))));
    for (let trip = 0; trip < ROUND_TRIPS && !client.isAnswered; trip += 1)
      await operator.ask(['DEL', `no ${BARRIER}`]);
    // Valkey remembers reads beyond CLIENT TRACKING OFF. A machine of Piazza does so only while one of its clients tracks.
    if (lines.some((line) => /^CLIENT TRACKING ON(?! BCAST)/.test(line)))
      await operator.ask(['CLIENT', 'TRACKING', 'ON']);
  }

  async unblock(index: number, machine: number, ...how: readonly string[]): Promise<void> {
    const client = this.clients[index];
    await this.#operators[machine % this.#operators.length].ask(['CLIENT', 'UNBLOCK', client.id, ...how]);
    await until(() => client.isAnswered);
  }

  /** What each client has heard since the last time. It waits for as much as was `expected`, and for all that is on its way. */
  async take(expected?: readonly Heard[]): Promise<readonly Heard[]> {
    await this.#passBarrier();
    for (const [index, client] of this.clients.entries()) {
      const { replies = [], pushes = [] } = expected?.[index] ?? {};
      if (expected === undefined)
        await until(async () => client.isAnswered || (await this.#isBlocked(client)));
      // If they do not come, the comparison shows what is missing.
      await happens(
        () => client.heard.replies.length >= replies.length && client.heard.pushes.length >= pushes.length,
      );
    }
    const free = this.clients.filter(({ isAnswered }) => isAnswered);
    for (const client of free) client.send([`ECHO ${BARRIER}`]);
    await until(() => free.every(({ isAnswered }) => isAnswered));
    return this.clients.map((client) => client.take());
  }

  close(): void {
    for (const one of [
      ...this.clients.map(({ connection }) => connection),
      ...this.#operators,
      ...this.#listeners,
    ])
      one.close();
  }

  async #passBarrier(): Promise<void> {
    await this.#operators[0].pipeline([
      ['SET', BARRIER, '1'],
      ['DEL', BARRIER],
    ]);
    for (const listener of this.#listeners)
      await until(() => listener.take().some((message) => textsIn(message).at(-1) === 'del'));
  }

  async #isBlocked({ id, machine }: Client): Promise<boolean> {
    const line = await this.#operators[machine].ask(['CLIENT', 'LIST', 'ID', id]);
    return / flags=\w*b/.test(String(line));
  }
}

type Condition = () => boolean | Promise<boolean>;

async function happens(isDone: Condition): Promise<boolean> {
  for (const end = performance.now() + PATIENCE_MS; performance.now() < end; await pause(1))
    if (await isDone()) return true;
  return false;
}

async function until(isDone: Condition): Promise<void> {
  if (!(await happens(isDone))) throw new Error(`it has not happened: ${isDone.toString()}`);
}
