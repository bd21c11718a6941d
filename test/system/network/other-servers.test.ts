/** The links of a coordination server to the others, over real sockets. */
import { once } from 'node:events';
import { type AddressInfo, createServer, type Server, type Socket } from 'node:net';

import { expect } from 'chai';

import { OtherServers } from '../../../src/coordination/io/other-servers.ts';

describe('the links to other coordination servers, once they are closed,', () => {
  const host = '127.0.0.1';
  let server: Server;
  let others: OtherServers;
  let port: number;
  let hellos: number;

  beforeEach(async () => {
    server = createServer((socket) => socket.resume()).listen(0, host);
    await once(server, 'listening');
    ({ port } = server.address() as AddressInfo);
    hellos = 0;
    const serverHello = () => {
      hellos += 1;
      return { kind: 'hears', isLed: false, users: 0, slackMs: 0 };
    };
    const events = { serverHello, lost: () => undefined };
    others = new OtherServers({ own: 'ours', servers: [{ host, port }], place: -1, events });
  });

  afterEach(() => server.close());

  it('ask for no hello when a dial succeeds late: the store that has it may be closed', async () => {
    others.begin();
    others.close();
    const [socket] = (await once(server, 'connection')) as [Socket];
    await once(socket, 'end');
    expect(hellos).to.equal(0);
  });

  it('take on no further server', () => {
    others.close();
    others.begin();
    expect(others.listed).to.deep.equal([]);
  });
});
