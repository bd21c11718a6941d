/**
 * A pipelined connection to a Redis that is not this cluster: the source of a move, or its destination.
 *
 * The connection is never reopened: once it has ended, every command fails. Every error is one line that names the
 * server, and never contains a password. The caller bounds how many commands wait for their replies.
 */
import { isIP } from 'node:net';
import type { ConnectionOptions } from 'node:tls';

import { type Address, formatAddress } from '../../common/address.ts';
import { Failure, isList, type Reply } from '../../common/reply.ts';
import { Deque } from '../../common/util/deque.ts';
import { ClientConnection } from '../../redis/resp/io/client-connection.ts';
import { decodeReply, SIGN } from '../../redis/resp/scanner.ts';
import { AbortedError, type PiazzaError, RefusedError } from '../../client/errors.ts';
import { CommandWriter } from '../../client/io/command-writer.ts';
import { ConnectionError } from '../../client/io/replies.ts';
import { codeOf, detailOf } from '../../client/retry.ts';
import type { Args } from '../../client/args.ts';
import { moveError } from '../move-error.ts';
import { shardsIn, type SlotRange } from './slots.ts';

export const KEEP_ALIVE_MS = 10_000;

/** A server's address and credentials. */
export interface Endpoint extends Address {
  /** Undefined for the default user. */
  readonly user?: string | undefined;
  readonly password?: string | Buffer | undefined;
  /** Undefined for an unencrypted connection. */
  readonly tls?: ConnectionOptions | undefined;
  /** How long the server may be silent while a reply is due. */
  readonly timeoutMs: number;
}

export interface Opening {
  /** Closes the connection; commands then fail with an `AbortedError`. */
  readonly signal: AbortSignal;
  /** If given, the connection speaks RESP3. A push is delivered before any later reply. */
  readonly onPush?: (push: readonly Reply[]) => void;
}

interface Waiting {
  resolve(reply: Reply): void;
  reject(error: PiazzaError): void;
}

export class RemoteServer {
  readonly endpoint: Endpoint;
  /** Resolves when the connection has ended, for whatever reason, with the error that commands get from then on. */
  readonly ended: Promise<PiazzaError>;
  readonly #wire: ClientConnection;
  readonly #writer: CommandWriter;
  readonly #waiting = new Deque<Waiting>();
  readonly #opening: Opening;
  readonly #silence: NodeJS.Timeout;
  #end: PiazzaError | undefined;

  /**
   * Connects and logs in.
   *
   * @throws ConnectionError if the server cannot be reached; RefusedError if it does not let this user in.
   */
  static async open(endpoint: Endpoint, opening: Opening): Promise<RemoteServer> {
    if (opening.signal.aborted) throw new AbortedError(true);
    const server = new RemoteServer(endpoint, opening);
    try {
      await server.demand(greetingOf(endpoint));
      if (opening.onPush !== undefined) await server.demand(['HELLO', '3']);
      return server;
    } catch (error) {
      server.close();
      throw error;
    }
  }

  private constructor(endpoint: Endpoint, opening: Opening) {
    const { host, port, timeoutMs } = endpoint;
    const { signal } = opening;
    this.endpoint = endpoint;
    this.#opening = opening;
    this.#silence = setTimeout(() => this.#onSilence(), timeoutMs);
    const abort = (): void => this.close();
    let onEnd: (error: PiazzaError) => void;
    this.ended = new Promise((resolve) => (onEnd = resolve));
    this.#wire = new ClientConnection(
      { host, port, tls: tlsOf(endpoint), keepAliveMs: KEEP_ALIVE_MS },
      {
        opened: () => this.#silence.refresh(),
        progressed: () => this.#silence.refresh(),
        replies: (replies) => this.#onReplies(replies),
        closed: (why) => {
          signal.removeEventListener('abort', abort);
          onEnd(this.#onClosed(why));
        },
      },
    );
    this.#writer = new CommandWriter(this.#wire);
    signal.addEventListener('abort', abort);
  }

  /** `host:port`. */
  get name(): string {
    return formatAddress(this.endpoint);
  }

