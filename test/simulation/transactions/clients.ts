/** Runs the clients of a trial. A client is a generator, which yields a pipeline or a pause, and gets the replies. */
import { invariant } from '../../../src/common/invariant.ts';
import { decodeReply } from '../../../src/redis/resp/scanner.ts';
import { replyOf } from '../../judge/answer.ts';
import type { Answer } from '../../judge/history.ts';
import type { Transaction } from '../../judge/serializability.ts';
import type { Server } from '../client-side.ts';
import type { Connection } from '../connection.ts';
import type { World } from '../world.ts';

export type Command = readonly (string | number)[];
export type Task<Result = void> = Generator<readonly Command[] | number, Result, readonly Answer[]>;

/** Stands for each reply that a closed connection still owed. */
export const CLOSED = { error: 'UNCERTAIN the connection is closed' };
const LOOK_MS = 100;

/** A pipeline that arrives in parts has gaps of up to a few commits. */
const GAP_MS_MAX = 12;

const DEFINITE =
  /^(CLUSTERDOWN|TRYAGAIN|MOVED|NOREPLICAS|NOSPACE|OOM|EXECABORT|ABORTED|LIMIT|ERR no such key|ERR on purpose)/;

const OF_FAULTS = /^(CLUSTERDOWN|TRYAGAIN|NOREPLICAS|NOSPACE|EXECABORT|ABORTED|LIMIT temporary|UNCERTAIN)/;

/** The errors that a cluster without faults may give. */
const ORDINARY = /OOM|^MOVED|^ERR no such key/;

export const errorIn = (answer: Answer): string | undefined =>
  typeof answer === 'object' && answer !== null && 'error' in answer ? answer.error : undefined;

export function outcomeOf(answer: Answer): Transaction['outcome'] {
  const error = errorIn(answer);
  if (error === undefined) return 'done';
  return DEFINITE.test(error) ? 'refused' : 'unknown';
}

export const multi = (...commands: readonly Command[]): readonly Command[] => [
  ['MULTI'],
  ...commands,
  ['EXEC'],
];

export const textOf = (commands: readonly Command[], answer?: Answer): string =>
  `${commands.map((command) => command.join(' ')).join('; ')} → ${JSON.stringify(answer)}`;

/** Sends the commands, and returns the reply to the last. */
export function* ask(...commands: readonly Command[]): Task<Answer> {
  return (yield commands).at(-1);
}

interface Client {
  readonly server: Server;
  readonly task: Task<unknown>;
  readonly then: (() => void) | undefined;
  connection: Connection | undefined;
  sent: readonly Command[];
  heard: Answer[];
  /** The replies that the server has given, which may still be on their way. */
  given: Buffer[];
}

/** An error that was lost with its connection still explains why its command is missing in a pipeline. */
const lostAnswersOf = ({ sent, heard, given }: Client): readonly Answer[] =>
  sent
    .map((_, at) => (given[at]?.toString('latin1', 0, 1) === '-' ? replyOf(decodeReply(given[at])) : CLOSED))
    .slice(heard.length);

export class Clients {
  /** Until the first fault, no command may fail, however many transactions want its keys. */
  mayFail = false;
  /** Further errors that the trial expects. */
  expected: RegExp | undefined;
  /** How often a command of a pipeline arrives later than the one before it. */
  gapPercent = 0;
  readonly counts = { done: 0, refused: 0, unknown: 0 };
  readonly #world: World;
  readonly #running = new Set<Client>();

  constructor(world: World) {
    this.#world = world;
    this.#noticeClosed();
  }

  get unanswered(): readonly string[] {
    return [...this.#running].map(({ sent, heard }) => textOf(sent, heard));
  }

  /** The task has a connection of its own. Once that is closed, all its commands have an unknown outcome. */
  start(server: Server, task: Task<unknown>, then?: () => void): void {
    const client: Client = { server, task, then, connection: undefined, sent: [], heard: [], given: [] };
    if (server.isUp) client.connection = server.accept((reply) => this.#hear(client, replyOf(reply)));
    if (client.connection !== undefined) client.connection.written = (bytes) => client.given.push(bytes);
    this.#running.add(client);
    this.#resume(client);
  }

  #resume(client: Client): void {
    const { server, connection, task } = client;
    const { done, value } = task.next(client.heard);
    [client.sent, client.heard, client.given] = [[], [], []];
    if (done === true) {
      this.#running.delete(client);
      if (connection !== undefined) server.hangUp(connection);
      client.then?.();
    } else if (typeof value === 'number') this.#world.in(value, () => this.#resume(client));
    else {
      client.sent = value;
      this.#send(client, value);
    }
  }

  #send(client: Client, commands: readonly Command[]): void {
    const [{ server, connection }, world] = [client, this.#world];
    const gap = commands.findIndex((_, at) => at > 0 && this.gapPercent > 0 && world.chance(this.gapPercent));
    const first = gap < 0 ? commands : commands.slice(0, gap);
    connection?.carry(() => {
      for (const args of first.map((command) => command.map((word) => Buffer.from(`${word}`))))
        server.process.to(() => connection.isOpen && server.take(connection, args));
    });
    if (gap > 0) world.in(world.between(0, GAP_MS_MAX), () => this.#send(client, commands.slice(gap)));
  }

  #hear(client: Client, answer: Answer): void {
    const { sent, heard } = client;
    heard.push(answer);
    const error = errorIn(answer);
    const isFault = error !== undefined && OF_FAULTS.test(error);
    invariant(
      heard.length <= sent.length &&
        (error === undefined ||
          ORDINARY.test(error) ||
          this.expected?.test(error) === true ||
          (isFault && this.mayFail)),
      () => `an unexpected reply at ${this.#world.now}: ${textOf(sent, heard)}`,
    );
    if (heard.length < sent.length) return;
    this.counts[outcomeOf(answer)] += 1;
    this.#resume(client);
  }

  #noticeClosed(): void {
    for (const client of [...this.#running].filter(({ connection }) => connection?.isOpen !== true))
      for (const answer of lostAnswersOf(client)) this.#hear(client, answer);
    this.#world.in(LOOK_MS, () => this.#noticeClosed());
  }
}
