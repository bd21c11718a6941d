/**
 * Invalidations and events at three machines. More of their order is in
 * `test/gateway/commands/notification-order.test.ts`.
 */
import { connect, type Socket } from 'node:net';

import { expect } from 'chai';

import { encodeCommand } from '../../../src/redis/resp/writer.ts';
import { type PiazzaServer, removeAll, startPiazzaServers } from '../../support/processes/piazza-servers.ts';
import { until } from '../../support/processes/program.ts';

const END = '$3\r\nend\r\n';

class Client {
  readonly socket: Socket;
  #text = '';

  constructor(host: string, port: number) {
    this.socket = connect({ host, port }).on('data', (bytes) => (this.#text += bytes.toString('latin1')));
  }

  /** Sends these at once. Returns all that comes before the reply to a PING behind them, without lengths and channels. */
  async say(...lines: readonly string[]): Promise<string> {
    this.socket.write(Buffer.concat([...lines, 'PING end'].map((line) => encodeCommand(line.split(' ')))));
    await until('it is answered', () => this.#text.includes(END), {
      now: () => `the socket is ${this.socket.readyState}; ${this.#text}`,
    });
    const heard = this.#text.slice(0, this.#text.indexOf(END));
    this.#text = this.#text.slice(heard.length + END.length);
    return heard
      .replaceAll(/[$*>]\d+\r\n/g, '')
      .replaceAll(/message\r\n\S+\r\n/g, '')
      .replaceAll('\r\n', ' ')
      .trim();
  }
}

describe('clients that hear of changes at three machines', () => {
  let servers: readonly PiazzaServer[];
  const clients: Client[] = [];

  before(async () => {
    servers = await startPiazzaServers(3, ['--allow-flush', 'yes']);
  });

  afterEach(() => {
    for (const { socket } of clients.splice(0)) socket.destroy();
  });

  after(() => removeAll(servers));

  async function clientAt(place: number, port: 'port' | 'readPort' = 'port'): Promise<Client> {
    const server = servers[place % servers.length];
    const client = new Client(server.host, server[port]);
    clients.push(client);
    await client.say('HELLO 3');
    return client;
  }

  for (const place of [0, 1, 2])
    describe(`at machine ${place + 1}`, () => {
      let anna: Client;
      let berta: Client;

      beforeEach(async () => {
        [anna, berta] = [await clientAt(place), await clientAt(place + 1)];
        await berta.say('FLUSHALL');
      });

      it('hear once of the writes of others, and with NOLOOP not of their own', async () => {
        expect(await anna.say('CLIENT TRACKING ON BCAST NOLOOP', 'SET own 1')).to.equal('+OK +OK');
        await berta.say('SET other 1');
        expect(await anna.say()).to.equal('invalidate other');
      });

      it('hear of their own write behind its reply', async () => {
        const heard = await anna.say('CLIENT TRACKING ON', 'GET k', 'SET k 1', 'GET k', 'DEL k');
        expect(heard).to.equal('+OK _ +OK invalidate k 1 :1 invalidate k');
      });

      it('go on tracking after a transaction that was refused', async () => {
        await berta.say('ACL SETUSER unfinished on nopass ~* +@all -exec');
        await until('the user is here', async () => (await anna.say('AUTH unfinished any')) === '+OK');
        expect(await anna.say('CLIENT TRACKING ON', 'MULTI', 'GET a', 'EXEC')).to.contain('EXECABORT');
        expect(await anna.say('GET later')).to.equal('_');
        await berta.say('SET later 1');
        expect(await anna.say()).to.equal('invalidate later');
      });

      it('get messages while they are blocked', async () => {
        await anna.say('SUBSCRIBE news');
        const heard = anna.say('BLPOP jobs 0');
        await until('it is blocked', async () => (await berta.say('CLIENT LIST')).includes('cmd=blpop'));
        await berta.say('PUBLISH news early', 'RPUSH jobs late');
        expect(await heard).to.equal('early jobs late');
      });

      it('hear of changes while they are blocked in XREAD', async () => {
        await anna.say('CLIENT TRACKING ON', 'GET cached');
        const heard = anna.say('XREAD BLOCK 0 STREAMS log 0');
        await until('it is blocked', async () => (await berta.say('CLIENT LIST')).includes('cmd=xread'));
        await berta.say('SET cached 1', 'XADD log 1 f v');
        expect(await heard).to.match(/^invalidate cached .* 1-0 f v/);
      });

      it('track from within a transaction', async () => {
        await anna.say('MULTI', 'CLIENT TRACKING ON OPTIN', 'GET a', 'EXEC');
        await anna.say('MULTI', 'CLIENT CACHING YES', 'GET b', 'EXEC', 'GET c');
        await anna.say('MULTI', 'CLIENT CACHING YES', 'EXEC', 'GET d');
        await berta.say('MSET a 1 b 1 c 1 d 1');
        expect(await anna.say()).to.equal('invalidate b');
      });

      it('hear of new keys, of misses, and of a time that has passed', async () => {
        await anna.say('CONFIG SET notify-keyspace-events AKnm', 'SUBSCRIBE __keyspace@0__:k');
        const eventsOf = async (...lines: readonly string[]): Promise<string> => {
          for (const line of lines) await berta.say(line);
          return anna.say();
        };
        expect(await eventsOf('GET k', 'XADD k 1 f v', 'XADD k 2 f v', 'EXPIRE k 0')).to.equal(
          'keymiss new xadd xadd expired',
        );
        await berta.say('MULTI', 'LLEN k', 'RPUSH k 1', 'RPUSH k 2', 'EXEC');
        expect(await eventsOf('FLUSHDB')).to.equal('keymiss new rpush rpush');
        const script = "EVAL redis.call('del','k')redis.call('get','k') 0";
        expect(await eventsOf('XGROUP CREATE k g 0 MKSTREAM', script)).to.equal(
          'new xgroup-create del keymiss',
        );
      });
    });

  it('are sent to the master by a port for reads, if they take redirects', async () => {
    const client = await clientAt(0, 'readPort');
    const redirect = `-REDIRECT ${await servers[0].namedMaster()}`;
    expect(await client.say('GET none')).to.equal('_');
    expect(await client.say('CLIENT CAPA redirect', 'GET none')).to.equal(`+OK ${redirect}`);
    expect(await client.say('READONLY', 'GET none', 'SET k 1')).to.equal(`+OK _ ${redirect}`);
  });
});
