/** Over real sockets: DNS leads a name to another server, which accepts connections, while its own server is where it was. */
import dns from 'node:dns';
import { once } from 'node:events';
import { mkdtempSync, rmSync, unwatchFile, writeFileSync } from 'node:fs';
import { syncBuiltinESMExports } from 'node:module';
import { type AddressInfo, createServer } from 'node:net';
import { tmpdir } from 'node:os';
import { join } from 'node:path';

import { expect } from 'chai';

import { epoch, slaveId } from '../../../src/common/ids.ts';
import { ClusterSecret } from '../../../src/common/io/cluster-secret.ts';
import { dialLink, type Link, listenLinks } from '../../../src/common/io/link.ts';
import { createLog } from '../../../src/common/io/log.ts';
import { names } from '../../../src/common/io/names.ts';
import { newStoreKey, proverOf } from '../../../src/common/io/store-key.ts';
import { encodeControl } from '../../../src/common/message/control-codec.ts';
import { OtherServers } from '../../../src/coordination/io/other-servers.ts';
import { SlaveConnections } from '../../../src/gateway/io/slave-connections.ts';
import { ControlLink } from '../../../src/slave/io/control-link.ts';
import { PeerLinks } from '../../../src/slave/io/peer-links.ts';
import { settings } from '../../support/fakes/gateway-world.ts';
import { PATIENCE_MS, until } from '../../support/processes/program.ts';

const [RIGHT, WRONG] = ['127.0.0.2', '127.0.0.3'];
const log = createLog({ format: 'text', level: 'error', name: 'test' });
const nothing = (): undefined => undefined;

