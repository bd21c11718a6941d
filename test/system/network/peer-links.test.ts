/** Links between two slaves over real sockets: what is urgent goes beside the data, as long as the data is taken. */
import { type AddressInfo, connect, createServer, type Server, type Socket } from 'node:net';

import { expect } from 'chai';

import { epoch, slaveId } from '../../../src/common/ids.ts';
import { createLog } from '../../../src/common/io/log.ts';
import { newStoreKey, proverOf } from '../../../src/common/io/store-key.ts';
import type { SlaveRecord, View } from '../../../src/common/view.ts';
import type { PeerMessage } from '../../../src/slave/peers/messages.ts';
import { PeerLinks } from '../../../src/slave/io/peer-links.ts';
import { GRACE_MS } from '../../../src/slave/peers/data-watch.ts';
import { settled } from '../../support/fakes/echo-server.ts';
import { settings } from '../../support/fakes/gateway-world.ts';
import { PATIENCE_MS, pause, until } from '../../support/processes/program.ts';

const HOST = '127.0.0.1';
const KEYS = { a: newStoreKey(), b: newStoreKey() };
const STORES = { a: KEYS.a.store, b: KEYS.b.store };

const PING: PeerMessage = { kind: 'ping', sentAt: 1, items: [] };
const DATA: PeerMessage = { kind: 'commit', items: [] };

type Name = keyof typeof STORES;

/** One end, and what it has heard. */
class End {
  readonly heard: string[] = [];
  readonly links: PeerLinks;

  constructor(name: Name, { secret } = KEYS[name]) {
    this.links = new PeerLinks({
      self: { slave: slaveId(name), store: STORES[name] },
      nonce: `nonce-${name}`,
      prove: proverOf(secret),
      log: createLog({ format: 'text', level: 'error', name }),
      events: {
        woken: () => undefined,
        opened: () => this.heard.push('opened'),
        closed: () => this.heard.push('closed'),
        messages: (_, messages) => this.heard.push(...messages.map(({ kind }) => kind)),
      },
    });
  }
}

/** Stands between the two, and can stop what goes from `a` to `b` on one of the connections. */
class Way {
  readonly #server: Server;
  /** Those from `a`, in the order in which they were made: data first. */
  readonly sockets: Socket[] = [];

  constructor(port: number) {
    this.#server = createServer((socket) => {
      this.sockets.push(socket);
      const onward = connect({ host: HOST, port });
      socket.on('error', () => undefined).pipe(onward);
      onward.on('error', () => undefined).pipe(socket);
      socket.on('close', () => onward.destroy());
      onward.on('close', () => socket.destroy());
    });
  }

  async open(): Promise<number> {
    await new Promise<void>((resolve) => this.#server.listen(0, HOST, resolve));
    return (this.#server.address() as AddressInfo).port; // It listens on a port.
  }

  close(): void {
    for (const socket of this.sockets) socket.destroy();
    this.#server.close();
  }
}

const recordOf = (name: Name, peerPort: number): SlaveRecord => ({
  id: slaveId(name),
  store: STORES[name],
  boot: { count: 1, nonce: `nonce-${name}` },
  host: HOST,
  port: 1,
  peerPort,
  pid: 1,
  stage: 'alive',
});

describe('links between slaves', () => {
  let [a, b] = [new End('a'), new End('b')];
  let way: Way;
  let looking: NodeJS.Timeout;
  let view: View;
  const to = slaveId('b');

  beforeEach(async () => {
    [a, b] = [new End('a'), new End('b')];
    way = new Way((await b.links.listen(HOST, 0)).port);
    const slaves = [recordOf('a', 1), recordOf('b', await way.open())];
    view = {
      clusterId: 'c',
      epoch: epoch(1),
      settings,
      configurations: [],
      slaves: new Map(slaves.map((record) => [record.id, record])),
    };
    for (const { links } of [b, a]) links.follow(view);
    looking = setInterval(() => {
      for (const { links } of [a, b]) links.lookAround(PATIENCE_MS);
    }, 50);
    await until('the second connection is greeted', () => way.sockets[1]?.bytesWritten > 0);
    await settled();
  });

  afterEach(async () => {
    clearInterval(looking);
    await Promise.all([a.links.close(), b.links.close()]);
    way.close();
  });

  it('let a ping overtake data, but not for long where data is not taken', async () => {
    way.sockets[0]?.unpipe().pause();
    b.heard.length = 0;
    a.links.send(to, [DATA, PING]);
    await until('the ping has come', () => b.heard.includes('ping'));
    expect(b.heard).to.deep.equal(['ping']);

    a.links.lookAround(PATIENCE_MS);
    // eslint-disable-next-line eslint-js/no-restricted-syntax -- It outlasts the time after which data is overdue.
    await pause(GRACE_MS + 500);
    b.heard.length = 0;
    a.links.send(to, [PING]);
    await settled();
    expect(b.heard, 'while data is overdue').to.deep.equal([]);
  });

  it('are refused to whoever claims to be another slave, and knows everything but its key', async () => {
    const stranger = new End('a', newStoreKey());
    const before = way.sockets.length;
    stranger.links.follow(view);
    await until('it has tried again', () => way.sockets.length >= before + 3);
    await stranger.links.close();
    expect([stranger.heard, a.heard]).to.deep.equal([[], ['opened']]);
  });

  it('end with either of their two connections, and are made anew', async () => {
    way.sockets[1]?.destroy();
    await until('they are made anew', () => way.sockets.length >= 4);
    for (const { heard } of [a, b])
      expect(heard.filter((arg) => /ed$/.test(arg))).to.deep.equal(['opened', 'closed', 'opened']);
  });
});
