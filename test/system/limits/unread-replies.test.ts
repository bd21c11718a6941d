/** Clients that do not read their replies, or read them late: nothing hangs, nothing is lost, and there is a limit. */
import { expect } from 'chai';

import type { RespLimits, RespServer } from '../../../src/redis/frontend/connections/io/server.ts';
import { encodeCommand } from '../../../src/redis/resp/writer.ts';
import { Echo, RawClient, serveEcho, settled, SOCKETS } from '../../support/fakes/echo-server.ts';

for (const kind of SOCKETS)
  describe(`unread replies on ${kind}`, () => {
    let server: RespServer;
    let echo: Echo;
    let lines: string[] = [];
    const clients: RawClient[] = [];

    const serve = async (limits: Partial<RespLimits>): Promise<void> => {
      echo = new Echo();
      lines = [];
      server = await serveEcho(kind, echo, { limits, log: { warn: (line) => lines.push(line) } });
    };

    const join = async (): Promise<RawClient> => {
      const client = await RawClient.connect(server.port);
      clients.push(client);
      return client;
    };

    afterEach(async () => {
      for (const client of clients.splice(0)) client.socket.destroy();
      await server.close();
    });

    it('let the commands of that client wait, and nothing is lost', async () => {
      await serve({ outputPauseBytes: 200_000, commandsMax: 4 });
      const [slow, other] = [await join(), await join()];
      slow.socket.pause();
      const count = 400;
      slow.send(...Array.from({ length: count }, () => ['VALUE', '100000']));
      // Only when the system's own buffers are full does anything wait here.
      while ((echo.connections[0]?.outputBytes ?? 0) === 0) await settled();
      other.send(['ECHO', 'a']);
      expect(await other.hear(7)).to.equal('$1\r\na\r\n');
      expect(echo.handed).to.be.below(count);
      expect(echo.connections[0]?.outputBytes).to.be.at.most(700_000);

      slow.socket.resume();
      const one = `$100000\r\n${'v'.repeat(100_000)}\r\n`;
      expect((await slow.hear(count * one.length)) === one.repeat(count)).to.equal(true);
    });

    it('do not keep a client from writing all before it reads anything', async () => {
      await serve({ outputPauseBytes: 100_000, requestBytesMax: 100_000 });
      const client = await join();
      client.socket.pause();
      const value = 'x'.repeat(1_000_000);
      const asked = Buffer.concat(new Array<Buffer>(30).fill(encodeCommand(['ECHO', value])));
      await new Promise((resolve) => client.socket.write(asked, resolve));
      client.socket.resume();
      const replies = `$1000000\r\n${value}\r\n`.repeat(30);
      expect((await client.hear(replies.length)) === replies).to.equal(true);
    });

    it('are given in full to a client that has said all and closed its half', async () => {
      await serve({ outputPauseBytes: 100_000 });
      const client = await join();
      client.socket.pause();
      client.send(...Array.from({ length: 200 }, () => ['VALUE', '100000']));
      client.socket.end();
      await settled();
      client.socket.resume();
      const replies = `$100000\r\n${'v'.repeat(100_000)}\r\n`.repeat(200);
      expect((await client.gone()) === replies).to.equal(true);
    });

    it('that are too many end the connection with most of them, and the log says why', async () => {
      await serve({ processUnreadBytesMax: 10_000_000, requestBytesMax: 10_000 });
      const [greedy, modest] = [await join(), await join()];
      greedy.socket.pause();
      modest.socket.pause();
      modest.send(...Array.from({ length: 10 }, () => ['VALUE', '100000']));
      greedy.socket.write(Buffer.alloc(40_000_000, encodeCommand(['ECHO', 'x'.repeat(9_975)])));
      while (echo.ends === 0) await settled();
      expect(lines).to.have.length(1);
      expect(lines[0]).to.match(
        /^client 1 at 127\.0\.0\.1:\d+ \(default\) was cut off: it has not read \d+\.\d MiB of answers, /,
      );
      modest.socket.resume();
      expect(await modest.hear(1_000_110)).to.have.length(1_000_110);
    });

    it('count while they wait behind a late one', async () => {
      await serve({ processUnreadBytesMax: 1_000_000 });
      const client = await join();
      client.socket.pause();
      client.send(...Array.from({ length: 30 }, () => ['LATER', 'a']));
      while (echo.handed < 30) await settled();
      // All but the first, so that everything waits behind it.
      for (const ticket of echo.tickets.slice(1)) ticket.answer(Buffer.alloc(100_000));
      while (echo.ends === 0) await settled();
      expect(echo.connections[0]?.outputBytes).to.equal(0);
      echo.tickets[0]?.answer(1);
      expect(server.connections.size).to.equal(0);
    });
  });
