/**
 * One connection, one question or pipeline at a time, and the plain truth about what became of it.
 *
 *     no connection                     refused: nothing was sent
 *     a reply, or an error            as it says
 *     the connection breaks, or time    unknown: it may have been done, or may be done yet
 *
 * It sends nothing twice. If it knows several addresses, it goes to the next one when a connection fails.
 */
import { connect, type Socket } from 'node:net';

import { decodeReply, ReplyScanner } from '../../src/redis/resp/scanner.ts';
import type { Address } from '../../src/common/address.ts';
import { faults } from '../../src/common/fault.ts';
import { replyOf } from '../judge/answer.ts';
import type { Answer } from '../judge/history.ts';
import { commandBytes } from '../support/clients/wire.ts';
import type { Heard } from './history.ts';

const CONNECT_MS = 1_000;

export const BROKEN = 'the connection broke';

const definite = new Set([
  ...Object.entries(faults)
    .filter(([, fault]) => fault.definite)
    .map(([code]) => code),
  'MOVED',
  'OOM',
]);

export const codeOf = (text: string): string => text.split(' ', 1)[0] ?? '';

/** What a reply says about its operation. */
export function heardOf(reply: Answer): Heard {
  if (reply === null || typeof reply !== 'object' || !('error' in reply))
    return { kind: 'answer', answer: reply };
  // It tells of what is there, and that nothing was done.
  if (reply.error.startsWith('ERR value')) return { kind: 'answer', answer: reply };
  return { kind: definite.has(codeOf(reply.error)) ? 'refused' : 'unknown', why: reply.error };
}

export class RespClient {
  readonly #addresses: readonly Address[];
  /** How often it has gone to the next address. */
  #moves = 0;
  /** Sent first on every new connection, and to be answered with OK. */
  readonly #greeting: readonly string[] | undefined;
  #socket: Socket | undefined;
  #scanner = new ReplyScanner();
  #opened = 0;
  /** The question that is open, and where it was asked. */
  #open: { readonly socket: Socket; readonly settle: (heard: Heard, isForAll?: true) => void } | undefined;

  constructor(addresses: readonly Address[], greeting?: readonly string[]) {
    this.#addresses = addresses;
    this.#greeting = greeting;
  }

  /** How many connections there have been. */
  get opened(): number {
    return this.#opened;
  }

  /** What became of it, within that time. */
  async ask(command: readonly string[], withinMs: number): Promise<Heard> {
    return (await this.askAll([command], withinMs))[0];
  }

  /** Each reply has that time. With `gapMs`, the second half of the pipeline is sent so much later. */
  async askAll(
    commands: readonly (readonly string[])[],
    withinMs: number,
    gapMs?: number,
  ): Promise<readonly Heard[]> {
    const socket = this.#socket ?? (await this.#connect(withinMs));
    if (socket === undefined) return commands.map(() => ({ kind: 'refused', why: 'no connection' }));
    const replies = this.#replies(socket, commands.length, withinMs);
    const parts = commands.map((command) => commandBytes(...command));
    const rest = gapMs === undefined ? [] : parts.splice(parts.length >> 1);
    socket.write(Buffer.concat(parts));
    if (rest.length > 0) setTimeout(() => socket.write(Buffer.concat(rest)), gapMs);
    return replies;
  }

  end(): void {
    this.#socket?.destroy();
    this.#socket = undefined;
  }

  /** Ends the connection, if there is one, and makes the next one to the next address. */
  leave(): void {
    if (this.#socket !== undefined) this.#over(this.#socket, 'the client has left');
  }

  async #connect(withinMs: number): Promise<Socket | undefined> {
    const { host, port } = this.#addresses[this.#moves % this.#addresses.length] as Address; // It has one at least.
    const socket = connect(port, host);
    socket.setNoDelay(true);
    const isOpen = await new Promise<boolean>((resolve) => {
      const timer = setTimeout(() => resolve(false), CONNECT_MS);
      socket.once('connect', () => resolve(true));
      socket.once('close', () => resolve(false));
      socket.on('error', () => undefined); // The close that follows tells.
      socket.once('close', () => clearTimeout(timer));
      socket.once('connect', () => clearTimeout(timer));
    });
    if (!isOpen) {
      this.#moves += 1;
      socket.destroy();
      return undefined;
    }
    this.#scanner = new ReplyScanner();
    this.#socket = socket;
    this.#opened += 1;
    socket.on('data', (chunk: Buffer) => this.#hear(chunk));
    socket.once('close', () => this.#over(socket, BROKEN));
    if (this.#greeting === undefined) return socket;
    const greeted = await this.ask(this.#greeting, withinMs);
    if (greeted.kind === 'answer') return this.#socket;
    this.end();
    return undefined;
  }

  #replies(socket: Socket, count: number, withinMs: number): Promise<readonly Heard[]> {
    return new Promise((resolve) => {
      const replies: Heard[] = [];
      const timer = setTimeout(() => this.#over(socket, 'no answer in time'), withinMs);
      const settle = (heard: Heard, isForAll = false): void => {
        replies.push(...Array<Heard>(isForAll ? count - replies.length : 1).fill(heard));
        if (replies.length < count) return void timer.refresh();
        clearTimeout(timer);
        this.#open = undefined;
        resolve(replies);
      };
      this.#open = { socket, settle };
      if (socket.destroyed) this.#over(socket, BROKEN);
    });
  }

  #hear(chunk: Buffer): void {
    this.#scanner.push(chunk);
    for (let scanned = this.#scanner.next(); scanned !== undefined; scanned = this.#scanner.next()) {
      const reply = scanned.kind === 'reply' ? decodeReply(scanned.raw) : undefined;
      if (scanned.kind === 'broken') throw new Error(`an answer that is none: ${scanned.why}`);
      this.#open?.settle(heardOf(replyOf(reply)));
    }
  }

  #over(socket: Socket, why: string): void {
    if (this.#socket === socket) {
      this.#socket = undefined;
      this.#moves += 1;
    }
    socket.destroy();
    // That a connection has closed may be heard when the next one is in use.
    if (this.#open?.socket === socket) this.#open.settle({ kind: 'unknown', why }, true);
  }
}
