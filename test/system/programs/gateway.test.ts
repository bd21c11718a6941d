import { createServer, type Server } from 'node:net';

import { expect } from 'chai';
import { Redis } from 'ioredis';
import { createClient } from 'redis';

import { epoch, type Partition, partition, type SlaveId, slaveId, storeId } from '../../../src/common/ids.ts';
import { SERVER } from '../../../src/redis/acl/user.ts';
import { type RespServer, serveResp } from '../../../src/redis/frontend/connections/io/server.ts';
import { Settings } from '../../../src/redis/settings/settings.ts';
import { Failure, OK, type Reply } from '../../../src/common/reply.ts';
import { partitionOf, slotOf } from '../../../src/common/slot.ts';
import type { SlaveRecord, View } from '../../../src/common/view.ts';
import type { Gateway } from '../../../src/gateway/io/port.ts';
import { serveGateway } from '../../../src/gateway/io/gateway-server.ts';
import { openAccounts } from '../../support/fakes/dispatcher-options.ts';
import { settings } from '../../support/fakes/gateway-world.ts';
import { PATIENCE_MS, until } from '../../support/processes/program.ts';
import { DatasetState } from '../../../src/redis/frontend/session/dataset-state.ts';

const PARTITIONS = 4;
/** Only for the tests that wait for it. */
const REQUEST_TIMEOUT_MS = 600;

let requestTimeoutMs: number;
const settingsNow = (): View['settings'] => ({
  ...settings,
  partitions: PARTITIONS,
  requestTimeoutMs,
  failureTimeoutMs: PATIENCE_MS,
});

/** A slave as far as the gateway can see: keys, the right to refuse, and silence. */
class FakeSlave {
  readonly id: SlaveId;
  readonly keys = new Map<string, Buffer>();
  readonly heard: string[] = [];
  refusing: string | undefined;
  silent = false;
  nonce = 'first';
  #latched = new Set<string>();
  #server: RespServer | undefined;

  constructor(id: string) {
    this.id = slaveId(id);
  }

  get port(): number {
    return this.#server?.port ?? 0;
  }

  async listen(port = 0): Promise<this> {
    this.#latched = new Set();
    this.#server = await serveResp({
      host: '127.0.0.1',
      port,
      handler: {
        // Without a user, a connection may send only short commands.
        opened: (connection) => void (connection.user = SERVER),
        commands: (connection, requests) => {
          for (const { args } of requests) {
            if (this.silent) connection.defer();
            else connection.reply(this.#answer(args.map(String)));
          }
        },
        closed: () => undefined,
      },
    });
    return this;
  }

  async close(): Promise<void> {
    await this.#server?.close();
  }

  #answer(args: readonly string[]): Reply {
    const [name = '', first = ''] = args;
    this.heard.push(args.join(' '));
    if (name === 'PIAZZA') return this.#piazza(first, args.slice(2));
    const place = `${partitionOf(slotOf(first), PARTITIONS)}`;
    if (this.refusing !== undefined) this.#latched.add(place);
    if (this.#latched.has(place)) return new Failure(this.refusing ?? 'TRYAGAIN behind a refusal');
    return this.#evaluate(args);
  }

  #evaluate(args: readonly string[]): Reply {
    const [name = '', first = '', second = ''] = args;
    switch (name.toUpperCase()) {
      case 'SET':
        this.keys.set(first, Buffer.from(second));
        return OK;
      case 'GET':
        return this.keys.get(first);
      case 'MGET':
        return args.slice(1).map((arg) => this.keys.get(arg));
      case 'DEL':
        return args.slice(1).filter((arg) => this.keys.delete(arg)).length;
      default:
        return new Failure(`ERR a fake slave does not know ${name}`);
    }
  }

  #piazza(arg: string, [place = '', after = '']: readonly string[]): Reply {
    if (arg === 'RESUME') this.#latched.delete(place);
    if (arg !== 'SCANPART') return OK;
    const inside = [...this.keys]
      .filter(([name]) => `${partitionOf(slotOf(name), PARTITIONS)}` === place)
      .sort();
    const next = inside.find(([name]) => name > Buffer.from(after, 'base64').toString());
    if (next === undefined) return [Buffer.from(''), []];
    const [name, value] = next;
    return [Buffer.from(Buffer.from(name).toString('base64')), [Buffer.from(name), value, 0]];
  }
}

