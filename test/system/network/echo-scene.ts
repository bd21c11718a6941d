/** An echo server with its clients, for each test of the `describe` that calls this. */
import { expect } from 'chai';
import type { RespLimits, RespServer } from '../../../src/redis/frontend/connections/io/server.ts';
import { Echo, RawClient, serveEcho, settled, type SOCKETS } from '../../support/fakes/echo-server.ts';

export function echoScene(kind: (typeof SOCKETS)[number]) {
  let server: RespServer;
  let echo: Echo;
  const clients: RawClient[] = [];

  const serve = async (limits: Partial<RespLimits> = {}): Promise<void> => {
    echo = new Echo();
    server = await serveEcho(kind, echo, { limits });
  };

  const join = async (): Promise<RawClient> => {
    const client = await RawClient.connect(server.port);
    clients.push(client);
    return client;
  };

  /** Until so many commands were handed over, and no more. */
  const handed = async (count: number): Promise<void> => {
    while (echo.handed < count) await settled();
    await settled();
    expect(echo.handed).to.equal(count);
  };

  afterEach(async () => {
    for (const client of clients.splice(0)) client.socket.destroy();
    await server.close();
  });

  return {
    serve,
    join,
    handed,
    clients,
    get server() {
      return server;
    },
    get echo() {
      return echo;
    },
  };
}