describe('a name that leads to another server', () => {
  const [{ lookup }, { holdsOn }] = [dns, names];
  const replies = new Map<string, string>();
  const ends: (() => unknown)[] = [];
  let count = 0;
  let host: string;

  before(() => {
    const fake = (name: string, options, done): void =>
      replies.has(name)
        ? process.nextTick(() => done(undefined, [{ address: replies.get(name) }]))
        : lookup(name, options, done);
    Object.assign(dns, { lookup: fake });
    syncBuiltinESMExports();
    names.holdsOn = true;
  });

  after(() => {
    Object.assign(dns, { lookup });
    syncBuiltinESMExports();
    names.holdsOn = holdsOn;
  });

  beforeEach(() => {
    host = `server-${(count += 1)}.invalid`;
    names.restore(host, [RIGHT]);
    replies.set(host, WRONG);
  });

  afterEach(async () => {
    for (const end of ends.splice(0).reverse()) await end();
  });

  const expectRight = (): unknown => expect(names.keptOf(host)).to.deep.equal([RIGHT, WRONG]);

  function secretOf(letter: string): ClusterSecret {
    const dir = mkdtempSync(join(tmpdir(), 'piazza-names-'));
    const file = join(dir, 'secret');
    writeFileSync(file, letter.repeat(64), { mode: 0o600 });
    ends.push(() => {
      unwatchFile(file);
      rmSync(dir, { recursive: true });
    });
    return new ClusterSecret(file, log);
  }

  /** A server that answers whatever it is sent with this message. */
  async function answering(at: string, port: number, message, secret?: ClusterSecret) {
    const links = new Set<Link>();
    const handler = { frames: (link: Link) => link.send(encodeControl(message)), closed: nothing };
    const accepted = (link: Link) => links.add(link) && handler;
    const listener = await listenLinks({ host: at, port, secret, accepted });
    ends.push(() => listener.close());
    return { port: listener.port, links };
  }

  it('does not keep two slaves apart', async () => {
    const opened: string[] = [];
    const [a, b, c] = ['a', 'b', 'c'].map((name) => {
      const { store, secret } = newStoreKey();
      const self = { slave: slaveId(name), store };
      const events = {
        woken: nothing,
        closed: nothing,
        messages: nothing,
        opened: (to) => opened.push(name + to),
      };
      const links = new PeerLinks({ self, nonce: name, prove: proverOf(secret), log, events });
      ends.push(() => links.close());
      return {
        links,
        record: { id: self.slave, store, host, boot: { count: 1, nonce: name }, stage: 'alive' },
      };
    });
    const { port: peerPort } = await b.links.listen(RIGHT, 0);
    await c.links.listen(WRONG, peerPort);
    const slaves = new Map([a, b].map(({ record }) => [record.id, { ...record, peerPort }]));
    for (const { links } of [c, b, a]) links.follow({ clusterId: 'c', epoch: epoch(1), settings, slaves });
    await until('the link is open', () => opened.includes('ab'));
    expectRight();
  });

  it('does not keep a gateway from its slave', async () => {
    let [port, isOpen] = [0, false];
    for (const [at, reply] of [
      [RIGHT, '+OK'],
      [WRONG, '-ERR meant for another slave'],
    ]) {
      const server = createServer((socket) =>
        socket.on('error', nothing).on('data', () => socket.write(`${reply}\r\n`)),
      );
      await once(server.listen(port, at), 'listening');
      ({ port } = server.address() as AddressInfo);
      ends.push(() => server.close());
    }
    const events = { opened: () => (isOpen = true), replies: nothing, closed: nothing };
    const connections = new SlaveConnections(['PING'], undefined, events);
    ends.push(() => connections.close());
    connections.follow(new Map([[slaveId('b'), { host, port, nonce: 'b' }]]));
    await until('the connection is open', () => isOpen);
    expectRight();
  });

  it('is tried last after a failed handshake', async () => {
    const secret = secretOf('a');
    const { port } = await answering(RIGHT, 0, undefined, secret);
    await answering(WRONG, port, undefined, secretOf('b'));
    const handler = () => ({ frames: nothing, closed: nothing });
    const dial = () =>
      dialLink({ host, port, timeoutMs: PATIENCE_MS, secret, handler }).then(
        ({ remoteAddress }) => remoteAddress,
        () => 'failed',
      );
    expect([await dial(), await dial()]).to.deep.equal(['failed', RIGHT]);
  });

  it('does not send a slave in circles on its way to the leader', async () => {
    const { port, links } = await answering(RIGHT, 0, { kind: 'refused', why: 'not yet', isFinal: false });
    await answering(WRONG, port, {
      kind: 'refused',
      why: 'it stands by',
      isFinal: false,
      leader: `${host}:${port}`,
    });
    const registration = () => ({ kind: 'other-history' });
    const events = { registration, message: nothing, closed: nothing, unreachable: nothing };
    const control = new ControlLink({ servers: [{ host, port }], log, events });
    ends.push(() => control.close());
    control.start();
    await until('the leader is reached', () => links.size > 0);
    expectRight();
  });

  it('does not make a coordination server take one of the others for two', async () => {
    const [b, c] = [newStoreKey().store, newStoreKey().store];
    const { port, links } = await answering(RIGHT, 0, { kind: 'server-welcome', store: b, others: [] });
    await answering(WRONG, port, { kind: 'server-welcome', store: c, others: [] });
    const told: string[] = [];
    const events = {
      greeting: () => [{ kind: 'hears', isLed: false, users: 0, slackMs: 0 }],
      told: (server: string, { store }) => told.push(`${server} ${store}`),
      lost: nothing,
      absences: nothing,
    };
    replies.set(host, RIGHT);
    const servers = [host, WRONG].map((one) => ({ host: one, port }));
    const others = new OtherServers({ own: 'ours', servers, place: -1, log, events });
    ends.push(() => others.close());
    others.begin();
    await until('both have answered', () => told.length === 2);
    told.length = 0;
    replies.set(host, WRONG);
    for (const link of links) link.destroy();
    await until('it has answered again', () => told.length > 0);
    expect(told).to.deep.equal([`${host}:${port} ${b}`]);
    expectRight();
  });

  it('is dialled again until its own server has started, although the wrong one has answered first', async () => {
    const [b, c] = [newStoreKey().store, newStoreKey().store];
    const message = { kind: 'server-welcome', store: c, others: [], entry: '' };
    const { port, links } = await answering(WRONG, 0, message);
    message.entry = `${WRONG}:${port}`;
    const greeting = () => [{ kind: 'hears', isLed: false, users: 0, slackMs: 0 }];
    const events = { greeting, sign: () => greeting()[0], told: nothing, lost: nothing, absences: nothing };
    const servers = [host, WRONG].map((one) => ({ host: one, port }));
    const others = new OtherServers({ own: 'ours', servers, place: -1, log, events });
    const signs = setInterval(() => others.giveSigns(), 100);
    ends.push(
      () => others.close(),
      () => clearInterval(signs),
    );
    others.begin();
    await until('the wrong server has answered again and again', () => links.size > 3);
    await answering(RIGHT, port, { kind: 'server-welcome', store: b, others: [], entry: `${host}:${port}` });
    await until('both are reached', () => others.stores.join() === `${b},${c}`);
    expectRight();
  });
});