function viewOf(owners: readonly FakeSlave[], count: number, dead: readonly FakeSlave[] = []): View {
  const store = storeId('0'.repeat(32));
  const records = [...new Set([...owners, ...dead])].map((slave): SlaveRecord => ({
    id: slave.id,
    store,
    boot: { count: 1, nonce: slave.nonce },
    host: '127.0.0.1',
    port: slave.port,
    peerPort: 1,
    readPort: 2,
    pid: 1,
    stage: dead.includes(slave) ? 'dead' : 'alive',
  }));
  return {
    clusterId: 'c',
    epoch: epoch(count),
    settings: settingsNow(),
    slaves: new Map(records.map((record) => [record.id, record])),
    configurations: owners.map(({ id }) => ({
      epoch: epoch(count),
      members: [{ slave: id, store }],
      ownerNonce: 'n',
    })),
  };
}

const nothingLost: ReadonlySet<Partition> = new Set();

describe('gateway, over sockets', () => {
  let gateway: Gateway;
  let s1: FakeSlave;
  let s2: FakeSlave;
  let client: Redis;
  let strangers: Server[];

  async function open(timeoutMs: number): Promise<void> {
    requestTimeoutMs = timeoutMs;
    strangers = [];
    s1 = await new FakeSlave('s1').listen();
    s2 = await new FakeSlave('s2').listen();
    gateway = await serveGateway({
      name: { id: 'c'.repeat(32), start: 1 },
      host: '127.0.0.1',
      port: 0,
      settings: settingsNow(),
      readFrom: 'owner',
      // Fake slaves conduct no rounds.
      pipelineOrder: 'partition',
      allowFlush: false,
      version: '0.0.0',
      configuration: new Settings(),
      accounts: openAccounts(),
      dataset: new DatasetState(),
      callbacks: {
        admin: (args) => (String(args[1]) === 'STATUS' ? Buffer.from('{"state":"healthy"}') : undefined),
        info: () => [],
      },
    });
    gateway.updateView(viewOf([s1, s2, s1, s2], 1), nothingLost);
    client = new Redis({ port: gateway.port, maxRetriesPerRequest: 0, retryStrategy: () => undefined });
    client.on('error', () => undefined);
  }

  async function close(): Promise<void> {
    client.disconnect();
    await Promise.all([gateway.close(), s1.close(), s2.close()]);
    for (const stranger of strangers) stranger.close();
  }

  beforeEach(() => open(PATIENCE_MS));
  afterEach(close);

  const beImpatient = (): Promise<void> => close().then(() => open(REQUEST_TIMEOUT_MS));

  it('takes every key from a client that knows nothing of clusters', async () => {
    const names = Array.from({ length: 500 }, (_, place) => `key:${place}`);
    await Promise.all(names.map((name) => client.set(name, `value of ${name}`)));
    const values = await Promise.all(names.map((name) => client.get(name)));
    expect(values).to.deep.equal(names.map((name) => `value of ${name}`));
    expect(s1.keys.size + s2.keys.size).to.equal(500);
    expect(s1.keys.size).to.be.within(100, 400);
    expect(await Promise.all(names.map((name) => client.del(name)))).to.deep.equal(names.map(() => 1));
    expect(await client.get('key:1')).to.equal(null);
    expect(gateway.counters).to.deep.include({ waiting: 0, inFlight: 0, clients: 1 });
  });

  it('speaks RESP3, nulls included', async () => {
    const modern = await createClient({ RESP: 3, url: `redis://127.0.0.1:${gateway.port}` }).connect();
    await modern.set('a', '1');
    expect(
      await Promise.all([modern.get('a'), modern.get('absent'), modern.mGet(['{a}absent', 'a', '{a}b'])]),
    ).to.deep.equal(['1', null, [null, '1', null]]);
    modern.destroy();
  });

  it('answers what is about itself, in order with what is not', async () => {
    const results = await client.pipeline().set('a', '1').ping().get('a').call('PIAZZA', 'STATUS').exec();
    expect(results?.map(([, reply]) => reply)).to.deep.equal(['OK', 'PONG', '1', '{"state":"healthy"}']);
    expect(await client.call('PIAZZA', 'NONSENSE').catch(String)).to.match(/unknown subcommand 'NONSENSE'/);
    expect(await client.call('CLUSTER', 'NODES')).to.match(/myself,slave/);
    expect(await client.info()).to.match(/cluster_enabled:1/);
  });

  it('walks the whole ring', async () => {
    const names = Array.from({ length: 40 }, (_, place) => `key:${place}`);
    await Promise.all(names.map((name) => client.set(name, 'v')));
    const seen: string[] = [];
    let cursor = '0';
    do {
      const page = (await client.call('PIAZZA', 'SCAN', cursor, '1')) as [string, string[]];
      cursor = page[0];
      seen.push(...page[1].slice(0, 1));
    } while (cursor !== '0');
    expect(seen.sort()).to.deep.equal(names.sort());
  });

  it('waits out a refusal, in order, and says RESUME', async () => {
    s1.refusing = s2.refusing = 'TRYAGAIN moving';
    const writes = ['1', '2', '3', '4'].map((value) => client.set('a', value));
    await until('tried again', () =>
      [...s1.heard, ...s2.heard].some((line) => line.startsWith('PIAZZA RESUME')),
    );
    s1.refusing = s2.refusing = undefined;
    expect(await Promise.all(writes)).to.deep.equal(['OK', 'OK', 'OK', 'OK']);
    expect(await client.get('a')).to.equal('4');
  });

  it('follows a partition to its new owner', async () => {
    s1.refusing = s2.refusing = 'MOVED 1 127.0.0.1:1';
    const write = client.set('a', '1');
    const s3 = await new FakeSlave('s3').listen();
    gateway.updateView(viewOf([s3, s3, s3, s3], 2), nothingLost);
    expect(await write).to.equal('OK');
    expect(s3.keys.get('a')?.toString()).to.equal('1');
    await s3.close();
  });

  // `test/gateway/gateway.test.ts` shows on a simulated clock that the answer is not late either.
  it('answers after its time when nobody can', async () => {
    await beImpatient();
    await until('linked', async () => (await client.get('a')) === null);
    await Promise.all([s1.close(), s2.close()]);
    // eslint-disable-next-line eslint-js/no-restricted-syntax -- A lower bound holds on any machine.
    const start = performance.now();
    expect(await client.get('a').catch(String)).to.match(/CLUSTERDOWN/);
    // eslint-disable-next-line eslint-js/no-restricted-syntax -- A lower bound holds on any machine.
    expect(performance.now() - start).to.be.at.least(REQUEST_TIMEOUT_MS - 50);
  });

  it('finds a slave again that was started anew', async () => {
    await client.set('a', '1');
    const { port } = s1;
    await s1.close();
    const values = Promise.all(['a', 'b', 'c', 'd'].map((name) => client.get(name)));
    await until('a read waits', () => gateway.counters.waiting > 0);
    await s1.listen(port);
    expect(await values).to.include('1');
  });

  it('sends what was on its way to a slave that is declared dead to the next owner', async () => {
    await client.set('a', '1');
    s1.silent = s2.silent = true;
    const write = client.set('a', '2').catch(String);
    await until('the write is on its way', () => gateway.counters.inFlight === 1);
    const other = new Redis({ port: gateway.port });
    const read = other.get('a');
    await until('the read is on its way', () => gateway.counters.inFlight === 2);
    const s3 = await new FakeSlave('s3').listen();
    s3.keys.set('a', Buffer.from('from the copy'));
    gateway.updateView(viewOf([s3, s3, s3, s3], 2, [s1, s2]), nothingLost);
    expect(await write).to.equal('OK');
    expect(await read).to.equal('2');
    other.disconnect();
    await s3.close();
  });

  it('refuses what is lost, by name', async () => {
    gateway.updateView(viewOf([s1, s2, s1, s2], 2), new Set([0, 1, 2, 3].map(partition)));
    expect(await client.get('a').catch(String)).to.match(/CLUSTERDOWN .*partition \d is lost/);
    expect(await client.dbsize().catch(String)).to.match(/CLUSTERDOWN/);
    expect(await client.call('PIAZZA', 'SCAN', '0', '10').catch(String)).to.match(/CLUSTERDOWN/);
  });

  it('has nothing to do with a slave that talks nonsense', async () => {
    await beImpatient();
    const liar = createServer((socket) =>
      socket.on('error', () => undefined).end('HTTP/1.1 400 Bad Request\r\n\r\n'),
    );
    strangers.push(liar);
    await new Promise<void>((resolve) => liar.listen(0, '127.0.0.1', resolve));
    const address = liar.address();
    const fake = new FakeSlave('s4');
    Object.defineProperty(fake, 'port', { value: typeof address === 'object' ? address?.port : 0 });
    gateway.updateView(viewOf([fake, fake, fake, fake], 2), nothingLost);
    expect(await client.get('a').catch(String)).to.match(/CLUSTERDOWN/);
  });

  it('answers everything before it closes', async () => {
    await client.set('a', '1');
    s1.silent = s2.silent = true;
    const write = client.set('a', '2').catch(String);
    await until('the write is on its way', () => gateway.counters.inFlight === 1);
    await gateway.close();
    expect(await write).to.match(/UNCERTAIN/);
  });
});
