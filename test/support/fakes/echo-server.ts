/** A RESP server that echoes, on either kind of sockets, and clients that see every byte. */
import { once } from 'node:events';
import { connect, type Socket } from 'node:net';

import { expect } from 'chai';

import { DEFAULT_USER } from '../../../src/redis/acl/user.ts';
import { openUsers } from '../../../src/redis/acl/users.ts';
import { OK } from '../../../src/common/reply.ts';
import {
  type Request,
  type RespConnection,
  type RespHandler,
  type RespServer,
  type RespServerOptions,
  serveResp,
  type Ticket,
} from '../../../src/redis/frontend/connections/io/server.ts';
import { encodeCommand } from '../../../src/redis/resp/writer.ts';
import type { Input } from '../../../src/common/wire/in-place.ts';

/** The kinds of sockets that this machine has. Both must pass every test. */
export const SOCKETS = process.platform === 'linux' ? (['net', 'epoll'] as const) : (['net'] as const);

/** Long enough for what has been sent over the loopback to have been looked at. */
const SETTLE_MS = 60;
/** A stall can use up that time before any socket is read, so the event loop also gets this many turns. */
const SETTLE_TURNS = 20;

export async function settled(): Promise<void> {
  await new Promise((resolve) => setTimeout(resolve, SETTLE_MS));
  for (let turn = 0; turn < SETTLE_TURNS; turn += 1) await new Promise(setImmediate);
}

/** A client that reads only when told to, and keeps all it was sent. */
export class RawClient {
  readonly socket: Socket;
  received = Buffer.alloc(0);
  closed = false;
  #chunks: Buffer[] = [];

  private constructor(socket: Socket) {
    this.socket = socket;
    socket.on('error', () => undefined);
    socket.on('data', (chunk: Buffer) => this.#chunks.push(chunk));
    socket.on('close', () => (this.closed = true));
  }

  static async connect(port: number, host = '127.0.0.1', from?: string): Promise<RawClient> {
    const socket = connect({
      host,
      port,
      noDelay: true,
      ...(from === undefined ? {} : { localAddress: from }),
    });
    const client = new RawClient(socket);
    await once(socket, 'connect');
    return client;
  }

  send(...commands: readonly (readonly (string | Buffer)[])[]): void {
    this.socket.write(Buffer.concat(commands.map((args) => encodeCommand(args))));
  }

  /** All that came so far, once it is at least so long, or the connection is closed. */
  async hear(length: number): Promise<string> {
    while (this.#size() < length && !this.closed) await new Promise((resolve) => setTimeout(resolve, 1));
    return this.text();
  }

  text(): string {
    this.received = Buffer.concat([this.received, ...this.#chunks]);
    this.#chunks = [];
    return this.received.toString('latin1');
  }

  #size(): number {
    return this.#chunks.reduce((sum, chunk) => sum + chunk.length, this.received.length);
  }

  async gone(): Promise<string> {
    return await this.hear(Infinity);
  }
}

const somebody = openUsers.get(DEFAULT_USER);

/** The command that is taken from the bytes in which it came. */
export const TAKEN = ['LATER', 'taken'] as const;
const TAKEN_BYTES = encodeCommand(TAKEN);

/**
 * A handler whose reply is the command's last argument; a command named LATER gets a ticket instead,
 * VALUE a value of so many bytes, AUTH lets the client in, QUIT is the end.
 */
export class Echo implements RespHandler {
  /** How many commands were taken in place. */
  taken = 0;
  readonly tickets: Ticket[] = [];
  readonly batches: number[] = [];
  readonly connections: RespConnection[] = [];
  readonly late: (string | undefined)[] = [];
  isHolding = false;
  /** Whether clients have to log in, with the command AUTH. */
  isClosed = false;
  ends = 0;

  opened(connection: RespConnection): void {
    if (!this.isClosed) connection.user = somebody;
    this.connections.push(connection);
  }

  commands(connection: RespConnection, commands: readonly Request[]): void {
    this.batches.push(commands.length);
    for (const { args } of commands) {
      if (this.isHolding && args[0]?.toString() === 'WAIT') return connection.suspend();
      this.#answer(connection, args);
      if (!connection.isOpen) return;
    }
  }

  takeInPlace(connection: RespConnection, input: Input): boolean {
    const { bytes, at, end } = input;
    if (!bytes.subarray(at, end).subarray(0, TAKEN_BYTES.length).equals(TAKEN_BYTES)) return false;
    input.at += TAKEN_BYTES.length;
    connection.accept(
      TAKEN.map((arg) => Buffer.from(arg)),
      TAKEN_BYTES.length,
    );
    this.tickets.push(connection.defer());
    this.taken += 1;
    return true;
  }

  #answer(connection: RespConnection, args: readonly Buffer[]): void {
    const last = args.at(-1) ?? Buffer.alloc(0);
    switch (args[0]?.toString()) {
      case 'LATER':
        this.tickets.push(connection.defer());
        return;
      case 'VALUE':
        connection.reply(Buffer.alloc(Number(last.toString()), 'v'));
        return;
      case 'AUTH':
        connection.user = somebody;
        connection.reply(OK);
        return;
      case 'QUIT':
        connection.reply(OK);
        connection.closeAfterReplies();
        return;
      default:
        connection.reply(last);
    }
  }

  slow(_: RespConnection, args: readonly Buffer[]): void {
    this.late.push(args.at(-1)?.toString());
  }

  closed(): void {
    this.ends += 1;
  }

  get handed(): number {
    return this.batches.reduce((sum, size) => sum + size, 0);
  }
}

/** Serves on a port that the system picks, with these sockets and no others. */
export async function serveEcho(
  kind: (typeof SOCKETS)[number],
  handler: Echo,
  {
    limits,
    host = '127.0.0.1',
    encryption,
    log,
  }: Partial<Pick<RespServerOptions, 'limits' | 'encryption' | 'log'>> & {
    readonly host?: string | undefined;
  } = {},
): Promise<RespServer> {
  const server = await serveResp({
    host,
    port: 0,
    handler,
    limits,
    encryption,
    log,
    sockets: kind === 'net' ? 'net' : 'auto',
  });
  expect(server.sockets).to.equal(kind);
  return server;
}
