/**
 * The Sentinels of `piazza-server`: beside a Sentinel of Redis, and with libraries that Debian does not have, whose
 * conversations are played as their sources have them. `npm run demo -- sentinel` has real ones.
 */
import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';

import { expect } from 'chai';
import { Redis } from 'ioredis';

import type { Address } from '../../../src/common/address.ts';
import { HOST } from '../../support/processes/cluster-processes.ts';
import { Conversation } from '../../support/clients/conversation.ts';
import { freePort } from '../../support/processes/free-port.ts';
import { type PiazzaServer, removeAll, startPiazzaServers } from '../../support/processes/piazza-servers.ts';
import { until } from '../../support/processes/program.ts';
import { startSentinel } from '../../support/processes/real-redis.ts';
import { hasTool } from '../../support/processes/tools.ts';

const PASSWORD = 'for-the-master';
const ADDRESS = 'SENTINEL GET-MASTER-ADDR-BY-NAME shop';
const LIBRARY = ['CLIENT SETINFO LIB-NAME any', 'CLIENT SETINFO LIB-VER 1.0'];

/** A command, and what the library needs of the reply. Without that, anything but an error will do. */
type Line = string | readonly [string, RegExp];

interface Played {
  readonly sentinel: readonly Line[];
  readonly master: readonly Line[];
  /** Left out if it asks again and again instead. */
  readonly listens?: string;
}

const REFUSED = /^-ERR /;
const TWO = /^\*2 /;

const libraries: Readonly<Record<string, Played>> = {
  'StackExchange.Redis': {
    sentinel: [
      ['HELLO 3', /mode \$8 sentinel/],
      'SENTINEL MASTERS',
      ['INFO replication', /^\$0$/],
      ['INFO server', /redis_mode:sentinel/],
      'PING',
      ADDRESS,
      'SENTINEL REPLICAS shop',
      'SENTINEL SENTINELS shop',
    ],
    master: [
      `AUTH ${PASSWORD}`,
      ['HELLO 3', /mode \$10 standalone \$4 role \$6 master/],
      'CLIENT SETNAME host(SE.Redis)',
      ...LIBRARY,
      'CLIENT ID',
      'CONFIG GET replica-read-only',
      ['CONFIG GET databases', /\$2 16$/],
      ['SENTINEL MASTERS', REFUSED],
      ['INFO replication', /role:master/],
      ['INFO server', /redis_mode:standalone/],
      ['CLUSTER NODES', REFUSED],
      'GET __Booksleeve_TieBreak',
      'ECHO id',
      ['ROLE', /^\*3 \$6 master/],
      'MGET a b',
      'SELECT 1',
      'SUBSCRIBE __Booksleeve_MasterChanged',
    ],
    listens: 'SUBSCRIBE +switch-master',
  },
  'go-redis': {
    sentinel: [
      'HELLO 3',
      ...LIBRARY,
      ADDRESS,
      ['SENTINEL sentinels shop', TWO],
      ['SENTINEL replicas shop', TWO],
    ],
    master: [
      `HELLO 3 AUTH default ${PASSWORD}`,
      ['CLIENT MAINT_NOTIFICATIONS on', REFUSED],
      ...LIBRARY,
      'INCR a',
    ],
    listens: 'SUBSCRIBE +switch-master',
  },
  Redisson: {
    sentinel: [
      'PING',
      ADDRESS,
      ['SENTINEL SLAVES shop', /flags \$5 slave .* master-link-status \$2 ok /],
      ['SENTINEL SENTINELS shop', TWO],
    ],
    master: [`AUTH ${PASSWORD}`, 'PING', 'INCR a'],
  },
  Jedis: {
    sentinel: [...LIBRARY, ADDRESS],
    master: [`AUTH ${PASSWORD}`, ...LIBRARY, 'INCR a'],
    listens: 'SUBSCRIBE +switch-master',
  },
  Lettuce: {
    sentinel: [
      'HELLO 3',
      ...LIBRARY,
      ['SENTINEL MASTER shop', /flags \$6 master /],
      'SENTINEL REPLICAS shop',
    ],
    master: [`HELLO 3 AUTH default ${PASSWORD}`, ...LIBRARY, 'INCR a'],
    listens: 'PSUBSCRIBE *',
  },
};

/** Without what differs between any two Sentinels. Those of Redis here have reached none of the others. */
const formOf = (reply: string): string =>
  reply
    .replace(/(runid) \$\d+ [0-9a-f]* /g, '$1 ID ')
    .replace(/,disconnected/g, '')
    .replace(/(master-link-status|master-host) \$\d+ \S+/g, '$1 ANY')
    .replace(/[0-9a-f]{40}/g, 'ID')
    .replace(/\$\d+ /g, '$ ')
    .replace(/(?<![*%>\d])-?\d[\d.:]*/g, 'N');

