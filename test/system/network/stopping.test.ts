import { expect } from 'chai';

import { DEFAULT_USER } from '../../../src/redis/acl/user.ts';
import { openUsers } from '../../../src/redis/acl/users.ts';
import { ConnectionRouter } from '../../../src/slave/io/connection-router.ts';
import { Echo, RawClient, serveEcho, SOCKETS } from '../../support/fakes/echo-server.ts';

describe('a server that is stopping', () => {
  it('hangs up on a new client without an error, however long its first command is', async () => {
    const echo = new Echo();
    const router = new ConnectionRouter(echo, { firstUserOf: () => openUsers.get(DEFAULT_USER) });
    const server = await serveEcho(SOCKETS[0], router, {});
    router.dismiss();
    try {
      const client = await RawClient.connect(server.port);
      client.send(['ECHO', ...'abcdefghijkl']);
      expect([await client.gone(), echo.handed]).to.deep.equal(['', 0]);
    } finally {
      await server.close();
    }
  });
});
