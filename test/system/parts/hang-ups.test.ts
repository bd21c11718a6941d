/** A client that hangs up while its commands are held back, with real sockets. */
import { expect } from 'chai';

import { SOCKETS } from '../../support/fakes/echo-server.ts';
import { until } from '../../support/processes/program.ts';
import { echoScene } from './echo-scene.ts';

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
  });
