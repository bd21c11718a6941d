import { expect } from 'chai';

import { PiazzaClient } from '../../src/client/client.ts';
import { PiazzaError, RefusedError } from '../../src/client/errors.ts';
import { Failure, OK, type Reply } from '../../src/common/reply.ts';
import { PROTOCOL } from '../../src/common/wire/protocol.ts';
import { type FakeServer, fakeServer } from './fake-server.ts';

const ofRedis = [Buffer.from('server'), Buffer.from('redis')];

const ofPiazza = (version: string, protocol?: number): Reply => [
  ...ofRedis,
  Buffer.from('piazza_version'),
  Buffer.from(version),
  ...(protocol === undefined ? [] : [Buffer.from('piazza_protocol'), protocol]),
];

describe('the handshake of the library', () => {
  let [server, client]: [FakeServer?, PiazzaClient?] = [];
  let greeting: Reply;

  beforeEach(async () => {
    server = await fakeServer(([name]) =>
      name === 'QUIT' ? 'hang-up' : { reply: name === 'HELLO' ? greeting : OK },
    );
    client = await PiazzaClient.connect({ addresses: [server.address] });
  });

  afterEach(() => Promise.all([client.close(), server.close()]));

  const errorOfDrain = () => client.drain('a').catch((error: unknown) => error);

  it('is made once for a connection', async () => {
    greeting = ofPiazza('9.9.9', PROTOCOL);
    await client.drain('a');
    await client.forget('a');
    expect(server.heard).to.deep.equal(['HELLO', 'PIAZZA DRAIN a', 'PIAZZA FORGET a']);
  });

  for (const [version, protocol, text] of [
    ['0.5.0', undefined, /0\.5\.0, whose protocol is older .*stop all servers, install, and start them$/],
    ['0.5.1', PROTOCOL - 1, /0\.5\.1, whose protocol is older /],
    ['9.9.9', PROTOCOL + 1, /9\.9\.9, whose protocol is newer .*of the cluster's release$/],
  ] as const)
    it(`refuses a cluster of ${version}, and sends it no order`, async () => {
      greeting = ofPiazza(version, protocol);
      const error = await errorOfDrain();
      expect(error).to.be.instanceOf(PiazzaError).and.not.instanceOf(RefusedError);
      expect(error).to.include({ code: 'PROTOCOL', definite: true }).and.property('message').match(text);
      expect(server.heard).to.deep.equal(['HELLO']);
    });

  it('notices an upgrade once it has connected again', async () => {
    greeting = ofPiazza('9.9.8', PROTOCOL);
    await client.drain('a');
    greeting = ofPiazza('9.9.9', PROTOCOL + 1);
    await client.command(['QUIT']).catch(() => undefined);
    await client.command(['PING']);
    expect(await errorOfDrain()).to.include({ code: 'PROTOCOL' });
  });

  it('is not made for commands on data', async () => {
    greeting = ofPiazza('0.5.0');
    await client.command(['SET', 'k', 'v']);
    expect(server.heard).to.deep.equal(['SET k v']);
  });

  it('leaves it to a Redis to refuse the command', async () => {
    for (greeting of [new Failure("ERR unknown command 'HELLO'"), ofRedis]) await client.drain('a');
    expect(server.heard.filter((command) => command !== 'HELLO')).to.have.length(2);
  });
});
