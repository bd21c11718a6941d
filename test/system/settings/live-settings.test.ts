/** `loglevel` and `tcp-keepalive` take effect while a server runs. */
import { once } from 'node:events';
import { readFileSync } from 'node:fs';
import { connect } from 'node:net';

import { expect } from 'chai';
import { Redis } from 'ioredis';

import { type PiazzaServer, removeAll, startPiazzaServers } from '../../support/processes/piazza-servers.ts';
import { until } from '../../support/processes/program.ts';

/** In how many seconds Linux asks a new client whether it is there; undefined: never. */
async function keepAliveOf({ host, port }: PiazzaServer): Promise<number | undefined> {
  const socket = connect({ host, port });
  const hex = (number = 0): string => number.toString(16).toUpperCase().padStart(4, '0');
  try {
    socket.write('PING\r\n');
    await once(socket, 'data');
    // The server's end of the connection, once it waits for no acknowledgement.
    const line = new RegExp(`:${hex(port)} \\w+:${hex(socket.localPort)} 01 \\S+ 0([02]):(\\w+)`);
    let found: readonly string[] = [];
    await until('the reply is acknowledged', () => {
      found = line.exec(readFileSync('/proc/net/tcp', 'latin1')) ?? [];
      return found.length > 0;
    });
    return found[1] === '0' ? undefined : parseInt(found[2] ?? '', 16) / 100;
  } finally {
    socket.destroy();
  }
}

for (const sockets of ['auto', 'net'])
  describe(`a server with --sockets ${sockets}`, () => {
    let server: PiazzaServer;
    let client: Redis;

    before(async () => {
      const args = ['--sockets', sockets, '--tcp-keepalive', '100', '--log-level', 'warn'];
      [server] = (await startPiazzaServers(1, args)) as readonly [PiazzaServer];
      client = new Redis({ host: server.host, port: server.port, protocol: 2 });
    });

    after(async () => {
      client.disconnect();
      await removeAll([server]);
    });

    it('asks new clients whether they are there after tcp-keepalive', async () => {
      expect(await keepAliveOf(server)).to.be.within(70, 100);
      await client.config('SET', 'tcp-keepalive', '1000');
      expect(await keepAliveOf(server)).to.be.within(970, 1_000);
      await client.config('SET', 'tcp-keepalive', '0');
      expect(await keepAliveOf(server)).to.equal(undefined);
      await client.config('SET', 'tcp-keepalive', '2000000000');
      expect(await keepAliveOf(server)).to.be.within(32_700, 32_767);
    });

    it('logs from loglevel on', async () => {
      expect(await client.config('GET', 'loglevel')).to.deep.equal(['loglevel', 'warning']);
      for (const loglevel of ['nothing', 'debug', 'verbose', 'notice', 'warning']) {
        await client.config('SET', 'loglevel', loglevel);
        await client.eval('for level = 0, 3 do redis.log(level, "at " .. ARGV[1] .. level) end', 0, loglevel);
      }
      const logged = (): readonly string[] =>
        server.program.errors.join('\n').match(/(?<=at )[a-z]+\d/g) ?? [];
      await until('the last line has come', () => logged().includes('warning3'));
      expect(logged().join(' ')).to.equal(
        'debug0 debug1 debug2 debug3 verbose1 verbose2 verbose3 notice2 notice3 warning3',
      );
    });
  });
