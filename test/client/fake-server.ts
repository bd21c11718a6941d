/**
 * A server that speaks just enough RESP to misbehave on demand: it hands each command to a function, which
 * answers with a reply, or hangs up, or says nothing.
 */
import { createServer, type AddressInfo, type Socket } from 'node:net';

import { Failure, type Reply } from '../../src/common/reply.ts';
import { encodeReply } from '../../src/redis/resp/writer.ts';

export type Behaviour = (args: readonly string[]) => { readonly reply: Reply } | 'hang-up' | 'silence';

export interface FakeServer {
  readonly port: number;
  readonly address: string;
  /** Every command that arrived, its arguments joined by blanks. */
  readonly heard: readonly string[];
  close(): Promise<void>;
}

const noSuchCommand = new Failure("ERR unknown command 'PIAZZA'");

/** `numbersWrites`: whether it lets clients number their writes, as Piazza does, or knows nothing of that, as Redis. */
export async function fakeServer(behaviour: Behaviour, { numbersWrites = false } = {}): Promise<FakeServer> {
  const heard: string[] = [];
  const sockets = new Set<Socket>();
  const server = createServer((socket) => {
    sockets.add(socket);
    socket.on('close', () => sockets.delete(socket));
    socket.on('error', () => undefined);
    let rest = '';
    socket.on('data', (chunk) => {
      rest += chunk.toString('latin1');
      for (let taken = take(rest); taken !== undefined; taken = take(rest)) {
        rest = taken.rest;
        const command = taken.args.join(' ');
        if (command === 'PIAZZA ONCE') {
          socket.write(encodeReply(numbersWrites ? Date.now() : noSuchCommand, 2));
          continue;
        }
        heard.push(command);
        const reply = behaviour(taken.args);
        if (reply === 'hang-up') socket.destroy();
        else if (reply !== 'silence') socket.write(encodeReply(reply.reply, 2));
      }
    });
  });
  await new Promise<void>((resolve) => {
    server.listen(0, '127.0.0.1', resolve);
  });
  const { port } = server.address() as AddressInfo; // It listens on TCP.
  const close = (): Promise<void> =>
    new Promise((resolve) => {
      for (const socket of sockets) socket.destroy();
      server.close(() => {
        resolve();
      });
    });
  return { port, address: `127.0.0.1:${port}`, heard, close };
}

/** The first whole command in the text (latin1), and what follows it. */
function take(text: string): { readonly args: readonly string[]; readonly rest: string } | undefined {
  const head = /^\*(\d+)\r\n/.exec(text);
  if (head === null) return undefined;
  const args: string[] = [];
  let at = head[0].length;
  for (let count = Number(head[1]); count > 0; count -= 1) {
    const length = /^\$(\d+)\r\n/.exec(text.slice(at, at + 16));
    if (length === null) return undefined;
    const from = at + length[0].length;
    const end = from + Number(length[1]);
    if (text.length < end + 2) return undefined;
    args.push(text.slice(from, end));
    at = end + 2;
  }
  return { args, rest: text.slice(at) };
}
