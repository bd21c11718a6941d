/** A connection for commands and answers of any size. It shares no code with the servers that it is to judge. */
import type { Socket } from 'node:net';

import { connected } from '../support/processes/real-redis.ts';
import type { Command } from './scene.ts';

/** A single value is its sign and its text, as `:1` or `$text`. A null of RESP2 is `_$` or `_*`. */
export type Answer = string | Aggregate;

/** Of a map, names and values take turns. */
export interface Aggregate {
  readonly sign: string;
  readonly items: readonly Answer[];
}

/** A server that says nothing for so long hangs, however busy the machine is. */
const SILENCE_MS_MAX = 120_000;

export class Connection {
  readonly #socket: Socket;
  readonly #open: { readonly sign: string; readonly items: Answer[]; readonly count: number }[] = [];
  #unread: Buffer[] = [];
  /** How many bytes must still come before reading can go on. */
  #missing = 0;
  #replies: Answer[] = [];
  #trouble: string | undefined;
  #wake = (): void => undefined;

  private constructor(socket: Socket) {
    this.#socket = socket.setNoDelay();
    socket.on('data', (bytes) => this.#onData(bytes));
    socket.on('error', ({ message }) => this.#fail(`the connection has failed: ${message}`));
    socket.on('close', () => this.#fail('the connection was closed'));
    socket.on('timeout', () => this.#fail(`nothing came for ${SILENCE_MS_MAX} ms`));
  }

  static async to(port: number, host?: string): Promise<Connection> {
    return new Connection(await connected(port, host));
  }

  /** Sends all at once. */
  async pipeline(commands: readonly Command[]): Promise<readonly Answer[]> {
    this.#socket.setTimeout(SILENCE_MS_MAX);
    this.send(commands);
    while (this.#replies.length < commands.length) {
      if (this.#trouble !== undefined)
        throw new Error(`after ${this.#replies.length} of ${commands.length} answers ${this.#trouble}`);
      await new Promise<void>((resolve) => (this.#wake = resolve));
    }
    this.#socket.setTimeout(0);
    const replies = this.#replies;
    this.#replies = [];
    if (replies.length > commands.length) throw new Error('more answers came than commands were sent');
    return replies;
  }

  /** For commands whose replies are fetched with `take`. */
  send(commands: readonly Command[]): void {
    this.#socket.write(commands.map(wireOf).join(''), 'latin1');
  }

  /** The replies and pushes that have come since the last time. */
  take(): readonly Answer[] {
    if (this.#trouble !== undefined) throw new Error(this.#trouble);
    return this.#replies.splice(0);
  }

  async ask(command: Command): Promise<Answer> {
    const [reply = ''] = await this.pipeline([command]);
    return reply;
  }

  close(): void {
    this.#socket.destroy();
  }

  #fail(trouble: string): void {
    this.#trouble ??= trouble;
    this.#wake();
  }

  #onData(chunk: Buffer): void {
    this.#unread.push(chunk);
    this.#missing -= chunk.length;
    if (this.#missing > 0) return;
    const bytes = Buffer.concat(this.#unread);
    let at = 0;
    for (let next = this.#read(bytes, at); next > at; next = this.#read(bytes, at)) at = next;
    this.#unread = [bytes.subarray(at)];
    this.#wake();
  }

  /** Reads a value or the head of an aggregate, if it is all there. Answers with where the next begins. */
  #read(bytes: Buffer, at: number): number {
    const lineEnd = bytes.indexOf('\r\n', at);
    if (lineEnd === -1) return at;
    const line = bytes.toString('latin1', at, lineEnd);
    const [sign, body] = [line.charAt(0), lineEnd + 2];
    const count = Number(line.slice(1)) * (sign === '%' ? 2 : 1);
    if (!'$=*~%>'.includes(sign)) this.#add(line);
    else if (count === -1) this.#add(`_${sign}`);
    else if (sign === '$' || sign === '=') return this.#readText(bytes, body, count) ? body + count + 2 : at;
    else if (count === 0) this.#add({ sign, items: [] });
    else this.#open.push({ sign, items: [], count });
    return body;
  }

  #readText(bytes: Buffer, at: number, length: number): boolean {
    this.#missing = at + length + 2 - bytes.length;
    if (this.#missing <= 0) this.#add(`$${bytes.toString('latin1', at, at + length)}`);
    return this.#missing <= 0;
  }

  #add(reply: Answer): void {
    const parent = this.#open.at(-1);
    (parent?.items ?? this.#replies).push(reply);
    if (parent === undefined || parent.items.length < parent.count) return;
    this.#open.pop();
    this.#add({ sign: parent.sign, items: parent.items });
  }
}

const wireOf = (command: Command): string =>
  `*${command.length}\r\n${command.map((arg) => `$${arg.length}\r\n${arg}\r\n`).join('')}`;

/** The single values in it, in their order. */
export const valuesIn = (reply: Answer): readonly string[] =>
  typeof reply === 'string' ? [reply] : reply.items.flatMap(valuesIn);

/** The texts in it, without their signs. */
export const textsIn = (reply: Answer): readonly string[] =>
  valuesIn(reply).flatMap((value) => (value.startsWith('$') ? [value.slice(1)] : []));
