/** A gateway takes a slave for silent unless it hears that a long command gets on. */
import { once } from 'node:events';
import { createServer } from 'node:net';

import { expect } from 'chai';

import { socketsOf, takeOver } from '../../../src/common/io/sockets/sockets.ts';
import { SLICE_BYTES } from '../../../src/common/util/slices.ts';
import { ClientConnection } from '../../../src/redis/resp/io/client-connection.ts';

const SLICES = 6;
const LONG = Buffer.alloc(SLICES * SLICE_BYTES + 1, 'x');

describe('a long command', () => {
  // The order matters: a process keeps its epoll sockets once it has opened them.
  const kinds = [
    ['a client', undefined, 'net'],
    ["a busy link on Node's sockets", takeOver, 'net'],
    ['a busy link on the fastest sockets', takeOver, 'auto'],
  ] as const;

  for (const [name, move, sockets] of kinds)
    it(`of ${name} arrives in its place, and reports each slice`, async () => {
      await socketsOf(sockets);
      const chunks: Buffer[] = [];
      const server = createServer((socket) =>
        socket.on('data', (chunk) => {
          chunks.push(chunk);
          if (chunk.at(-1) === 'z'.charCodeAt(0)) socket.end('+OK\r\n');
        }),
      ).listen(0, '127.0.0.1');
      await once(server, 'listening');
      let reports = 0;
      await new Promise((resolve) => {
        const connection = new ClientConnection(
          { host: '127.0.0.1', port: server.address().port, keepAliveMs: 0 },
          {
            opened: () =>
              [Buffer.from('a'), LONG, Buffer.from('z')].forEach((bytes) => connection.send(bytes)),
            progressed: () => (reports += 1),
            replies: () => undefined,
            closed: resolve,
          },
          move,
        );
      });
      server.close();
      expect(
        Buffer.concat(chunks).equals(Buffer.concat([Buffer.from('a'), LONG, Buffer.from('z')])),
      ).to.equal(true);
      expect(reports).to.equal(SLICES);
    });
});
