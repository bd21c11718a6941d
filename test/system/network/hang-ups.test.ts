/** A client that hangs up while its commands are held back, with real sockets. */
import { expect } from 'chai';

import { fault } from '../../../src/common/fault.ts';
import { OK } from '../../../src/common/reply.ts';
import { GIVEN_UP_MS } from '../../../src/redis/frontend/connections/input-end.ts';
import { settled, SOCKETS } from '../../support/fakes/echo-server.ts';
import { pause, until } from '../../support/processes/program.ts';
import { echoScene } from './echo-scene.ts';
import { FOR_PROTOCOL } from '../../../src/common/wire/greeting.ts';

for (const kind of SOCKETS)
  describe(`a held-back client on ${kind}`, () => {
    const scene = echoScene(kind);
    const { serve, join, handed } = scene;

    it('is found to have hung up behind its unread commands, which are then dropped', async () => {
      await serve();
      scene.echo.isHolding = true;
      const client = await join();
      client.send(['WAIT', 'a']);
      await handed(1);
      const [connection] = scene.echo.connections;
      expect(connection.hasHungUp()).to.equal(false);
      client.send(['ECHO', 'b'.repeat(300_000)]);
      client.socket.end();
      await until('all is read, with no further poll', () => connection.inputBytes > 300_000);
      await until('it has hung up', () => connection.hasHungUp());
      connection.closeAfterReplies();
      expect([await client.gone(), scene.echo.handed]).to.deep.equal(['', 1]);
    });

    /** A client has sent these commands behind one that is not answered, and only that one may be open. */
    async function stalledWith(commands: readonly string[][]) {
      await serve({ commandsMax: 1 });
      const client = await join();
      client.send(['LATER', 'a'], ...commands);
      // A pause would count towards giving up.
      while (scene.echo.handed < 1) await new Promise(setImmediate);
      return client;
    }

    // Node's sockets lose what they have not read when the connection is reset.
    for (const count of kind === 'net' ? [50] : [50, 90])
      it(`has all of ${count} kB run after a reset, before a new client's command`, async () => {
        const client = await stalledWith(Array(count).fill(['ECHO', 'e'.repeat(1_000)]));
        await until('all is sent', () => client.socket.writableLength === 0);
        client.socket.resetAndDestroy();
        await settled();
        const next = await join();
        next.send(['ECHO', 'next']);
        await handed(1);
        scene.echo.tickets[0].answer(OK);
        expect(await next.hear(10)).to.equal('$4\r\nnext\r\n');
        expect(scene.echo.handed).to.equal(count + 2);
        await until('the first client is forgotten', () => scene.echo.ends === 1);
      });

    it("holds no other server's greeting back", async () => {
      (await stalledWith([['ECHO', 'b']])).socket.destroy();
      await settled();
      (await join()).send(['PIAZZA', 'READER', FOR_PROTOCOL]);
      await handed(2);
    });

    it('has the rest dropped after the cluster has failed one of its commands', async () => {
      (await stalledWith([['ECHO', 'b']])).socket.destroy();
      await settled();
      scene.echo.tickets[0].answer(fault('CLUSTERDOWN'));
      await until('it is forgotten', () => scene.echo.ends === 1);
      expect(scene.echo.handed).to.equal(1);
    });

    it('has the rest dropped after a failure, although it has turned replies off', async () => {
      await serve({ commandsMax: 1 });
      const client = await join();
      await until('it is accepted', () => scene.echo.connections.length === 1);
      scene.echo.connections[0].muted = Infinity;
      client.send(['LATER', 'a'], ['ECHO', 'b']);
      client.socket.end();
      await handed(1);
      scene.echo.tickets[0].answer(fault('CLUSTERDOWN'));
      await client.gone();
      expect(scene.echo.handed).to.equal(1);
    });

    it('has no more replies made at once after a reset than before', async () => {
      const client = await stalledWith(Array(1_000).fill(['VALUE', '100000']));
      const [connection] = scene.echo.connections;
      const reply = connection.reply.bind(connection);
      let bytesMax = 0;
      connection.reply = (value) => {
        reply(value);
        bytesMax = Math.max(bytesMax, connection.outputBytes);
      };
      client.socket.resetAndDestroy();
      await settled();
      scene.echo.tickets[0].answer(OK);
      await until('it is forgotten', () => scene.echo.ends === 1);
      expect([scene.echo.handed, bytesMax > 0 && bytesMax < 3 << 20]).to.deep.equal([1_001, true]);
    });

    it('is not overtaken if it logs in, sends and closes behind another departure', async () => {
      await serve({ commandsMax: 1 });
      scene.echo.isClosed = true;
      const [first, second, third] = [await join(), await join(), await join()];
      for (const client of [first, second]) {
        client.send(['AUTH'], ['LATER', 'a'], ['LATER', 'b']);
        client.socket.end();
        await settled();
      }
      third.send(['AUTH'], ['ECHO', 'last']);
      for (let answered = 0; answered < 4; answered += 1) {
        await until('the next is handed over', () => scene.echo.tickets.length > answered);
        await settled();
        expect(third.text()).not.to.include('last');
        scene.echo.tickets[answered].answer(OK);
      }
      expect(await third.hear(15)).to.include('last');
    });

    it('delays no new client if it has not logged in', async () => {
      await serve();
      scene.echo.isClosed = scene.echo.isHolding = true;
      const client = await join();
      client.send(['WAIT', 'a'], ['ECHO', 'b']);
      client.socket.end();
      await handed(1);
      scene.echo.isClosed = false;
      (await join()).send(['ECHO', 'next']);
      await settled();
      expect(scene.echo.handed).to.equal(2);
    });

    it('has not given up while its commands make progress', async () => {
      const client = await stalledWith([['LATER', 'b']]);
      const [connection] = scene.echo.connections;
      let hasGivenUp = false;
      connection.onGivenUp = () => (hasGivenUp = true);
      // eslint-disable-next-line eslint-js/no-restricted-syntax -- It outlasts the time after which a client has given up.
      await pause(GIVEN_UP_MS + 20);
      scene.echo.tickets[0].answer(OK);
      await client.hear(5);
      client.socket.end();
      await until('its end is noticed', () => connection.hasHungUp());
      expect(hasGivenUp).to.equal(false);
    });

    it('keeps its commands if the server notices its hang-up late, after long work', async () => {
      const client = await stalledWith([
        ['LATER', 'b'],
        ['ECHO', 'c'],
      ]);
      scene.echo.tickets[0].answer(OK);
      while (scene.echo.tickets.length < 2) await new Promise(setImmediate);
      // The end must have left before the work begins, since the system tells when it came.
      await new Promise((resolve) => client.socket.end(resolve));
      // eslint-disable-next-line eslint-js/no-restricted-syntax -- The work outlasts the time after which a client has given up.
      for (const end = performance.now() + GIVEN_UP_MS + 50; performance.now() < end;);
      await until('its end is noticed', () => scene.echo.connections[0].hasHungUp());
      scene.echo.tickets[1].answer(OK);
      await client.gone();
      expect(scene.echo.handed).to.equal(3);
    });

    it('has given up if it has waited before it hangs up', async () => {
      const client = await stalledWith([['ECHO', 'b']]);
      let hasGivenUp = false;
      scene.echo.connections[0].onGivenUp = () => (hasGivenUp = true);
      // eslint-disable-next-line eslint-js/no-restricted-syntax -- It outlasts the time after which a client has given up.
      await pause(GIVEN_UP_MS + 20);
      client.socket.destroy();
      await until('the handler is told', () => hasGivenUp);
      scene.echo.tickets[0].answer(OK);
      await until('it is forgotten', () => scene.echo.ends === 1);
      expect(scene.echo.handed, 'the rest is dropped').to.equal(1);
    });
  });
