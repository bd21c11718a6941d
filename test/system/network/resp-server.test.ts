/** The server shell with real sockets: order, limits, and what becomes of those who break or exceed them. */
import { networkInterfaces } from 'node:os';

import { expect } from 'chai';

import { type RespLimits, serveResp } from '../../../src/redis/frontend/connections/io/server.ts';
import { requestLimits } from '../../../src/redis/resp/request.ts';
import { OK } from '../../../src/common/reply.ts';
import { Echo, RawClient, settled, SOCKETS, TAKEN } from '../../support/fakes/echo-server.ts';
import { until } from '../../support/processes/program.ts';
import { echoScene } from './echo-scene.ts';

/** An address that a server on 127.0.0.1 takes for that of another machine. */
const elsewhere = Object.values(networkInterfaces())
  .flat()
  .find((address) => address?.family === 'IPv4' && !address.internal)?.address;

// eslint-disable-next-line eslint-js/no-restricted-syntax -- A connection's times lie between two readings of the clock.
const wallMs = (): number => Date.now();

for (const kind of SOCKETS)
  describe(`RESP server on ${kind}`, () => {
    const scene = echoScene(kind);
    const { serve, join, handed } = scene;

    describe('replies', () => {
      it('come in the order of their commands, also when they are known later', async () => {
        await serve();
        const client = await join();
        client.send(['LATER', 'a'], ['ECHO', 'b'], ['LATER', 'c'], ['ECHO', 'd']);
        await handed(4);
        expect(client.text()).to.equal('');
        expect(scene.echo.connections[0]?.pending).to.equal(2);

        scene.echo.tickets[1]?.answer(3);
        await settled();
        expect(client.text()).to.equal('');
        scene.echo.tickets[0]?.answerRaw(Buffer.from(':1\r\n'));
        expect(await client.hear(22)).to.equal(':1\r\n$1\r\nb\r\n:3\r\n$1\r\nd\r\n');
      });

      it('wait with what is held back, and are handed over again in their order', async () => {
        await serve();
        scene.echo.isHolding = true;
        const client = await join();
        client.send(['ECHO', 'a'], ['WAIT', 'b'], ['ECHO', 'c']);
        expect(await client.hear(7)).to.equal('$1\r\na\r\n');
        scene.echo.connections[0]?.resume();
        await settled();
        expect(scene.echo.batches, 'it is held back again').to.deep.equal([3, 2]);
        client.send(['ECHO', 'd']);
        await settled();
        expect(scene.echo.batches, 'nothing more is taken').to.have.length(2);

        scene.echo.isHolding = false;
        scene.echo.connections[0]?.resume();
        expect(await client.hear(28)).to.equal('$1\r\na\r\n$1\r\nb\r\n$1\r\nc\r\n$1\r\nd\r\n');
        expect(scene.echo.connections[0]?.commandCount, 'each is counted once').to.equal(4);
      });

      it('keep their order if commands are taken where they lie, and none of those is taken too early', async () => {
        await serve({ commandsMax: 4 });
        const client = await join();
        client.send(TAKEN, TAKEN, ['ECHO', 'a'], TAKEN, TAKEN, TAKEN);
        await handed(2);
        expect(scene.echo.taken, 'up to the first that cannot be taken').to.equal(2);
        client.send(TAKEN);
        await settled();
        expect(scene.echo.taken, 'while others wait').to.equal(2);
        while (scene.echo.tickets.length > 0) {
          for (const ticket of scene.echo.tickets.splice(0)) ticket.answer(1);
          await settled();
        }
        scene.echo.taken = 0;
        client.send(...Array.from({ length: 5 }, () => TAKEN));
        await settled();
        expect(scene.echo.taken, 'only as many as there is room for').to.equal(4);
        while (scene.echo.tickets.length > 0) {
          for (const ticket of scene.echo.tickets.splice(0)) ticket.answer(2);
          await settled();
        }
        const text = await client.hear(10 * 4 + 7);
        expect(text).to.equal(`${':1\r\n'.repeat(2)}$1\r\na\r\n${':1\r\n'.repeat(4)}${':2\r\n'.repeat(5)}`);
        expect(scene.echo.connections[0]?.commandCount).to.equal(12);
      });

      it('that took long are told of', async () => {
        await serve({ slowMs: 0 });
        const client = await join();
        client.send(['LATER', 'a'], ['ECHO', 'b']);
        await handed(2);
        scene.echo.tickets[0]?.answer(OK);
        await client.hear(12);
        expect(scene.echo.late).to.deep.equal(['b', 'a']);
      });

      it('to one read are asked for in one batch', async () => {
        await serve();
        const client = await join();
        client.send(...Array.from({ length: 30 }, (_, index) => ['ECHO', `${index}`]));
        await client.hear(230);
        expect(scene.echo.batches).to.deep.equal([30]);
        expect(scene.echo.connections[0]?.commandCount).to.equal(30);
      });

      it('are given to whoever has said all and closed its half', async () => {
        await serve();
        const client = await join();
        client.send(['LATER', 'a'], ['ECHO', 'b']);
        client.socket.end();
        await handed(2);
        scene.echo.tickets[0]?.answer(OK);
        expect(await client.gone()).to.equal('+OK\r\n$1\r\nb\r\n');
      });

      it('to a closed connection go nowhere', async () => {
        await serve();
        const client = await join();
        client.send(['LATER', 'a']);
        await handed(1);
        client.socket.resetAndDestroy();
        while (!scene.echo.connections[0].isClosing) await settled();
        scene.echo.tickets[0]?.answer(OK);
        while (scene.echo.ends === 0) await settled();
        expect(scene.echo.connections[0]?.pending).to.equal(0);
        expect(scene.server.connections.size).to.equal(0);
      });
    });

    describe('ends', () => {
      it('a connection after its last reply, when the handler wishes so', async () => {
        await serve();
        const client = await join();
        client.send(['LATER', 'a'], ['QUIT'], ['ECHO', 'not heard']);
        await handed(3);
        expect(client.closed).to.equal(false);
        scene.echo.tickets[0]?.answer(1);
        expect(await client.gone()).to.equal(':1\r\n+OK\r\n');
      });

      it('the connection that breaks the protocol, after its earlier replies, and no other', async () => {
        await serve();
        const [broken, other] = [await join(), await join()];
        broken.send(['LATER', 'a']);
        broken.socket.write('*1\r\n!\r\nPING\r\n');
        await handed(1);
        scene.echo.tickets[0]?.answer(1);
        expect(await broken.gone()).to.equal(":1\r\n-ERR Protocol error: expected '$', got '!'\r\n");
        other.send(['ECHO', 'a']);
        expect(await other.hear(7)).to.equal('$1\r\na\r\n');
        expect(scene.echo.ends).to.equal(1);
      });

      it('every connection when it closes, after what was answered', async () => {
        await serve();
        const all = [await join(), await join()];
        all[0]?.send(['LATER', 'a'], ['LATER', 'b']);
        await handed(2);
        scene.echo.tickets[0]?.answer(1);
        await scene.server.close();
        expect(await all[0]?.gone()).to.equal(':1\r\n');
        expect(await all[1]?.gone()).to.equal('');
        expect(scene.echo.ends).to.equal(2);
      });

      it('with one client more than it may have', async () => {
        await serve({ connectionsMax: 1 });
        const first = await join();
        await settled();
        const second = await join();
        expect(await second.gone()).to.equal('-ERR max number of clients reached\r\n');
        first.send(['ECHO', 'a']);
        expect(await first.hear(7)).to.equal('$1\r\na\r\n');
        expect(scene.echo.connections).to.have.length(1);
      });

      (elsewhere === undefined ? it.skip : it)('with other machines before its own', async () => {
        await serve({ connectionsMax: 33 });
        const joinFrom = async (from?: string): Promise<RawClient> => {
          const client = await RawClient.connect(scene.server.port, '127.0.0.1', from);
          scene.clients.push(client);
          client.send(['ECHO', 'a']);
          return client;
        };
        expect(await (await joinFrom(elsewhere)).hear(7)).to.equal('$1\r\na\r\n');
        const second = await joinFrom(elsewhere);
        expect(await second.gone()).to.equal('-ERR max number of clients reached\r\n');
        expect(await (await joinFrom()).hear(7), 'the operator').to.equal('$1\r\na\r\n');
      });
    });

    describe('a client that has not logged in', () => {
      const serveClosed = async (limits: Partial<RespLimits> = {}): Promise<void> => {
        await serve(limits);
        scene.echo.isClosed = true;
      };

      it('may send what it needs to log in, and all else after that, without waiting', async () => {
        await serveClosed();
        const client = await join();
        client.send(['AUTH', 'x'.repeat(16 * 1024)], ['LATER', 'x'.repeat(1_000_000)], ['ECHO', 'a']);
        expect(await client.hear(5)).to.equal('+OK\r\n');
        await handed(3);
        scene.echo.tickets[0]?.answer(OK);
        expect(await client.hear(17)).to.equal('+OK\r\n+OK\r\n$1\r\na\r\n');
      });

      it('is cut off when it begins a long command', async () => {
        await serveClosed();
        const [many, long] = [await join(), await join()];
        many.socket.write('*11\r\n');
        expect(await many.gone()).to.equal('-ERR Protocol error: unauthenticated multibulk length\r\n');
        long.socket.write('*2\r\n$4\r\nAUTH\r\n$16385\r\n');
        expect(await long.gone()).to.equal('-ERR Protocol error: unauthenticated bulk length\r\n');
      });

      it('makes room for others when there is no place left', async () => {
        await serveClosed({ connectionsMax: 2 });
        const user = await join();
        user.send(['AUTH', 'a']);
        await user.hear(5);
        const stranger = await join();
        await settled();
        const second = await join();
        expect(await stranger.gone()).to.equal('');
        second.send(['AUTH', 'a']);
        expect(await second.hear(5)).to.equal('+OK\r\n');
        const third = await join();
        expect(await third.gone()).to.equal('-ERR max number of clients reached\r\n');
        expect([scene.server.connections.size, scene.echo.ends]).to.deep.equal([2, 1]);
      });

      it('is cut off before those who have', async () => {
        await serveClosed({ processGatheredBytesMax: 100_000 });
        const [user, stranger] = [await join(), await join()];
        user.send(['AUTH', 'a']);
        await user.hear(5);
        stranger.socket.write(`*2\r\n$10000\r\n${'x'.repeat(5_000)}`);
        await settled();
        user.socket.write(`*2\r\n$150000\r\n${'x'.repeat(98_000)}`);
        expect(await stranger.gone()).to.equal('');
        expect(user.closed).to.equal(false);
        user.socket.write('x'.repeat(10_000));
        await user.gone();
      });
    });

    describe('too much', () => {
      it('of a command is answered with LIMIT in its place, and the connection lives', async () => {
        await serve({ request: { ...requestLimits, argumentBytesMax: 100 } });
        const client = await join();
        client.send(['LATER', 'a'], ['ECHO', 'x'.repeat(200_000)], ['ECHO', 'b']);
        await handed(2);
        scene.echo.tickets[0]?.answer(1);
        expect(await client.hear(30)).to.match(
          /^:1\r\n-LIMIT an argument of 200000 bytes.*\r\n\$1\r\nb\r\n$/,
        );
      });

      it('of large commands waits until those before it are answered, and small ones go on', async () => {
        await serve({ largeBytesMax: 1, processRequestBytesMax: 1 << 20 });
        const [first, second, small] = [await join(), await join(), await join()];
        const large = ['LATER', 'x'.repeat(18 << 20)];
        first.send(large);
        await handed(1);
        second.send(large);
        small.send(['ECHO', 'a']);
        expect(await small.hear(7)).to.equal('$1\r\na\r\n');
        expect(scene.echo.tickets).to.have.length(1);
        scene.echo.tickets[0]?.answer(1);
        await handed(3);
        scene.echo.tickets[1]?.answer(2);
        expect([await first.hear(4), await second.hear(4)]).to.deep.equal([':1\r\n', ':2\r\n']);
      });

      it('unanswered waits: so many commands, the rest when half of them are answered', async () => {
        await serve({ commandsMax: 10 });
        const client = await join();
        client.send(...Array.from({ length: 25 }, () => ['LATER', 'a']));
        await handed(10);
        for (const ticket of scene.echo.tickets.splice(0, 4)) ticket.answer(1);
        await handed(10);
        for (const ticket of scene.echo.tickets.splice(0, 2)) ticket.answer(1);
        await handed(16);
        while (scene.echo.tickets.length > 0) {
          for (const ticket of scene.echo.tickets.splice(0)) ticket.answer(1);
          await settled();
        }
        expect(await client.hear(100)).to.equal(':1\r\n'.repeat(25));
      });

      it('unanswered of one client leaves its share to another', async () => {
        await serve({ commandsMax: 32 });
        const [greedy, other] = [await join(), await join()];
        greedy.send(...Array.from({ length: 100 }, () => ['LATER', 'a']));
        await handed(32);
        other.send(...Array.from({ length: 100 }, () => ['LATER', 'b']));
        await handed(48);
        for (const ticket of scene.echo.tickets.splice(0, 32)) ticket.answer(1);
        await handed(64);
      });

      it('unanswered waits: so many bytes, but a single command may be larger', async () => {
        await serve({ requestBytesMax: 10_000 });
        const client = await join();
        const large = ['LATER', 'x'.repeat(30_000)];
        client.send(large, large, ['LATER', 'a']);
        await handed(1);
        scene.echo.tickets[0]?.answer(1);
        await handed(2);
        scene.echo.tickets[1]?.answer(1);
        await handed(3);
        scene.echo.tickets[2]?.answer(1);
        expect(await client.hear(12)).to.equal(':1\r\n'.repeat(3));
      });

      it('unanswered of all clients together lets everybody wait, until half of it is answered', async () => {
        await serve({ processRequestBytesMax: 10_000 });
        const [first, second] = [await join(), await join()];
        first.send(['LATER', 'x'.repeat(10_000)]);
        await handed(1);
        second.send(['ECHO', 'a']);
        await handed(1);
        scene.echo.tickets[0]?.answer(1);
        expect(await first.hear(4)).to.equal(':1\r\n');
        expect(await second.hear(7)).to.equal('$1\r\na\r\n');
      });

      it('unanswered of clients does not stop the link of a gateway, which may bring the same commands', async () => {
        await serve({ processRequestBytesMax: 10_000 });
        const link = await join();
        link.send(['ECHO', 'a']);
        await link.hear(7);
        for (const { open } of scene.server.connections.values()) open.isForMany = true;
        (await join()).send(['LATER', 'x'.repeat(10_000)]);
        await handed(2);
        link.send(['ECHO', 'b']);
        expect(await link.hear(14)).to.equal('$1\r\na\r\n$1\r\nb\r\n');
      });

      it('unanswered of one that has left takes room until it is answered', async () => {
        await serve({ processRequestBytesMax: 10_000 });
        const [first, second] = [await join(), await join()];
        first.send(['LATER', 'x'.repeat(10_000)]);
        await handed(1);
        second.send(['ECHO', 'a']);
        await handed(1);
        first.socket.resetAndDestroy();
        await handed(1);
        scene.echo.tickets[0]?.answer(OK);
        expect(await second.hear(7)).to.equal('$1\r\na\r\n');
      });

      it('unanswered of others may follow on that of a client: it goes on all the same', async () => {
        await serve({ commandsMax: 4, processRequestBytesMax: 10_000 });
        const [first, second] = [await join(), await join()];
        first.send(...Array.from({ length: 6 }, () => ['LATER', 'a']));
        await handed(4);
        second.send(['LATER', 'x'.repeat(10_000)]);
        await handed(5);
        for (const ticket of scene.echo.tickets.splice(0, 4)) ticket.answer(1);
        await handed(5);
        scene.echo.tickets[0]?.answer(2);
        await handed(7);
      });

      it('begun and not finished ends the connection that has begun most', async () => {
        await serve({ processGatheredBytesMax: 200_000 });
        const [small, large] = [await join(), await join()];
        small.socket.write(`*1\r\n$100000\r\n${'x'.repeat(90_000)}`);
        await settled();
        large.socket.write(`*1\r\n$200000\r\n${'x'.repeat(150_000)}`);
        await large.gone();
        small.socket.write(`${'x'.repeat(10_000)}\r\n`);
        expect(await small.hear(100_000)).to.have.length(100_011);
      });
    });

    it('says where it listens, and refuses a port that is taken', async () => {
      await serve();
      const taken = serveResp({ host: '127.0.0.1', port: scene.server.port, handler: new Echo() });
      expect(await taken.catch((error: unknown) => error)).to.have.property('code', 'EADDRINUSE');
    });

    it('has a second port for clients that only read, numbered with the others', async () => {
      await serve();
      const port = await scene.server.listenForReads(0);
      const taken = scene.server.listenForReads(scene.server.port);
      expect(await taken.catch((error: unknown) => error)).to.have.property('code', 'EADDRINUSE');
      await join();
      await settled();
      const reader = await RawClient.connect(port);
      scene.clients.push(reader);
      reader.send(['ECHO', 'a']);
      expect(await reader.hear(7)).to.equal('$1\r\na\r\n');
      const seen = Array.from(scene.server.connections.values(), ({ id, isForReads, readOnly }) => [
        id,
        isForReads,
        readOnly,
      ]);
      expect(seen.map(String)).to.deep.equal(['1,false,false', '2,true,true']);
      await scene.server.close();
      expect(await RawClient.connect(port).catch((error: unknown) => error)).to.have.property(
        'code',
        'ECONNREFUSED',
      );
      await serve();
    });

    it('knows how much each client has brought and taken, and when it was last active', async () => {
      await serve();
      const earliest = wallMs();
      const client = await join();
      await until('it is accepted', () => scene.echo.connections.length === 1);
      const latest = wallMs();
      await settled();
      const [connection] = scene.echo.connections;
      const before = connection.lastActiveAtMs;
      for (const atMs of [before, connection.openedAtMs]) expect(atMs).to.be.within(earliest - 5, latest + 5);
      client.send(['ECHO', 'a']);
      await client.hear(7);
      expect((connection?.lastActiveAtMs ?? 0) - before).to.be.at.least(1);
      expect(connection?.lastActiveAtMs).to.be.at.most(wallMs() + 1);
      const read = '*2\r\n$4\r\nECHO\r\n$1\r\na\r\n'.length;
      expect(scene.server.traffic).to.deep.equal({ read, reads: 1, written: 7 });
    });

    it('knows its clients by number and address', async () => {
      await serve();
      const both = [await join(), await join()];
      await settled();
      expect([...scene.server.connections.keys()]).to.deep.equal([1, 2]);
      expect(scene.server.connections.get(1)?.remoteAddress).to.equal(
        `127.0.0.1:${both[0]?.socket.localPort}`,
      );
      expect(scene.server.connections.get(1)?.localAddress).to.equal(`127.0.0.1:${scene.server.port}`);
    });
  });