describe('the Sentinels of three machines', () => {
  const dir = mkdtempSync(join(tmpdir(), 'piazza-sentinel-'));
  const conversations: Conversation[] = [];
  let servers: readonly PiazzaServer[] = [];
  let master: PiazzaServer;
  let others: readonly PiazzaServer[];

  function talkTo(address: Address): Conversation {
    const conversation = new Conversation(address);
    conversations.push(conversation);
    return conversation;
  }

  const sentinelOf = ({ host, sentinelPort }: PiazzaServer): Address => ({ host, port: sentinelPort });

  async function play(address: Address, lines: readonly Line[]): Promise<Conversation> {
    const conversation = talkTo(address);
    const steps = lines.map((line) => (typeof line === 'string' ? ([line, /^[^-]/] as const) : line));
    const replies = await conversation.say(...steps.map(([line]) => line));
    for (const [index, [line, wanted]] of steps.entries()) expect(replies[index], line).to.match(wanted);
    return conversation;
  }

  async function findMaster(among: readonly PiazzaServer[]): Promise<void> {
    const named = new Set(await Promise.all(among.map((server) => server.namedMaster())));
    const found = among.find(({ host, port }) => named.size === 1 && named.has(`${host}:${port}`));
    if (found === undefined) throw new Error(`the Sentinels name ${[...named].join(' and ')}`);
    [master, others] = [found, among.filter((server) => server !== found)];
  }

  before(async () => {
    writeFileSync(join(dir, 'secret'), 's'.repeat(44), { mode: 0o600 });
    servers = await startPiazzaServers(3, ['--secret-file', join(dir, 'secret'), '--password', PASSWORD]);
    for (const server of servers) {
      const sentinel = talkTo(sentinelOf(server));
      await until('all known', async () => /slaves=2,sentinels=3/.test((await sentinel.say('INFO')).join()));
    }
    await findMaster(servers);
  });

  after(async () => {
    for (const conversation of conversations) conversation.close();
    await removeAll(servers);
    rmSync(dir, { recursive: true });
  });

  it('answer in the forms of a Sentinel of Redis, field by field, in RESP2 and RESP3', async function () {
    if (!hasTool('redis-server')) this.skip();
    const absent = async (): Promise<string> => `mymaster ${HOST} ${await freePort()}`;
    const real = await startSentinel([
      `sentinel monitor ${await absent()} 1`,
      `sentinel known-replica ${await absent()}`,
      `sentinel known-replica ${await absent()}`,
      `sentinel known-sentinel ${await absent()} ${'a'.repeat(40)}`,
      `sentinel known-sentinel ${await absent()} ${'b'.repeat(40)}`,
    ]);
    const about = ['GET-MASTER-ADDR-BY-NAME', 'MASTER', 'REPLICAS', 'SLAVES', 'SENTINELS', 'CKQUORUM'];
    const lines = [
      'AUTH any',
      'AUTH default any',
      'AUTH nobody any',
      'HELLO 4',
      'PING',
      'PING word',
      'ROLE',
      'INFO sentinel',
      'CLIENT ID',
      'CLIENT SETNAME me',
      'CLIENT GETNAME',
      'GET a',
      'SELECT 0',
      'ECHO a',
      'SENTINEL',
      'SENTINEL NOSUCH',
      'SENTINEL MASTER',
      'SENTINEL MYID',
      'SENTINEL MASTERS',
      ...about.map((arg) => `SENTINEL ${arg} mymaster`),
      'SENTINEL FLUSHCONFIG',
      'SENTINEL RESET nosuch*',
      'SENTINEL SET mymaster parallel-syncs 1',
      'SENTINEL SET mymaster quorum 0',
      'SENTINEL SET mymaster nosuch 1',
      'SENTINEL SET mymaster parallel-syncs 1 quorum',
      'SUBSCRIBE a',
      'PSUBSCRIBE b*',
      'PING',
      'ROLE',
      'UNSUBSCRIBE',
      'PUNSUBSCRIBE',
    ];
    try {
      for (const hello of ['HELLO 2', 'HELLO 3']) {
        const both = [sentinelOf(master), { host: HOST, port: real.port }];
        const [ours = [], theirs = []] = await Promise.all(both.map((at) => talkTo(at).say(hello, ...lines)));
        expect(ours.map(formOf)).to.deep.equal(theirs.map(formOf));
      }
    } finally {
      real.stop();
    }
  });

  it('name replicas that are slaves and answer reads', async () => {
    await play(master, [`AUTH ${PASSWORD}`, 'SET copied yes']);
    const reader = new Redis({
      sentinels: [sentinelOf(master)],
      name: 'any',
      role: 'slave',
      password: PASSWORD,
      retryStrategy: () => undefined,
    });
    try {
      expect((await reader.role())[0]).to.equal('slave');
      await until('read', async () => (await reader.get('copied')) === 'yes');
    } finally {
      reader.disconnect();
    }
  });

  for (const [name, library] of Object.entries(libraries))
    it(`lead ${name} to the master, with no password for them`, async () => {
      await play(sentinelOf(master), library.sentinel);
      await play(master, library.master);
    });

  it('tell those who listen of a new master, and nothing of the application', async () => {
    const old = master;
    const listeners: Conversation[] = [];
    for (const server of others)
      for (const { sentinel, listens } of Object.values(libraries))
        if (listens !== undefined) listeners.push(await play(sentinelOf(server), [...sentinel, listens]));
    await play(old, [`AUTH ${PASSWORD}`, 'PUBLISH +switch-master private']);
    await old.kill();
    await Promise.all(listeners.map((listener) => listener.hears(`shop ${old.host} ${old.port} 127.`)));
    await findMaster(others);
    for (const listener of listeners) {
      await listener.hears(`shop ${old.host} ${old.port} ${master.host} ${master.port}`);
      expect(listener.heard.join()).not.to.include('private');
    }
    await play(master, [`AUTH ${PASSWORD}`, ['GET copied', /yes/]]);
  });

  it('name no master from an old metadata log', async () => {
    await Promise.all(servers.map((server) => server.kill()));
    await master.start();
    const sentinel = talkTo(sentinelOf(master));
    expect(await sentinel.say('PING', ADDRESS)).to.deep.equal(['+PONG']);
    expect(sentinel.isClosed).to.equal(true);
  });
});