  /** An error reply is returned as a `Failure`. Rejects with a `ConnectionError` if the connection ends first. */
  ask(args: Args): Promise<Reply> {
    if (this.#end !== undefined) return Promise.reject(this.#end);
    if (this.#waiting.length === 0) this.#silence.refresh();
    this.#writer.write(args);
    return new Promise((resolve, reject) => this.#waiting.push({ resolve, reject }));
  }

  /** Like `ask`, but throws an error reply as a `RefusedError`. */
  async demand(args: Args): Promise<Reply> {
    const reply = await this.ask(args);
    if (reply instanceof Failure) throw refusalOf(this.endpoint, String(args[0]), reply.text);
    return reply;
  }

  /** The fields of one section of `INFO`, or of the default sections. */
  async info(section?: string): Promise<ReadonlyMap<string, string>> {
    const reply = await this.demand(section === undefined ? ['INFO'] : ['INFO', section]);
    if (!(reply instanceof Buffer)) throw moveError(`${this.name} does not answer INFO as Redis does`);
    return infoFieldsIn(reply.toString());
  }

  close(): void {
    this.#wire.close('the connection is closed');
  }

  #onReplies(replies: readonly Buffer[]): void {
    this.#silence.refresh();
    for (const raw of replies) {
      const reply = decodeReply(raw);
      if (raw[0] === SIGN.push && isList(reply)) this.#opening.onPush?.(reply);
      else if (this.#waiting.length === 0) return this.#wire.close('it sent a reply to no command');
      else this.#waiting.shift()?.resolve(reply);
    }
  }

  /**
   * Handles a timeout, but polls the socket once more first: timers run before I/O, so after a stall of this process
   * the reply may already be waiting.
   */
  #onSilence(): void {
    const { receivedBytes } = this.#wire;
    const isDue = this.#waiting.length > 0;
    const { timeoutMs } = this.endpoint;
    // A Redis without TLS mistakes the TLS handshake for an incomplete command, and stays silent.
    const hint = receivedBytes === 0 && this.endpoint.tls !== undefined ? '; does it use TLS?' : '';
    setImmediate(() => {
      if (isDue && this.#wire.receivedBytes === receivedBytes)
        this.#wire.close(`no answer in ${timeoutMs} ms${hint}`);
    });
  }

  #onClosed(why: string): PiazzaError {
    clearTimeout(this.#silence);
    const end = this.#opening.signal.aborted
      ? new AbortedError(true)
      : new ConnectionError(this.endpoint, why);
    this.#end = end;
    while (this.#waiting.length > 0) this.#waiting.shift()?.reject(end);
    return end;
  }
}

/** The first command, which shows whether the server lets this user in. Servers without users take only a password. */
export function greetingOf({ user, password }: Endpoint): Args {
  if (user !== undefined) return ['AUTH', user, password ?? ''];
  return password === undefined ? ['PING'] : ['AUTH', password];
}

/** Adds the server name (SNI), by which hosted services choose their certificate. */
export const tlsOf = ({ host, tls }: Endpoint): ConnectionOptions | undefined =>
  tls === undefined || isIP(host) !== 0 ? tls : { servername: host, ...tls };

/**
 * Converts an error reply. The arguments that an "unknown command" error quotes are removed, since they may contain a
 * password.
 */
export function refusalOf(address: Address, command: string, text: string): CommandRefusedError {
  const detail = detailOf(text).replace(/,? with args beginning with.*/s, '');
  return new CommandRefusedError(
    codeOf(text),
    `${formatAddress(address)} refuses ${command}: ${detail}`,
    command,
  );
}

export class CommandRefusedError extends RefusedError {
  /** The refused command, including any subcommand. */
  readonly command: string;

  constructor(code: string, message: string, command: string) {
    super(code, message);
    this.command = command;
  }
}

/**
 * Returns `INFO server`.
 * @throws if the server is a Sentinel, which would otherwise look like a server without keys.
 */
export async function aboutDataServer(
  server: Pick<RemoteServer, 'name' | 'info'>,
): Promise<ReadonlyMap<string, string>> {
  const about = await server.info('server');
  if ((about.get('redis_mode') ?? about.get('server_mode')) !== 'sentinel') return about;
  const masters = [...(await server.info('sentinel')).values()].flatMap((text) => {
    const [, name, address] = /^name=([^,]*),.*\baddress=([^,]*)/.exec(text) ?? [];
    return name === undefined ? [] : [`${address} (${name})`];
  });
  const known = masters.length === 0 ? '' : `: ${masters.join(', ')}`;
  throw moveError(`${server.name} is a Sentinel, which has no keys; name the master${known}`);
}

export interface Master {
  readonly endpoint: Endpoint;
  /** Undefined if the server is not part of a Redis Cluster. */
  readonly slots: readonly SlotRange[] | undefined;
  readonly replicas: readonly Address[];
}

/**
 * Whether the server is a Redis Cluster node. Tries CLUSTER SLOTS if INFO does not say, since treating a node as
 * standalone would miss the other nodes' keys.
 */
async function isInCluster(server: RemoteServer): Promise<boolean> {
  const enabled = (await server.info('cluster')).get('cluster_enabled');
  if (enabled !== undefined) return enabled === '1';
  const about = await server.info('server');
  const mode = about.get('redis_mode') ?? about.get('server_mode');
  if (mode !== undefined) return mode === 'cluster';
  const reply = await server.ask(['CLUSTER', 'SLOTS']);
  return !(reply instanceof Failure && reply.text.startsWith('ERR'));
}

/** The masters of the Redis Cluster that the server is part of, in the order of their slots; or else the server itself. */
export async function mastersOf(server: RemoteServer): Promise<readonly Master[]> {
  const { endpoint } = server;
  if (!(await isInCluster(server))) return [{ endpoint, slots: undefined, replicas: [] }];
  const shards = shardsIn(await server.demand(['CLUSTER', 'SLOTS']), endpoint.host);
  if (shards === undefined) throw moveError(`${server.name} does not answer CLUSTER SLOTS as Redis does`);
  if (shards.length === 0) throw new RefusedError('CLUSTERDOWN', `${server.name} knows no master with slots`);
  return shards.map(({ master, slots, replicas }) => ({
    endpoint: { ...endpoint, ...master },
    slots,
    replicas,
  }));
}

export function infoFieldsIn(text: string): ReadonlyMap<string, string> {
  const fields = text.matchAll(/^([^#:\r\n]+):(.*)$/gm);
  return new Map(Array.from(fields, ([, name = '', value = '']) => [name, value]));
}
